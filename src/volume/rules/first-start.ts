// How the server may start on a volume without data.
import type { Problem } from '../../problem.ts';
import { spelling } from '../../settings/resolve.ts';
import { table } from '../../settings/table.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import { hasData } from '../contents.ts';
import { isStandalone, type VolumeFacts } from './rule.ts';

/** A standalone server has no leader to copy the data from. */
export function checkStandalone({ volume, ensemble, settings }: VolumeFacts): Problem | undefined {
  const { ensembleState, dataDir } = settings.values;
  if (hasData(volume) || !isStandalone(ensemble, settings) || ensembleState !== 'existing') return undefined;
  const subject = spelling(settings, 'ensembleState');
  return {
    id: 'existing-standalone-empty',
    severity: 'error',
    subject,
    message: `${subject} is existing, but ${dataDir}/version-2 has no data, and a standalone server has no leader to copy it from`,
    fix: `attach or restore the volume; for a new server that never had data, set ${table.ensembleState.env}=new`,
  };
}

/** Every server of an ensemble has the same ZK_ENSEMBLE_STATE, so it cannot be about the volume of one. */
export function checkState({ ensemble, settings }: VolumeFacts): Problem | undefined {
  if (ensemble.members.length < 2 || settings.values.ensembleState !== 'new') return undefined;
  const subject = spelling(settings, 'ensembleState');
  return {
    id: 'new-counts-as-auto',
    severity: 'warning',
    subject,
    message: `${subject}=new is treated as auto in an ensemble, so that a server cannot vote after losing its volume`,
    fix: `unset ${subject}`,
  };
}

export function checkProtection({ ensemble, settings, version }: VolumeFacts): Problem | undefined {
  if (ensemble.members.length < 2 || version === undefined || isAtLeast(version, '3.6.0')) return undefined;
  const subject = settings.values.dataDir;
  return {
    id: 'volume-loss-unprotected',
    severity: 'warning',
    subject,
    message: `${subject} is not protected by ZooKeeper ${version}: before 3.6, servers that lost their volumes can outvote one that has its data`,
    fix: 'use ZooKeeper 3.6 or newer',
  };
}
