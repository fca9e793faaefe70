// Checks that the manifests, the chart, the Compose files and the guides mention only variables, flags and image
// directories that exist. documents.test.ts checks links and repository paths, and test/kubernetes checks the
// rendered manifests.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { flagName } from '../../../src/settings/definition.ts';
import { settingEntries, settingsTable } from '../../../src/settings/table.ts';
import { subcommandNames } from '../../../src/tools/local/control/subcommands.ts';
import { credentialVariables } from '../../../src/tools/local/credentials/access.ts';
import { subcommands as ofMember } from '../../../src/tools/member/subcommands.ts';
import { run } from '../../support/process/run.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const files = globSync(
  ['deploy/**/*.{yaml,tpl,txt,json}', 'docker/**/*.{yaml,yml}', 'Dockerfile', 'docs/*.md', 'README.md'],
  {
    cwd: root,
    // Generated from the commands themselves.
    exclude: ['docs/commands.md'],
  },
).sort();
const texts = files.map((file) => ({ file, text: readFileSync(join(root, file), 'utf8') }));

const certificateDirs = { server: '', quorum: '', client: '' };
const sasl = { user: '', passwordFile: '', jaas: '', usersFile: '', quorumPasswordFile: '' };
/** Placeholder credentials, from which the variables that zk-local exports to a command are derived. */
const credentials = { certificates: certificateDirs, sasl };

/** Variables that are not settings. They belong to ZooKeeper's scripts, Solr, k8szk or zk-local. */
const otherVariables = [
  ...['ZK_SERVER_HEAP', 'ZK_CLIENT_HEAP', 'ZK_HOST', 'ZK_ENSEMBLE'],
  ...['ZK_CONNECT', 'ZK_LOCAL_DIR', 'ZK_LOCAL_MIRROR'],
  ...Object.keys(credentialVariables(credentials)),
];

describe.each(texts)('$file', ({ text }) => {
  it('mentions only known variables', () => {
    const known = settingEntries.flatMap(([, setting]) => [setting.env, ...(setting.envAliases ?? [])]);
    const allowed = new Set([...known, ...known.map((name) => `${name}_FILE`), ...otherVariables]);
    const mentioned = [...new Set(text.match(/\bZK_[A-Z0-9_]+\b/g))];
    expect(mentioned.filter((name) => !allowed.has(name))).toEqual([]);
  });

  it('passes only known flags to the commands', async () => {
    // An invocation ends at the end of its line, table cell or code span, or at the next command.
    const invocations = text
      .split(/(?=\bzk-(?:ok|gen-config|entrypoint|metrics|local|member|restore)\b)|[\n|#`}\])]/)
      .flatMap((call) => [...call.matchAll(/^(zk-[a-z-]+)\b(.*)/g)]);
    const unknown: string[] = [];
    for (const [, name = '', args = ''] of invocations) {
      const command = [name, ...findSubcommand(name, args)].join(' ');
      // Arguments after `--` belong to another command.
      const flags = args.replace(/ -- .*/, '').matchAll(/(?<=[\s,[])--([a-z0-9][a-z0-9_-]*)/g);
      for (const [, flag = ''] of flags)
        if (!(await knownFlags(command)).has(flag)) unknown.push(`${command} --${flag}`);
    }
    expect(unknown).toEqual([]);
  });

  it('mentions only directories that exist in the image', () => {
    const defaultDirs = [
      settingsTable.dataDir,
      settingsTable.dataLogDir,
      settingsTable.logDir,
      settingsTable.confDir,
    ].map(({ default: defaultPath }) => defaultPath);
    const confluentPaths = ['/var/lib/kafka', '/var/log/kafka', '/var/log/confluent'];
    const foreignPaths = ['/opt/bitnami', '/opt/docker-entrypoint.sh', '/var/lib/apt', ...confluentPaths];
    const known = [
      ...defaultDirs,
      '/opt/zk-bootstrap',
      '/opt/zookeeper/bin',
      '/opt/zookeeper/lib',
      ...foreignPaths,
    ];
    const mentioned = [...text.matchAll(/(?<![\w.])\/(?:opt|var\/lib|var\/log)\/[\w./-]*[\w-]/g)].map(
      ([path]) => path,
    );
    const unknownPaths = mentioned.filter(
      (path) => !known.some((directory) => path.startsWith(directory) || directory.startsWith(`${path}/`)),
    );
    expect([...new Set(unknownPaths)]).toEqual([]);
  });
});

it('includes the manifests, the chart and the guides in the check', () => {
  expect(files).toContain('deploy/kubernetes/base/statefulset.yaml');
  expect(files).toContain('deploy/helm/zk-bootstrap/templates/statefulset.yaml');
  expect(files).toContain('docs/kubernetes.md');
});

function findSubcommand(command: string, args: string): readonly string[] {
  const [first = ''] = args.trim().split(/[^a-z-]/);
  const names =
    { 'zk-local': subcommandNames, 'zk-member': Object.keys(ofMember), 'zk-backup': ['undelete'] }[command] ??
    [];
  return names.includes(first) ? [first] : [];
}

const flagCache = new Map<string, Promise<ReadonlySet<string>>>();

/** Returns the flags in a command's help, plus the setting flags in both hyphen and underscore spellings. */
function knownFlags(command: string): Promise<ReadonlySet<string>> {
  const flags = flagCache.get(command) ?? readFlags(command);
  flagCache.set(command, flags);
  return flags;
}

async function readFlags(command: string): Promise<ReadonlySet<string>> {
  const [name = '', ...subcommand] = command.split(' ');
  const { stdout } = await run(name, [...subcommand, '--help']);
  const flags = [...stdout.matchAll(/--([a-z0-9][a-z0-9-]*)/g)].map(([, flag = '']) => flag);
  const settings = settingEntries.flatMap(([, setting]) => [
    flagName(setting),
    ...(setting.flagAliases ?? []),
  ]);
  return new Set([...flags, ...settings, ...settings.map((flag) => flag.replaceAll('-', '_'))]);
}
