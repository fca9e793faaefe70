// Maps each shell example in the documentation to the test that runs it verbatim. In addition,
// test/kubernetes/documents.test.ts validates every example that uses kubectl or helm.
import { type Block, readBlocks } from './blocks.ts';

/** Runs examples against the image and three servers in containers. */
const containers = 'test/container/documents.test.ts';
const compose = 'test/container/compose.test.ts';
const anonymousLogs = 'test/container/anonymous-logs.test.ts';
const temporaryLogs = 'test/container/temporary-logs.test.ts';
const composeWithTls = 'test/container/compose-tls.test.ts';
/** Runs examples in pods with a simulated API server. */
const pods = 'test/container/kubernetes.test.ts';
const genConfig = 'test/program/documents.test.ts';
const procedures = 'test/server/procedures.test.ts';
const backup = 'test/server/backup.test.ts';
const undelete = 'test/server/undelete.test.ts';
const znodeProcedures = 'test/server/znode-procedures.test.ts';
const installed = 'test/server/installed.test.ts';
const scale = 'test/server/zk-local-scale.test.ts';
/** Runs the real kubectl and helm without a cluster, which validates flags, values and files. */
const clientSide = 'test/kubernetes/documents.test.ts';
/** These scenarios run on real clusters, in `npm run test:cluster`. */
const plain = 'test/cluster/plain.scenarios.ts';
const readme = 'test/cluster/readme.scenarios.ts';
const chart = 'test/cluster/chart.scenarios.ts';
const issued = 'test/cluster/issued-release.ts';
const scaling = 'test/cluster/scaling.scenarios.ts';
const lifecycle = 'test/cluster/release.ts';
const backupJob = 'test/cluster/backup.scenarios.ts';
const restore = 'test/cluster/restore.scenarios.ts';
const restricted = 'test/cluster/restricted.scenarios.ts';
const move = 'test/cluster/move.scenarios.ts';
const flux = 'test/cluster/flux.scenarios.ts';
const otherChart = 'test/cluster/bitnami-migration.scenarios.ts';
const partition = 'test/cluster/rollout.scenarios.ts';
const podLogs = 'test/cluster/pod-logs.scenarios.ts';
const awsCli = 'needs the AWS CLI';
const argoCd = 'needs Argo CD';

