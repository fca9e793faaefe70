// Reads and writes Java key stores (JKS) that contain only trusted certificates.
const magic = 0xfeedfeed;
const formatVersion = 2;
/** The header has three 32-bit fields: the magic number, the format version and the number of entries. */
const headerBytes = 12;
/** The tag that starts the entry of a trusted certificate. */
const trustedEntry = 2;

/** ZooKeeper uses an empty password for a store that has none configured. */
const password = '';

/** Builds a store from DER certificates. The output is deterministic. */
export function renderTrustStore(certificates: readonly Buffer[]): Buffer {
  const header = Buffer.concat([magic, formatVersion, certificates.length].map(uint32));
  const creationTime = Buffer.alloc(8);
  const entries = certificates.flatMap((der, index) => {
    const alias = javaText(`ca-${index + 1}`);
    return [uint32(trustedEntry), alias, creationTime, javaText('X.509'), uint32(der.length), der];
  });
  const body = Buffer.concat([header, ...entries]);
  return Buffer.concat([body, digest(body)]);
}

/** Returns the DER certificates in a store, or undefined if it is invalid or contains anything else. */
export function readTrustStore(store: Buffer): readonly Buffer[] | undefined {
  try {
    const certificates: Buffer[] = [];
    let offset = headerBytes;
    const take = (length: number) => {
      const part = store.subarray(offset, offset + length);
      if (part.length < length) throw new RangeError('the store is too short');
      offset += length;
      return part;
    };
    const skipText = () => take(take(2).readUInt16BE());
    // The header's fields are at the offsets 0 (magic number), 4 (format version) and 8 (number of entries).
    if (store.readUInt32BE(0) !== magic) return undefined;
    for (let count = store.readUInt32BE(8); count > 0; count -= 1) {
      if (take(4).readUInt32BE() !== trustedEntry) return undefined;
      skipText(); // Alias.
      take(8); // Creation time.
      if (store.readUInt32BE(4) === formatVersion) skipText(); // Certificate type, which format version 1 lacks.
      certificates.push(take(take(4).readUInt32BE()));
    }
    return certificates;
  } catch {
    return undefined;
  }
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Encodes a string with a two-byte length, as DataOutput.writeUTF does. */
function javaText(text: string): Buffer {
  const bytes = Buffer.from(text);
  const length = Buffer.alloc(2);
  length.writeUInt16BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Computes the integrity hash that ends a store. The format defines the fixed phrase. */
function digest(body: Buffer): Buffer {
  // Loaded on demand, because probes only read stores.
  const hash = process.getBuiltinModule('node:crypto').createHash('sha1');
  hash.update(Buffer.from(password, 'utf16le').swap16());
  hash.update('Mighty Aphrodite');
  return hash.update(body).digest();
}
