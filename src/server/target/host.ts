// Rejects a --host-name that names another server. The flag only describes the local server, so a command that ignored the
// difference would act on the wrong one.
import { ignoreErrors, readText } from '../../base/files.ts';
import { readHost } from '../../base/host.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { flagNotApplicable } from '../../settings/cli/used-settings.ts';
import { idFromOrdinal } from '../../settings/derive-myid.ts';
import { fullNameOf, resolveHostname } from '../../settings/hostname.ts';
import { isSameHost } from '../../settings/ownership.ts';
import type { Settings } from '../../settings/resolve.ts';
import { readStartupFlags } from '../runtime-files.ts';
import type { LocalTarget } from './directories.ts';
import { type Flags, readSettingsWithout } from './settings.ts';

/** @throws {OperationalError} */
export function rejectOtherHost(flags: Flags, { settings, dirs }: LocalTarget): void {
  const typedName = flags.get('host-name')?.[0]?.trim();
  if (!typedName) return;
  const { hostName, myId } = settings.values;
  const storedId = ignoreErrors(() => readText(`${dirs.dataDir}/myid`).trim());
  const localId = storedId ? Number(storedId) : myId;
  if (hostName === undefined || localId === undefined) return;

  const ownName = fullNameOf(
    resolveHostname(readHost(process.env), readSettingsWithout(flags, ['host-name'])),
  );
  const wasStartedWithName = readStartupFlags(settings).some((arg) => arg.split('=').at(-1) === typedName);
  if (isSameHost(hostName, ownName) || wasStartedWithName || mayName(hostName, localId, settings)) return;
  throw new OperationalError(
    exitCodes.usage,
    flagNotApplicable(
      '--host-name',
      `names ${hostName}, but this command acts only on the local server, which has the ID ${localId}`,
      `run the command on ${hostName}; to act on server ${localId}, remove --host-name`,
    ),
  );
}

function mayName(hostName: string, id: number, settings: Settings): boolean {
  const { members, replicas, myId } = settings.values;
  if (members === undefined) {
    const { ordinal } = resolveHostname(readHost(process.env), settings);
    return replicas === undefined || ordinal === undefined || idFromOrdinal(ordinal, settings) === id;
  }
  const named = members.filter(({ host }) => isSameHost(host, hostName));
  if (named.length > 0) return named.some((member) => member.id === id);
  // A list of IP addresses links no name to an ID, but the command line can.
  return settings.origins.myId?.source === 'flag' && myId === id;
}
