// Tests the text and the JSON that zk-member status prints.

import { describe, expect, it } from 'vitest';
import type { StatusReport } from '../../../../src/tools/member/status/report.ts';
import { encodeStatus, formatStatus } from '../../../../src/tools/member/status/view.ts';

/** Server 1 is about to be replaced by server 2. */
const report: StatusReport = {
  myId: 1,
  isPod: true,
  membershipMode: 'dynamic',
  isServing: true,
  hasOnlyForeignVoters: false,
  obstacle: undefined,
  source: 'server',
  version: 0x100000004n,
  members: [
    {
      id: 1,
      role: 'participant',
      line: 'zk-0:2888:3888:participant',
      isMember: true,
      isDesired: false,
      isUnresolved: false,
      serving: { mode: 'leader', epoch: 1 },
    },
    {
      id: 2,
      role: 'observer',
      line: undefined,
      isMember: false,
      isDesired: true,
      isUnresolved: false,
      serving: undefined,
    },
  ],
  hasQuorum: true,
  mayHaveQuorum: false,
  desiredMembersError: undefined,
  isSettled: false,
  nextChange: { join: [2], leave: [1] },
  ensembleId: '8d41b7e06a2f4e95',
  otherEnsembleIds: ['0123456789abcdef'],
  pendingRequest: 'resync',
  setAsideDirectories: ['/data/version-2.aside-1'],
};

describe('formatStatus', () => {
  it('shows the volume, the members and the next change', () => {
    expect(formatStatus(report).split('\n')).toEqual([
      'ensemble ID: 8d41b7e06a2f4e95; MISMATCH: other members serve 0123456789abcdef',
      'membership: dynamic',
      'pending request: resync',
      'earlier data, set aside by a resync or a restore: /data/version-2.aside-1',
      'id  state                  role         mode         line',
      '1   member, to be removed  participant  leader       zk-0:2888:3888:participant',
      '2   to be added            observer     not serving  -',
      'the next change is to add 2 and remove 1: zk-member settle',
      '',
    ]);
  });

  it('ends with the missing quorum, even if the members are the desired members', () => {
    const text = formatStatus({ ...report, isServing: false, hasQuorum: false, isSettled: true });
    expect(text).toMatch(/match the desired members\nthere is no quorum: .*\n$/);
  });

  it('reports a DNS failure instead of a missing quorum', () => {
    const members = report.members.map((member) => ({ ...member, serving: undefined, isUnresolved: true }));
    const text = formatStatus({ ...report, members, hasQuorum: false });
    expect(text).toContain('the DNS lookup failed');
    expect(text).not.toMatch(/no quorum|not serving/);
  });

  it('does not report a missing quorum if running members cannot be queried', () => {
    const members = report.members.map((member) => ({ ...member, serving: undefined, isUnqueried: true }));
    const text = formatStatus({ ...report, members, hasQuorum: false, mayHaveQuorum: true });
    expect(text).toContain('cannot be queried');
    expect(text).not.toMatch(/no quorum|not serving/);
  });

  it('names the new roles of current members', () => {
    const members = report.members.map((member) => ({ ...member, isMember: true }));
    const text = formatStatus({ ...report, members, nextChange: { join: [1, 2, 3], leave: [] } });
    expect(text).toContain('is to make 1 an observer and make 2 a voter and add 3: zk-member settle');
  });

  it('does not call a server that rejects conf "not serving"', () => {
    expect(formatStatus({ ...report, source: 'volume' })).not.toContain('this server is not serving');
  });
});

describe('encodeStatus', () => {
  it('keeps the released keys and their order', () => {
    expect(JSON.stringify(encodeStatus(report))).toBe(
      '{"id":1,"version":"100000004","from":"server","members":[' +
        '{"id":1,"role":"participant","line":"zk-0:2888:3888:participant","isMember":true,"isWanted":false,"mode":"leader"},' +
        '{"id":2,"role":"observer","line":null,"isMember":false,"isWanted":true,"mode":null}],' +
        '"unknown":null,"next":{"join":[2],"leave":[1]},"isSettled":false,"ensemble":"8d41b7e06a2f4e95",' +
        '"otherEnsembles":["0123456789abcdef"],"request":"resync","setAside":["/data/version-2.aside-1"],' +
        '"membership":"dynamic","hasQuorum":true,"hasOnlyForeignVoters":false,"obstacle":null}',
    );
  });
});
