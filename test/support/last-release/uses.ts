// Lists the uses that are recorded for a release. A use is one invocation of a command, with its arguments, variables
// and files. FOLDER and PORT are placeholders for a temporary directory and the port of a fake server. The names of the
// uses are keys in recorded.json.
import {
  exampleValue,
  flagNames,
  type SettingDefinition,
  variableNames,
} from '../../../src/settings/definition.ts';
import { srvrReply } from '../fixtures/replies.ts';

export interface Use {
  readonly program: string;
  readonly args?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Files to create before the run, keyed by their paths relative to FOLDER. */
  readonly files?: Readonly<Record<string, string>>;
  /** The reply of the fake server on PORT. If unset, the port is closed. */
  readonly reply?: string;
}

/** Pins every setting that would otherwise depend on the machine's memory, Java or ZooKeeper. */
const machine = {
  JAVA_HOME: 'FOLDER/no-java',
  ZK_CLASS_ARCHIVE: 'off',
  ZK_HEAP_SIZE: '512m',
  ZK_VERSION: '3.9.4',
  ZK_CONF_DIR: 'FOLDER/conf',
  ZK_DATA_DIR: 'FOLDER/data',
  ZK_DATA_LOG_DIR: 'FOLDER/log',
  ZK_LOG_DIR: 'FOLDER/logs',
};
const pod = { ...machine, ZK_HOST_NAME: 'zk-1.zk.default.svc.cluster.local' };
const threeServers = { ...pod, ZK_REPLICAS: '3' };
const singleMember = 'server.1=127.0.0.1:2888:3888;PORT';
const memberList = 'zk1:2888:3888 zk2:2888:3888 zk3:2888:3888';
// Other images have their own variables for the directories and the heap, so their uses omit these settings.
const {
  ZK_CONF_DIR,
  ZK_LOG_DIR,
  ZK_DATA_DIR: _,
  ZK_DATA_LOG_DIR: __,
  ZK_HEAP_SIZE: ___,
  ...withoutDirectories
} = machine;
const officialImage = {
  ...withoutDirectories,
  ZOO_CONF_DIR: ZK_CONF_DIR,
  ZOO_LOG_DIR: ZK_LOG_DIR,
  ZOO_DATA_DIR: 'FOLDER/data',
  ZOO_DATA_LOG_DIR: 'FOLDER/log',
};
const officialServers =
  'server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181';

const generate = (environment: Use['environment'] = {}, ...args: readonly string[]): Use => ({
  program: 'zk-gen-config',
  args,
  environment,
});
const query = (program: string, reply?: string, ...args: readonly string[]): Use => ({
  program,
  args: [...args, 'PORT'],
  ...(reply === undefined ? {} : { reply }),
});
const member = (...args: readonly string[]): Use => ({
  program: 'zk-member',
  args,
  environment: {
    ...machine,
    ZK_SERVERS: singleMember,
    ZK_MY_ID: '1',
    ZK_MEMBERSHIP: 'dynamic',
    ZK_CLIENT_PORT: 'PORT',
  },
});

