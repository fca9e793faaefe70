// Finds the server's jute.maxbuffer, the size limit of a request. No query reports it, so it is read from the configuration.
import { scriptNames } from '../../config/conf-files.ts';
import { commandLineJvmFlags, indirectJvmFlags } from '../../config/jvm/flags.ts';
import { defaultMaxBuffer, resolveMaxBuffer } from '../../config/jvm/max-buffer.ts';
import { possibleFlags } from '../../config/jvm/scripts.ts';
import { readConfFiles } from '../../server/read-conf-files.ts';
import type { Settings } from '../../settings/resolve.ts';
import type { Manifest } from './archive/manifest.ts';

/** @param manifest supplies the limit of the backup's server, if none is configured here */
export function findMaxBuffer(settings: Settings, manifest?: Manifest): number {
  const { values, origins } = settings;
  if (origins.maxBuffer?.source === 'flag' && values.maxBuffer) return values.maxBuffer;
  // A command run by `kubectl exec` does not see the server's command-line options. Startup has turned them into JVM flags in
  // the generated java.env, so the limit is read from there.
  const confFiles = readConfFiles(values.confDir, process.env, /* serverAccount */ undefined);
  const jvmFlags = [
    ...scriptNames.flatMap((name) => confFiles[name] ?? []).flatMap(possibleFlags),
    ...commandLineJvmFlags(settings, process.env),
    ...indirectJvmFlags(process.env),
  ];
  return resolveMaxBuffer(settings, jvmFlags)?.bytes ?? (Number(manifest?.maxBuffer) || defaultMaxBuffer);
}
