// Tests how a command inherits the NAME_FILE variables that a start script exported.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readSettingFiles } from '../../../src/server/read-setting-files.ts';
import { inheritStartupVariables, writeStartupVariables } from '../../../src/server/startup-variables.ts';
import { resolveSettings } from '../../../src/settings/resolve.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const members = 'a:2888:3888 b:2888:3888 c:2888:3888';
const settingsOf = (environment: NodeJS.ProcessEnv) =>
  resolveSettings({ flags: new Map(), environment, files: readSettingFiles(environment) });

it.each([
  ['passes the contents of ZK_SERVERS_FILE to a command without a list', {}, { ZK_SERVERS: members }],
  ["keeps a command's own file", { ZK_SERVERS_FILE: '/nonexistent/members' }, {}],
  ["keeps a command's own list", { ZK_SERVERS: 'd:2888:3888' }, {}],
])('%s', (_title, own, inherited) => {
  using directory = temporaryDirectory();
  const container = { ZK_CONF_DIR: directory.path };
  const server = { ...container, ZK_SERVERS_FILE: join(directory.path, 'members') };
  writeFileSync(server.ZK_SERVERS_FILE, `${members}\n`);
  writeStartupVariables(settingsOf(server), server);

  const command = { ...container, ...own };
  inheritStartupVariables(settingsOf(command), command);
  expect(command).toEqual({ ...container, ...own, ...inherited });
  expect(inheritStartupVariables(settingsOf(command), command)).toBe(false);
});
