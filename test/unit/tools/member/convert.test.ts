// Tests `zk-member convert --client-addresses`, which adds client addresses to the server lines or removes them.
// The fake member records each requested change as `+NEW_LINE ... from VERSION`.

import { expect, it } from 'vitest';
import { writePassword } from '../../../../src/server/runtime-files.ts';
import { parseOptionValues } from '../../../../src/settings/cli/option-values.ts';
import type { SubcommandContext } from '../../../../src/tools/member/command.ts';
import { convert } from '../../../../src/tools/member/convert.ts';
import type { LocalMember } from '../../../../src/tools/member/local-member.ts';
import { sendCommand } from '../../../../src/zookeeper/four-letter.ts';
import { publishedPath } from '../../../../src/zookeeper/published-state.ts';
import type { Reply } from '../../../../src/zookeeper/status.ts';
import { fakeMember } from '../../../support/fakes/fake-member.ts';
import { buildHost, buildSettings } from '../../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

// A server publishes its startup state in the class path that envi reports. A static server may omit its mode.
const path = publishedPath({ voters: [1, 2], startedAs: 'same', membershipMode: 'dynamic' });
const upgraded: Reply = { kind: 'answer', text: `zookeeper.version=3.9.5-0\njava.class.path=${path}\n` };
const zooKeeper310: Reply = { kind: 'answer', text: `zookeeper.version=3.10.0-0\njava.class.path=${path}\n` };
const withoutMode: Reply = { kind: 'answer', text: 'java.class.path=/zk-bootstrap/voters/1,2/same\n' };
// The server lines of two members, without and with their client ports.
const bare = ['a:1:2', 'b:1:2'];
const published = ['a:1:2;2181', 'b:1:2;2182'];

/**
 * Runs the command on server 1 of an ensemble with these server lines. `envi` is server 2's reply to envi.
 * The result is the exit code, or the problem ID if the command fails.
 */
async function run(action: string, lines: readonly string[], envi: Reply = upgraded) {
  using directory = temporaryDirectory();
  await using member = await fakeMember({ servers: new Map(lines.map((line, index) => [index + 1, line])) });
  const settings = buildSettings({ ZK_SERVERS: published.join(' '), ZK_CONF_DIR: directory.path });
  writePassword(settings, { password: 'secret', digest: '' });
  const names = { short: 'a', domain: 'zk', base: 'a', ordinal: 0, nameOrdinal: 0 };
  const address = { host: '127.0.0.1', port: member.port };
  const local: LocalMember = {
    ...address,
    myId: 1,
    role: 'participant',
    instance: { host: buildHost('a.zk'), names, settings, environment: {} },
    async sendCommand(request) {
      if (request.word !== 'envi') return sendCommand({ ...request, ...address });
      return request.host === 'b' ? envi : upgraded;
    },
  };
  const runConvert = async () => {
    const options = parseOptionValues(convert.options, new Map([['client-addresses', action]]));
    return convert.run(local, options, { server: {} } as SubcommandContext);
  };
  const result = await runConvert().catch((error) => error.problems[0].id);
  return { result, changes: member.changes };
}

it.each([
  ['remove', published, ['+server.1=a:1:2 +server.2=b:1:2 from 100000000']],
  ['publish', bare, ['+server.1=a:1:2;2181 +server.2=b:1:2;2182 from 100000000']],
  ['remove', bare, []],
])('applies --client-addresses=%s to %j', async (action, lines, changes) => {
  expect(await run(action, lines)).toEqual({ result: 0, changes });
});

it.each<[string, readonly string[], Reply]>([
  ['uses static membership', published, withoutMode],
  ['would close its client port', published, zooKeeper310],
  ['is down', published, { kind: 'refused' }],
  ['is not in the member list', [...published, 'c:1:2;2183'], upgraded],
])('changes nothing if a member %s', async (_, lines, envi) => {
  expect(await run('remove', lines, envi)).toEqual({ result: 'members-not-convertible', changes: [] });
});

it('rejects an unknown action', async () => {
  expect(await run('hide', published)).toEqual({ result: 'invalid-value', changes: [] });
});