const fixedUses: Readonly<Record<string, Use>> = {
  'three servers': generate(threeServers),
  'a single server': generate({ ...pod, ZK_HOST_NAME: 'zk-0', ZK_REPLICAS: '1' }),
  'a single server, ready to start': generate({ ...pod, ZK_HOST_NAME: 'zk-0', ZK_REPLICAS: '1' }, '--wait'),
  'a list of members': generate({ ...machine, ZK_SERVERS: memberList, ZK_MY_ID: '2' }),
  'the flags of start-zookeeper': generate(
    { ...machine, ZK_HOST_NAME: 'zk-0.zk' },
    ...['--servers=3', '--data_dir=FOLDER/data', '--data_log_dir=FOLDER/log', '--log_dir=FOLDER/logs'],
    ...['--conf_dir=FOLDER/conf', '--client_port=2181', '--election_port=3888', '--server_port=2888'],
    ...['--tick_time=2000', '--init_limit=10', '--sync_limit=5', '--heap=512M', '--max_client_cnxns=60'],
    ...['--snap_retain_count=3', '--purge_interval=12', '--max_session_timeout=40000'],
    ...['--min_session_timeout=4000', '--log_level=INFO'],
  ),
  'an older ZooKeeper': generate({ ...threeServers, ZK_VERSION: '3.5.10' }),
  'the oldest ZooKeeper': generate({ ...threeServers, ZK_VERSION: '3.4.14' }),
  'dynamic membership': generate({ ...threeServers, ZK_MEMBERSHIP: 'dynamic' }, '--print'),
  'the members, which nobody serves': member('status', '--json'),
  'a server that leaves without an ensemble': member('leave'),
  'a backup of nothing': { program: 'zk-backup', environment: threeServers },
  'a backup that is none': {
    program: 'zk-restore',
    args: ['FOLDER/backup.tar'],
    environment: threeServers,
    files: { 'backup.tar': 'text\n' },
  },
  'a log in JSON': {
    program: 'zk-entrypoint',
    environment: { ...threeServers, ZK_HOME: 'FOLDER', ZK_LOG_FORMAT: 'json' },
  },
  'extra lines': generate(
    { ...threeServers, ZK_EXTRA_CONFIG: 'reconfigEnabled=true\nsnapCount=50000' },
    '--set=jute.maxbuffer=4194304',
  ),
  'a file for a variable': {
    ...generate({ ...threeServers, ZK_TICK_TIME_FILE: 'FOLDER/tick' }),
    files: { tick: '1500\n' },
  },
  'the files, printed': generate(threeServers, '--print'),
  'the files, as JSON': generate(threeServers, '--print', '--json'),
  'the settings, as JSON': generate(threeServers, '--explain', '--json'),
  'the difference, as JSON': generate(threeServers, '--check', '--json'),
  'all members': generate(threeServers, '--all'),
  'another member': generate(threeServers, '--for-ordinal=2'),
  'warnings refused': generate({ ...threeServers, ZK_PURGE_INTERVAL: '0' }, '--strict'),
  'an ordinal outside': generate({ ...threeServers, ZK_REPLICAS: '1' }),
  'a value that is none': generate({ ...threeServers, ZK_TICK_TIME: '2s' }),
  'a file that is not there': generate({ ...threeServers, ZK_TICK_TIME_FILE: 'FOLDER/none' }),
  'a flag that does not exist': generate(threeServers, '--tick-times=2000'),
  'the id of another server': {
    ...generate(threeServers),
    files: { 'data/myid': '3\n', 'data/version-2/snapshot.0': '' },
  },
  'the official image': generate({
    ...officialImage,
    ZOO_MY_ID: '2',
    ZOO_SERVERS: officialServers,
    ZOO_TICK_TIME: '1000',
  }),
  "Bitnami's image": generate({
    ...threeServers,
    ...{ ZK_REPLICAS: '', ZOO_SERVER_ID: '2', ZOO_SERVERS: memberList, ALLOW_ANONYMOUS_LOGIN: 'yes' },
    ZOO_PORT_NUMBER: '2191',
  }),
  "Confluent's image": generate({
    ...threeServers,
    ...{ ZK_REPLICAS: '', ZOOKEEPER_SERVER_ID: '2', ZOOKEEPER_SERVERS: memberList.replaceAll(' ', ';') },
    ZOOKEEPER_CLIENT_PORT: '2191',
  }),
  'a zoo.cfg of somebody': {
    ...generate({ ...withoutDirectories, ZK_CONF_DIR }, '--print', '--json'),
    files: { 'conf/zoo.cfg': 'dataDir=FOLDER/data\nclientPort=2191\ntickTime=1000\n' },
  },
  'a command of the entrypoint': {
    program: 'zk-entrypoint',
    args: ['sh', '-c', 'echo "$0 $A"; exit 7'],
    environment: { A: 'b' },
  },
  'an entrypoint without ZooKeeper': {
    program: 'zk-entrypoint',
    environment: { ...threeServers, ZK_HOME: 'FOLDER' },
  },
  alive: query('zk-ok', 'imok'),
  'alive, as JSON': query('zk-ok', 'imok', '--json'),
  ready: query('zk-ok', srvrReply('follower'), '--ready'),
  'ready, as JSON': query('zk-ok', srvrReply('follower'), '--ready', '--json'),
  'not ready': query(
    'zk-ok',
    'This ZooKeeper instance is not currently serving requests\n',
    '--ready',
    '--json',
  ),
  refused: query('zk-ok', undefined, '--json'),
  'an ensemble, as JSON': {
    program: 'zk-ok',
    args: ['--host=127.0.0.1:PORT,127.0.0.1:PORT', '--json'],
    reply: srvrReply('follower'),
  },
  metrics: query('zk-metrics', 'zk_version\t3.9.4\nzk_avg_latency\t0\nzk_server_state\tleader\n'),
  'metrics for Prometheus': query('zk-metrics', 'zk_version\t3.9.4\nzk_avg_latency\t0\n', '--prometheus'),
};

const commands = [
  ...['zk-gen-config', 'zk-entrypoint', 'zk-ok', 'zk-metrics', 'zk-backup', 'zk-restore'],
  ...['zk-member', 'zk-member status', 'zk-member join', 'zk-member leave', 'zk-member settle'],
  ...['zk-member forget', 'zk-member recover', 'zk-local', 'zk-local scale', 'zk-local stop'],
];
const helpUses = Object.fromEntries(
  commands.map((command) => {
    const [program = '', ...subcommand] = command.split(' ');
    return [`the flags of ${command}`, { program, args: [...subcommand, '--help'] }];
  }),
);

/**
 * Returns the fixed uses, plus uses that set every variable and flag to its example value. The example values
 * contradict each other, so those uses run --explain, which still reports how each setting was resolved.
 */
export function listUses(settings: readonly SettingDefinition[]): Readonly<Record<string, Use>> {
  const examples = (names: (setting: SettingDefinition) => readonly (string | undefined)[]) =>
    settings
      .flatMap((setting) => names(setting).map((name) => [name, exampleValue(setting)] as const))
      .filter(([, text]) => text);
  const explain = (environment: Use['environment'], flags: readonly string[] = []) =>
    // The domain and the ordinal would otherwise come from the machine's name.
    generate({ ZK_HOST_NAME: 'zk-0', ...environment }, '--explain', '--json', ...flags);
  const flags = examples(flagNames).map(([name, text]) => `--${name}=${text}`);
  // Each half names both data directories, whose defaults depend on the mounts of the machine.
  const half = (parity: number) =>
    flags.filter((flag, index) => index % 2 === parity || /^--data(?:-log)?-dir=/.test(flag));
  return {
    ...helpUses,
    ...fixedUses,
    'every variable': explain(Object.fromEntries(examples((setting) => [setting.env]))),
    'every other name of a variable': explain({
      // Two voters cause a warning for every user. Otherwise, only root would get a problem.
      ZK_REPLICAS: '2',
      ...Object.fromEntries(examples((setting) => variableNames(setting).slice(1))),
    }),
    'every flag': explain({}, half(0)),
    'every other flag': explain({}, half(1)),
  };
}
