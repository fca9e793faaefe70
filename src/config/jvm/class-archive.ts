// Decides whether the server's JVM uses the class archive, a file of preloaded classes that shortens JVM startup. With a
// mismatched archive, some JVMs crash, fail to start or run classes from an older jar. The archive is therefore used only if
// nothing has changed since it was built.

import type { Problem } from '../../base/problem.ts';
import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import {
  type ArchiveKind,
  type ArchiveManifest,
  type ArchiveParts,
  archivePath,
  type ClassArchive,
  type FileStamp,
} from '../../zookeeper/class-archive.ts';
import type { JvmFlag } from './flags.ts';
import type { ResolvedHeapSize } from './heap.ts';

export interface ArchiveInputs {
  readonly settings: Settings;
  /** The archive on disk, if there is one. */
  readonly archive: ClassArchive | undefined;
  /** The operator's JVM flags from every source. */
  readonly jvmFlags: readonly JvmFlag[];
  /** Undefined if the heap could not be resolved. */
  readonly heap: ResolvedHeapSize | undefined;
  /** The variable or script that enables JMX, if any. */
  readonly jmxSource: string | undefined;
  /** The script that sets JAVA_HOME, if any. */
  readonly javaHomeScript: string | undefined;
}

/** The JVM flag, or a note that explains its absence. Both are unset if the archive is disabled or does not exist. */
export interface ArchiveChoice {
  readonly flag?: string;
  readonly problem?: Problem;
}

const jvmOptions: Readonly<Record<ArchiveKind, string>> = {
  'dynamic-archive': '-XX:SharedArchiveFile',
  'aot-cache': '-XX:AOTCache',
};

export function chooseClassArchive(inputs: ArchiveInputs): ArchiveChoice {
  const { settings, archive } = inputs;
  if (settings.values.classArchive === 'off' || !archive) return {};
  const { directory, manifest, current } = archive;
  const turnOff = `set ${nativeName(settings, 'classArchive')}=off`;
  if (!manifest) {
    const fix = `run zk-class-archive when the image is built, or ${turnOff}`;
    return withoutArchive('class-archive-missing', directory, 'has no class archive with a manifest', fix);
  }
  const path = archivePath(directory, manifest.kind);
  const change = findChangeSinceBuild(manifest.recorded, current);
  if (change !== undefined) {
    const fix = `run zk-class-archive again after the last change to the image, or ${turnOff}`;
    return withoutArchive('class-archive-outdated', path, `is not used: ${change}`, fix);
  }
  const conflict = findConflict(manifest, inputs);
  if (conflict !== undefined) {
    const fix = `if this is intended, ${turnOff} to suppress this note`;
    return withoutArchive('class-archive-excluded', path, `is not used: ${conflict}`, fix);
  }
  return { flag: `${jvmOptions[manifest.kind]}=${path}` };
}

function withoutArchive(id: Problem['id'], path: string, finding: string, fix: string): ArchiveChoice {
  const message = `${path} ${finding}; the server starts more slowly`;
  return { problem: { id, severity: 'note', subject: path, message, fix } };
}

/** Describes the first change to the archive, Java runtime or jars since the archive was built. */
function findChangeSinceBuild(built: ArchiveParts, current: ArchiveParts): string | undefined {
  if (!current.archive) return 'it is missing';
  if (!isSameStamp(built.archive, current.archive)) return 'its size or modification time has changed';
  if (built.javaRelease !== current.javaRelease || !isSameStamp(built.jvm, current.jvm))
    return `it was built with ${describeJava(built)}, but the runtime is ${describeJava(current)}`;
  for (const [path, stamp] of current.jars) {
    const before = built.jars.get(path);
    if (!before) return `${path} was added after the archive was built`;
    if (!isSameStamp(before, stamp)) return `${path} has changed in size or modification time`;
  }
  const removed = [...built.jars.keys()].find((path) => !current.jars.has(path));
  return removed === undefined ? undefined : `${removed} was removed after the archive was built`;
}

function isSameStamp(a: FileStamp | undefined, b: FileStamp | undefined): boolean {
  return a?.size === b?.size && a?.seconds === b?.seconds;
}

function describeJava({ javaRelease }: ArchiveParts): string {
  const version = /^JAVA_RUNTIME_VERSION="(.*)"$/m.exec(javaRelease)?.[1];
  return version === undefined ? 'a Java runtime of unknown version' : `Java ${version}`;
}

/** From this heap size, the JVM disables the compressed pointers that the archive was built with. */
const uncompressedHeapBytes = 32 * 1024 ** 3;

/** Flags that select, prepare or may select another archive. Combined with the archive flag, they can keep the JVM from starting. */
const archiveFlags =
  /^-(?:Xshare|XX:[+-]?(?:\w*Shared(?:Archive|ClassList|Spaces)\w*|ArchiveClassesAtExit|DumpLoadedClassList|AOT\w*|Flags|VMOptionsFile)\b|Xbootclasspath)|^@/;
/** Flags that change the object layout, which must match the archive. */
const layoutFlags =
  /^-XX:(?:\+UseZGC|-UseCompressedOops|-UseCompressedClassPointers|\+UseCompactObjectHeaders|ObjectAlignmentInBytes=)/;
/** Flags that change the class path or the modules. */
const pathFlags = /^(?:-cp|-classpath|--class-path|--limit-modules|--patch-module|--upgrade-module-path)\b/;
/** Flags that rule out only an AOT cache, which records the module graph and the loaded classes. */
const moduleFlags =
  /^(?:--(?:add-|module-path|enable-native-access|illegal-)|-p$|-javaagent|-agent(?:lib|path)|-Xrun|-Xdebug|-Dcom\.sun\.management\.)/;

const excludingFlags: Readonly<Record<ArchiveKind, readonly RegExp[]>> = {
  'dynamic-archive': [archiveFlags, layoutFlags, pathFlags],
  'aot-cache': [archiveFlags, layoutFlags, pathFlags, moduleFlags],
};

/** Describes the part of the JVM configuration that rules out the archive, if there is one. */
function findConflict(
  { kind }: ArchiveManifest,
  { jvmFlags, heap, jmxSource, javaHomeScript, settings }: ArchiveInputs,
): string | undefined {
  if (javaHomeScript !== undefined)
    return `${javaHomeScript} sets JAVA_HOME, so the server may use a different Java runtime`;
  const conflict = jvmFlags.find(({ flag }) => excludingFlags[kind].some((pattern) => pattern.test(flag)));
  if (conflict) return `${conflict.from} has ${conflict.flag}`;
  if (heap && heap.bytes >= uncompressedHeapBytes) {
    const from = heap.sourceFlag?.from ?? displayName(settings, 'heapSize');
    return `the heap of ${heap.text} from ${from} is 32 GiB or more, which disables compressed pointers`;
  }
  if (kind === 'aot-cache' && jmxSource !== undefined) return `${jmxSource} enables JMX`;
  return undefined;
}
