// Parses the manifest that bin/zk-class-archive writes, which records the JVM and jars that a class archive was built from.
// The archive is a file of preloaded classes that shortens JVM startup. config/jvm decides whether to use it, and
// docs/decisions/0013 explains why it is built with the image.

/** Java 13 to 24 writes a dynamic archive on exit. Java 25 and later writes an AOT cache instead. */
export type ArchiveKind = (typeof archiveKinds)[number];
const archiveKinds = ['dynamic-archive', 'aot-cache'] as const;

/** Identifies a file as the JVM does: by its size and its modification time in whole seconds. */
export interface FileStamp {
  readonly size: number;
  readonly seconds: number;
}

/** The archive file and everything that its content depends on. */
export interface ArchiveParts {
  readonly archive: FileStamp | undefined;
  /** The text of the Java runtime's `release` file; empty if there is none. */
  readonly javaRelease: string;
  readonly jvm: FileStamp | undefined;
  /** ZooKeeper's jars, by path relative to its home directory. */
  readonly jars: ReadonlyMap<string, FileStamp>;
}

export interface ArchiveManifest {
  readonly kind: ArchiveKind;
  readonly recorded: ArchiveParts;
}

/** The archive of an installed ZooKeeper. */
export interface ClassArchive {
  readonly directory: string;
  /** Undefined if the manifest is missing or has an unknown format. */
  readonly manifest: ArchiveManifest | undefined;
  /** The files as they are now, for comparison with the manifest. */
  readonly current: ArchiveParts;
}

const fileNames: Readonly<Record<ArchiveKind, string>> = {
  'dynamic-archive': 'classes.jsa',
  'aot-cache': 'classes.aot',
};

export function archivePath(directory: string, kind: ArchiveKind): string {
  return `${directory}/${fileNames[kind]}`;
}

/**
 * Returns undefined if the manifest is incomplete. Its lines are `release TEXT` or `TYPE SIZE SECONDS PATH`, where TYPE is
 * `jvm`, `jar` or, for the archive file itself, an `ArchiveKind`.
 */
export function parseArchiveManifest(text: string): ArchiveManifest | undefined {
  const lines = text.split('\n').map((line) => {
    const [type = '', ...fields] = line.split(' ');
    return { type, value: fields.join(' ') };
  });
  const findStamp = (type: string) => parseStamp(lines.find((line) => line.type === type)?.value);
  const kind = archiveKinds.find((candidate) => findStamp(candidate) !== undefined);
  const archive = kind && findStamp(kind);
  const jvm = findStamp('jvm');
  const jars = lines.flatMap(({ type, value }) => {
    const stamp = type === 'jar' ? parseStamp(value) : undefined;
    return stamp ? [[stamp.path, stamp] as const] : [];
  });
  if (!kind || !archive || !jvm || jars.length === 0) return undefined;
  const release = lines.filter(({ type }) => type === 'release').map(({ value }) => value);
  return { kind, recorded: { archive, javaRelease: release.join('\n'), jvm, jars: new Map(jars) } };
}

/** Parses `SIZE SECONDS PATH`. */
function parseStamp(text = ''): (FileStamp & { readonly path: string }) | undefined {
  const [, size, seconds, path = ''] = /^(\d+) (\d+) (.+)$/.exec(text) ?? [];
  return size === undefined ? undefined : { size: Number(size), seconds: Number(seconds), path };
}
