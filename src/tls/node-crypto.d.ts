// Declares the properties of X509Certificate that Node has since 26.14, but @types/node lacks.

declare module 'node:crypto' {
  interface X509Certificate {
    readonly extensions: readonly {
      readonly oid: string;
      readonly critical: boolean;
      readonly value: Buffer;
    }[];
    /** 1, 2 or 3. Reading it throws for any other version. */
    readonly version: number;
  }
}
