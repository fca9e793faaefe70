// Decides whether the server runs with the server guard, a small Java add-on that prevents data loss from inside
// ZooKeeper's JVM (docs/guard.md). The guard stops the server when a transaction log write fails. It also makes "log sync"
// safe: a leader updates a lagging server from its transaction logs only if they have no gap, and otherwise sends a snapshot.
import type { Ensemble } from '../../settings/members.ts';
import { supportsGuard, supportsLogSync } from '../../zookeeper/guard.ts';
import { type ConfigContext, dropsGeneratedFlags } from '../context.ts';
import { disablesStandalone } from '../zoo-cfg.ts';
import { findProperty } from './flags.ts';

export interface GuardChoice {
  /** The guard's directory; undefined when the guard is off. */
  readonly directory: string | undefined;
  /** The JVM flags that configure the guard. */
  readonly flags: readonly string[];
  /** Shown next to the guard's state. Says why the guard is off, or else whether log sync is enabled. */
  readonly reason: string;
}

export function chooseGuard(context: ConfigContext, ensemble: Ensemble | undefined): GuardChoice {
  const { settings, installation, guardDirectory: directory } = context;
  // The guard extends the installed ZooKeeper's classes, so a different version in ZK_VERSION is ignored.
  const { version } = installation;
  const off = (reason: string): GuardChoice => ({ directory: undefined, flags: [], reason });
  if (settings.values.guard === 'off') return off('disabled');
  if (version === undefined) return off('no ZooKeeper release found');
  if (!supportsGuard(version)) return off(`not tested with ZooKeeper ${version}`);
  if (directory === undefined) return off('the toolkit was built without it');
  // The guard is activated by pointing JAVA_HOME at its launcher, which a distribution's own zkEnv.sh may not honor.
  if (installation.packagedEnv) return off(`${installation.packagedEnv.path} is not ZooKeeper's own script`);
  if (dropsGeneratedFlags(context)) return off('a user-supplied zoo.cfg needs zk-entrypoint');
  const isSingleServer = context.mode === 'static' && ensemble?.members.length === 1;
  if (isSingleServer && !disablesStandalone(settings.values.extraConfig ?? []))
    return { directory, flags: [], reason: 'a standalone server' };
  return { directory, ...chooseLogSync(context, version) };
}

function chooseLogSync(context: ConfigContext, version: string): Pick<GuardChoice, 'flags' | 'reason'> {
  if (setsSizeFactor(context)) return { flags: [], reason: 'log sync follows snapshotSizeFactor' };
  if (!supportsLogSync(version)) return { flags: [], reason: `no log sync on ZooKeeper ${version}` };
  return { flags: ['-Dzkbootstrap.guard.logSync=true'], reason: 'with log sync' };
}

/** True if the operator sets snapshotSizeFactor, ZooKeeper's own control for log sync. The guard then leaves it unchanged. */
function setsSizeFactor({ settings, allJvmFlags }: ConfigContext): boolean {
  const isInZooCfg = new Map(settings.values.extraConfig).has('snapshotSizeFactor');
  return isInZooCfg || findProperty(allJvmFlags, 'zookeeper.snapshotSizeFactor') !== undefined;
}
