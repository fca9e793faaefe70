// Aligns this server's membership mode with its ensemble's. A server with a plain list restarts its election forever when
// its peers have a versioned one, and a dynamic server cannot be added to a static ensemble. Pure.
import type { Decision } from '../decision.ts';
import { type PeerState, type PeerStates, ranAlone, type Self } from '../states.ts';

export function followMode(self: Self, peers: PeerStates): Decision | undefined {
  // Its data starts a new ensemble, so there is none to follow.
  if (ranAlone(self) || (self.isChosen && self.proposal)) return undefined;
  const all = [...peers.values()];
  const serving = all.filter(({ kind }) => kind === 'serves');
  const formats = (serving.length > 0 ? serving : all).map((state) => formatOf(self, state));
  const format = (['versioned', 'plain'] as const).find((one) => formats.includes(one));
  // The peer that this server followed may only be restarting.
  if (format === undefined && all.some(({ kind }) => kind !== 'waits')) return undefined;
  const mode = self.modes[format ?? 'own'] ?? self.modes.own;
  return mode === self.membershipMode ? undefined : { kind: 'switch-mode', mode };
}

function formatOf(self: Self, state: PeerState): 'plain' | 'versioned' | undefined {
  switch (state.kind) {
    case 'serves':
      return state.configuration?.version ? 'versioned' : 'plain';
    case 'serves-standalone':
      return 'plain';
    case 'runs':
      if (state.membershipMode === 'static') return 'plain';
      // This server's vote may be the one that the ensemble needs in order to serve.
      return state.membershipMode && self.content === 'data' ? 'versioned' : undefined;
    case 'waits':
      return state.peer.content === 'data' && state.peer.membershipMode === 'static' ? 'plain' : undefined;
    case 'absent':
      return undefined;
  }
}
