// Tests when the planned JVM flags disable the AdminServer's snapshot and restore commands.
import { expect, it } from 'vitest';
import type { Server } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { buildCustomConfigServer, buildImageServer } from '../../support/fixtures/dialects.ts';
import { userFiles } from '../../support/fixtures/settings.ts';

const line = 'admin.snapshot.enabled=true';
const flag = `-Dzookeeper.${line}`;
const [both, onlyRestore] = [['snapshot', 'restore'], ['restore']];

const official = (variables = {}, machine = {}) =>
  buildImageServer({ ZOO_MY_ID: '1', ...variables }, {}, machine);
const withScript = (text: string) => official({}, { confFiles: userFiles({ 'java.env': text }, '/conf') });
const withZooCfg = (text: string, version = '3.9.4') =>
  buildCustomConfigServer({}, `dataDir=/data\nclientPort=2181\n${text}`, { version });

it.each<[string, Server, readonly string[]]>([
  ["another image's variables", official(), both],
  ['ZK_ADMIN_PORT', buildImageServer({ ZK_REPLICAS: '1', ZK_ADMIN_PORT: '8080' }), both],
  ['a user-supplied zoo.cfg', withZooCfg(''), both],
  ['an AdminServer on ZooKeeper 3.10', withZooCfg('admin.enableServer=true', '3.10.0'), both],
  [
    'a user-supplied zoo.cfg, if a script may discard the flag that turns the AdminServer off',
    buildCustomConfigServer(
      { JVMFLAGS: '-Dzookeeper.admin.enableServer=false' },
      'dataDir=/data\nclientPort=2181\n',
      { javaEnv: '[ -z "$DEBUG" ] || JVMFLAGS=-Da=b' },
    ),
    both,
  ],
  ['a flag that a script may skip', withScript(`[ -z "$BACKUP" ] || JVMFLAGS=${flag}`), both],
  ['no AdminServer', buildImageServer({ ZK_REPLICAS: '1' }), []],
  ['a release without the commands', official({}, { version: '3.8.6' }), []],
  ['a key in zoo.cfg', withZooCfg(line), onlyRestore],
  ['a key in ZOO_CFG_EXTRA', official({ ZOO_CFG_EXTRA: line }), onlyRestore],
  ['a flag in JVMFLAGS', official({ JVMFLAGS: flag }), onlyRestore],
  ['a quoted flag in JAVA_TOOL_OPTIONS', official({ JAVA_TOOL_OPTIONS: `"${flag}"` }), onlyRestore],
  ['a flag in a script', withScript(`JVMFLAGS=${flag}`), onlyRestore],
  ['JAVA_TOOL_OPTIONS in a script', withScript(`export JAVA_TOOL_OPTIONS=${flag}`), onlyRestore],
])('disables the undecided commands with %s', (_, server, commands) => {
  const { plan, problems } = buildPlan(server);
  expect(plan, JSON.stringify(problems)).toBeDefined();
  const text = JSON.stringify([plan?.files, plan?.environment]);
  expect(both.filter((command) => text.includes(`-Dzookeeper.admin.${command}.enabled=false`))).toEqual(
    commands,
  );
});
