import { describe, expect, it } from 'vitest';
import { type Configuration, parseConfiguration } from '../../../../src/membership/configuration.ts';
import { chooseProposalStep, chooseStart, type StartFacts } from '../../../../src/membership/stored/start.ts';

const line = (id: number, role = 'participant') => `zk-${id}:2888:3888:${role};2181`;
const voters = (ids: readonly number[], version: bigint): Configuration => ({
  servers: new Map(ids.map((id) => [id, line(id)])),
  version,
});
const first = voters([1, 2, 3], 0n);

/** What server 4 of an ensemble that was bootstrapped with 1, 2 and 3 does. */
function start(given: Partial<StartFacts>, myId = 4) {
  const chosen = chooseStart({
    myId,
    myLine: line(myId),
    hasData: false,
    isDynamic: false,
    isChosen: false,
    committed: undefined,
    bootstrap: first.servers,
    peers: undefined,
    ...given,
  });
  if (chosen.kind === 'ask') return 'ask';
  const { servers, version } = chosen.configuration;
  const members = [...servers].map(([id, text]) => (text.includes(':observer') ? `${id}o` : id));
  return `${chosen.kind} as ${chosen.as}: ${members} at ${version}`;
}

const told = (configuration: Configuration) => ({ kind: 'told', configuration }) as const;

describe('a volume with data', () => {
  const data = { hasData: true, isDynamic: true };

  it.each([
    ['that names this server is the truth', voters([1, 2, 4], 9n), 'keep as member: 1,2,4 at 9'],
    [
      'that does not name it joins, from one version before',
      voters([1, 2, 3], 9n),
      'write as joiner: 1,2,3,4o at 8',
    ],
  ])('%s', (_what, committed, expected) => {
    expect(start({ ...data, committed })).toBe(expected);
    // Nobody is asked, whatever they say.
    expect(start({ ...data, committed, peers: told(voters([1], 99n)) })).toBe(expected);
  });

  it('of a joiner that crashed before it met anybody stays as it is', () => {
    const committed = parseConfiguration(`server.1=${line(1)}\nserver.4=${line(4, 'observer')}\n`, 8n);
    expect(start({ ...data, committed })).toBe('keep as joiner: 1,4o at 8');
    expect(start({ ...data, committed, myLine: line(4, 'observer') })).toBe('keep as member: 1,4o at 8');
  });

  it('of a static member takes the static list, as every other does', () => {
    expect(start({ hasData: true }, 1)).toBe('write as member: 1,2,3 at 0');
    // What an earlier time in dynamic mode has left there is not the truth any more.
    expect(start({ hasData: true, committed: voters([1, 2], 9n) }, 1)).toBe('write as member: 1,2,3 at 0');
  });

  it('of a backup begins an ensemble, unless one serves', () => {
    const restored = { hasData: true, isChosen: true };
    expect(start(restored, 1)).toBe('ask');
    expect(start({ ...restored, peers: { kind: 'bootstrapped' } }, 1)).toBe('write as member: 1,2,3 at 0');
    expect(start({ ...restored, peers: told(voters([1, 2], 9n)) }, 1)).toBe('write as member: 1,2 at 9');
  });

  it('without its configuration is told one, and never takes the list of the environment', () => {
    expect(start(data, 1)).toBe('ask');
    expect(start({ ...data, peers: { kind: 'bootstrapped' } }, 1)).toBe('ask');
    expect(start({ ...data, peers: told(voters([1, 2], 9n)) }, 1)).toBe('write as member: 1,2 at 9');
  });
});

describe('an empty volume', () => {
  it.each([
    ['asks', {}, 1, 'ask'],
    ['waits while nobody can tell', { peers: { kind: 'unknown' } }, 1, 'ask'],
    ['whose configuration is there all the same asks too', { committed: first, isDynamic: true }, 1, 'ask'],
    [
      'of a member takes what it is told',
      { peers: told(voters([1, 4], 9n)) },
      4,
      'write as member: 1,4 at 9',
    ],
    ['joins', { peers: told(voters([1, 2], 9n)) }, 4, 'write as joiner: 1,2,4o at 8'],
    [
      'joins members that have not changed yet',
      { peers: told(voters([1, 2], 0n)) },
      4,
      'write as joiner: 1,2,4o at 0',
    ],
    [
      'bootstraps when all are empty',
      { peers: { kind: 'bootstrapped' } },
      1,
      'write as bootstrapped: 1,2,3 at 0',
    ],
    ['beyond the list of the environment does not', { peers: { kind: 'bootstrapped' } }, 4, 'ask'],
  ] as const)('%s', (_what, given, myId, expected) => {
    expect(start(given, myId)).toBe(expected);
  });
});

describe('a proposal that is not settled', () => {
  const nine = voters([1], 9n);

  it.each([
    ['is kept while it is there', 'server.1=a\nversion=a', undefined, 'keep'],
    ['is given back when ZooKeeper has deleted it', undefined, voters([1], 10n), 'give-back'],
    ['is forgotten when it was committed', undefined, nine, 'forget'],
    ['is forgotten when a newer one was committed', undefined, voters([1], 8n), 'forget'],
    ['may not be there', undefined, undefined, 'none'],
    ['is none when the file is empty', '\n', undefined, 'none'],
  ])('%s', (_what, proposal, copy, expected) => {
    expect(chooseProposalStep(proposal, copy, nine)).toBe(expected);
  });

  it('is forgotten where no members are committed', () => {
    expect(chooseProposalStep(undefined, nine, undefined)).toBe('forget');
  });
});
