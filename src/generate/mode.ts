// Resolves ZK_MEMBERSHIP to the mode that a plan is made for. Pure.
import { againstDynamic } from '../config/rules/index.ts';
import { situationOf } from '../config/situation.ts';
import type { MembershipMode } from '../ensemble/started-as.ts';
import { modeChoicesOf } from '../membership/stored/mode.ts';
import { stateOf } from '../volume/state.ts';
import type { Facts } from './facts.ts';

/** @param mode the ensemble's, if the peers have revealed it */
export function chooseMode(facts: Facts, mode?: MembershipMode): Facts {
  const { membershipSetting, volume, startsServer, ownFiles } = facts;
  const supportsDynamic =
    membershipSetting !== 'auto' || againstDynamic(situationOf(withMode(facts, 'dynamic'))).length === 0;
  const choices = modeChoicesOf(membershipSetting, stateOf(volume), supportsDynamic);
  // Only zk-entrypoint can start ZooKeeper from a generated zoo.cfg on the volume.
  const modes = startsServer && !ownFiles ? choices : { own: choices.own };
  return withMode({ ...facts, modes }, mode ?? modes.own);
}

function withMode(facts: Facts, mode: MembershipMode): Facts {
  const values = { ...facts.settings.values, membership: mode === 'dynamic' ? mode : 'static' } as const;
  return { ...facts, settings: { ...facts.settings, values }, mode };
}
