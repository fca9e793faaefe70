// The flags of zk-ok and zk-metrics as rows, from which both the parsing and the help come.
import type { ProgramOption } from '../settings/program.ts';

export type OptionRows = Readonly<Record<string, ProgramOption>>;

const group = 'Connection';

export const targetOptions = {
  host: {
    group,
    value: 'HOST',
    about: 'Server to query [default ZK_CLIENT_PORT_ADDRESS, or 127.0.0.1 and then ::1]',
  },
  timeout: { group, value: 'MS', about: 'Timeout in milliseconds [default 4000]' },
  tls: { group, about: 'Connect with TLS' },
  ca: { group, value: 'FILE', about: 'Trusted CA certificates (PEM)' },
  cert: { group, value: 'FILE', about: 'Client certificate for mTLS (PEM)' },
  key: { group, value: 'FILE', about: 'Client private key (PEM) [default the --cert file]' },
  pkcs12: { group, value: 'FILE', about: 'Client certificate, key and CA certificates in one PKCS12 file' },
  'passphrase-file': { group, value: 'FILE', about: 'File that contains the key or PKCS12 passphrase' },
  'server-name': {
    group,
    value: 'NAME',
    about: 'Hostname to expect in the server certificate [default the host]',
  },
  'skip-name-check': { group, about: 'Skip hostname verification; the issuer is still verified' },
} as const satisfies OptionRows;

export type OptionValues<R extends OptionRows> = {
  readonly [N in keyof R]: (R[N] extends { readonly value: string } ? string : boolean) | undefined;
};

/** How a server is reached, as far as the command line says it. */
export type TargetFlags = Partial<OptionValues<typeof targetOptions>>;
