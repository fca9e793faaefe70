import { describe, expect, it } from 'vitest';
import { parseServerLine, serverValues } from '../../../src/settings/server-line.ts';

describe('a server line', () => {
  const plain = { host: 'a', serverPort: 1, electionPort: 2, role: 'participant' };

  it.each([
    ['a:1:2', {}],
    ['a:1:2;', {}],
    ['a:1:2:Observer;3', { role: 'observer', client: { port: 3 } }],
    ['a:1:2|b:3:4:observer', { role: 'observer' }],
    ['[::1]:1:2:participant;[::]:3', { host: '::1', client: { address: '::', port: 3 } }],
    ['a:1:2;;b:4', { secureClient: { address: 'b', port: 4 } }],
  ])('%s is valid', (value, expected) => {
    expect(parseServerLine(value)).toEqual({ ...plain, ...expected });
  });

  it.each(['', 'a:1', 'a:0:2', 'a:1:65536', 'a:1:2:leader', 'a:1:2|b', 'a:1:2;b', 'a:1:2;3;4;5'])(
    '"%s" is invalid',
    (value) => expect(parseServerLine(value)).toBeUndefined(),
  );

  it('is found among other lines', () => {
    const lines = ['serverId=1', ' server.7 = a:1:2\r', '#server.2=b:1:2', 'server.3'];
    expect([...serverValues(lines)]).toEqual([[7, 'a:1:2']]);
  });
});