/** For each page and heading, lists one entry per `sh` or `console` block: its test, or the reason why it has none. */
export const exampleTests: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  'CONTRIBUTING.md': {
    'Set up': ['lists slow npm scripts; test/unit/scripts/documents.test.ts checks that each exists'],
    'Test on a cluster': ['needs a kind cluster'],
  },
  'README.md': {
    '': [installed, genConfig],
    'What it prevents': [genConfig],
    Deploy: [containers, containers, clientSide],
    'Test your application': [installed],
  },
  'deploy/helm/zk-bootstrap/README.md': { '': [clientSide] },
  'deploy/monitoring/README.md': {
    'Set up': [clientSide, 'edits files in the clone', clientSide, clientSide],
  },
  'docs/backup.md': {
    'Back up': [plain],
    'Before you remove a container': [temporaryLogs],
    'Before you change the image': ['test/container/other-image-backup.test.ts'],
    'Schedule backups': [backupJob, backupJob, backupJob],
    'Trust a private CA': [clientSide],
    'Test a backup': [backup, compose],
  },
  'docs/README.md': { 'Names in the examples': [clientSide] },
  'docs/clients.md': {
    'From another namespace': [clientSide],
    Solr: ['test/applications/solr.test.ts'],
    Kafka: ['test/applications/kafka.test.ts', 'test/applications/kafka.test.ts'],
  },
  'docs/gitops.md': {
    'Pause and resume Argo CD': [clientSide, argoCd, argoCd, argoCd, argoCd],
    'If an upgrade is rejected': [flux, flux],
    'Continue after a rejection': [clientSide, clientSide],
  },
  'docs/images.md': {
    Building: [containers, 'needs Podman', containers],
    Running: [containers],
    'Three servers with Compose': [compose, compose],
    'Restricted containers': [containers, containers],
  },
  'docs/releasing.md': { Rehearse: ['builds images and starts the release services'] },
  'docs/kubernetes.md': {
    Install: [chart, plain],
    Verify: [containers, genConfig],
    Update: [restricted, plain, lifecycle],
    'Change or remove a value': ['test/cluster/lifecycle.scenarios.ts'],
    'Try a change on the last pod': [partition, partition],
    'Repair a pod before an update': [readme, partition, readme, readme, readme, partition],
    'Halt a rollout': ['test/cluster/unwanted-upgrade.ts'],
    'Return to the last good revision': [restricted, plain, plain],
    'Expand the volumes': [clientSide, clientSide],
    'Drain a node': ['test/cluster/node-upgrade.scenarios.ts'],
    'Inspect a volume': [clientSide],
    Uninstall: [clientSide, plain, clientSide],
  },
  'docs/local.md': {
    '': [installed],
    'Package managers': [installed],
    'Scale the ensemble': [scale],
    'Recover from a lost majority': ['test/server/zk-local-first-use.test.ts'],
    'In a container': ['test/container/local.test.ts'],
  },
  'docs/logs-without-a-volume.md': {
    'On an anonymous volume': [anonymousLogs, anonymousLogs],
    'In a pod, on a tmpfs or in a temporary container': [temporaryLogs, temporaryLogs],
    'Move the logs in a pod': [podLogs, podLogs, podLogs, podLogs],
    'Resync the members': [podLogs, podLogs],
    'Restore the backup': [podLogs, podLogs],
  },
  'docs/migrating.md': {
    'Replace the image': [containers, clientSide],
    'From another chart to this one': [otherChart],
    'From the incubator chart': [clientSide, clientSide, clientSide, clientSide],
    'From any other image': [containers],
  },
  'docs/operations.md': {
    'Recover from a dead node': [clientSide, clientSide],
    'Replace a volume': [procedures],
    'Rename or copy an ensemble': [procedures],
  },
  'docs/recovery.md': {
    'Recover from a lost majority': [clientSide, procedures, procedures],
    'Restore volume snapshots': [procedures, procedures],
    'Put set-aside data back into service': [procedures],
    'Reuse a volume from another ensemble': [procedures],
    'Combine standalone servers': [procedures],
  },
  'docs/probes.md': { 'The whole ensemble': [containers] },
  'docs/quickstart.md': {
    Install: ['needs a registry', clientSide, clientSide],
    Verify: [containers],
    'Change the configuration': [clientSide],
  },
  'docs/moving.md': { Attach: [move], 'Cut over': [move], 'Retire the source': [move] },
  'docs/repair.md': {
    Resync: [clientSide],
    'Delete set-aside data': [procedures, procedures],
    'Accept a loss': [clientSide],
    'Replace standalone data': ['test/support/fixes/damage.ts'],
  },
  'docs/restore.md': {
    'Restore at installation': [restore, restore],
    'If startup rejects a restore': [clientSide],
    'Restore a single server': ['test/program/backup.test.ts'],
    'Use a temporary container': [anonymousLogs],
    'Restore onto empty volumes': [clientSide, compose],
    'Restore over a serving ensemble': [plain, plain, plain, plain, plain],
    'Point-in-time recovery': [backupJob, backupJob, backupJob, backupJob],
    'From a bucket': [awsCli, awsCli],
    'From a PVC': [backupJob, backupJob],
  },
  'docs/rollout-check.md': { 'If the check fails': ['test/cluster/lifecycle.scenarios.ts', restricted] },
  'docs/scaling.md': {
    'Scale a dynamic ensemble': [clientSide, scaling, pods, compose],
    'Change the membership mode': [scaling],
    'Scale a static ensemble up': [procedures, scaling],
    'Scale a static ensemble down': [procedures, procedures],
  },
  'docs/tls.md': {
    'Create the Secrets': [clientSide, chart],
    'Enable TLS on a new ensemble': [chart],
    'Enable TLS on a running ensemble': ['test/cluster/cert-manager-issued.scenarios.ts'],
    'Check certificates': [composeWithTls],
    'Rotate a CA': [issued, issued, issued, clientSide],
    'Rotate a CA with cert-manager': [issued, issued, issued],
    Passwords: [clientSide],
  },
  'docs/undelete.md': {
    'Undo a delete': [undelete, undelete],
    'Use a backup': [clientSide],
    'On a server with little memory': [clientSide, clientSide, clientSide, clientSide],
    'Get an overwritten value back': [znodeProcedures, znodeProcedures],
    'End an ACL lockout': [znodeProcedures],
  },
  'docs/upgrading.md': { 'Upgrade an ensemble': [clientSide, clientSide] },
  'docs/size-limit.md': { 'Find what fills the tree': [containers] },
  'docs/troubleshooting.md': {
    'Start here': [containers],
    'Followers missing': [containers],
    'Members not wanted': [pods],
    'Election churn': [containers],
    'Server down': [containers],
    'Server not serving': [containers],
    'Outstanding requests': [containers],
    'Slow fsync': [containers],
    'Unrecoverable error': [containers],
    'Digest mismatch': [containers],
    'Connections rejected': [containers],
    'Files near limit': [containers],
    'Heap full': [containers],
    'Znode near limit': [containers],
    'Volume filling up': [containers],
    'Certificate expires': [composeWithTls],
    'Backup old': [backupJob],
    'Clients cannot connect': [containers],
  },
};

/** Returns the commands in a block: all of an `sh` block, or the lines after `$ ` in a `console` block. */
export function extractCommands({ language, code }: Block): string {
  if (language === 'sh') return code;
  return [...code.matchAll(/^\$ (.*\n)/gm)].map(([, command]) => command).join('');
}

export interface Example extends Block {
  readonly page: string;
}

/** Returns the `sh` and `console` blocks of a page, in order. */
export function readShellBlocks(page: string): readonly Block[] {
  return readBlocks(page).filter(({ language }) => language === 'sh' || language === 'console');
}

/** Returns the examples that are assigned to a test file. */
export function examplesRunBy(test: string): readonly Example[] {
  return Object.entries(exampleTests).flatMap(([page, sections]) => {
    const blocks = readShellBlocks(page);
    return Object.entries(sections).flatMap(([heading, tests]) =>
      blocks
        .filter((block) => block.heading === heading)
        .filter((_, index) => tests[index] === test)
        .map((block) => ({ ...block, page })),
    );
  });
}
