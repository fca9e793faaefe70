// Tests how startup tells the volume of an attached or retired server from a copy.
import { expect, it } from 'vitest';
import { checkOtherEnsemble } from '../../../../../src/volume/checks/rules/other-ensemble.ts';
import { buildLostHistory } from '../../../../../src/volume/records/history.ts';
import { parseMemberList } from '../../../../../src/zookeeper/member-list.ts';
import { buildHost, buildServer } from '../../../../support/fixtures/settings.ts';

/** Checks server 1 at zk-0.new, whose stored list has one voter at another host. */
function check(lastHost: string | undefined, storedId: number) {
  const server = buildServer({ ZK_REPLICAS: '3', ZK_MEMBERSHIP: 'dynamic' }, buildHost('zk-0.new'));
  const { ensemble, volumeState } = server;
  if (!ensemble) throw new Error('the members are unknown');
  const history = buildLostHistory(
    { id: 1, host: lastHost, zookeeper: null, toolkit: '', time: '' },
    'dynamic',
  );
  const stored = parseMemberList([`server.${storedId}=zk-0.old:2888:3888`]).servers;
  return checkOtherEnsemble({
    ...server,
    ensemble,
    stored,
    state: { ...volumeState, content: 'data', history },
  });
}

it('accepts an unlisted server under the name of its last startup', () => {
  expect(check('zk-0.new', 11)).toBeUndefined();
});

it.each(['zk-0.other', undefined])(
  'rejects an unlisted server that last started as %s, without offering the marker',
  (host) => {
    expect(check(host, 11)).toMatchObject({
      id: 'volume-of-another-ensemble',
      fix: expect.not.stringContaining('touch'),
    });
  },
);

it('rejects a server that is listed under another name', () => {
  expect(check('zk-0.new', 1)).toMatchObject({
    id: 'volume-of-another-ensemble',
    fix: expect.stringContaining('touch'),
  });
});
