// The problems of settings that disagree, with each other, with the members or with the machine.
import type { ProblemPages } from './page.ts';

export const config = {
  'ports-collide': {
    severity: 'error',
    title: 'Two listeners use the same port',
    without: 'the server can start and then fail when it binds the port again.',
    fix: 'Use distinct ports. The defaults are 2181 (client), 2888 (quorum) and 3888 (election).',
  },
  'client-port-differs-from-list': {
    severity: 'error',
    title: "This server's client port in ZK_SERVERS differs from ZK_CLIENT_PORT",
    without: 'ZooKeeper exits with code 2.',
    fix: 'Set ZK_CLIENT_PORT to the port in the list, or remove the client ports (;2181) from ZK_SERVERS.',
  },
  'secure-port-without-key-store': {
    severity: 'error',
    title: 'ZK_SECURE_CLIENT_PORT is set, but no key store is configured',
    without: 'the server starts but resets every TLS connection.',
    fix: 'Set ZK_TLS_DIR, or unset ZK_SECURE_CLIENT_PORT. To use Java key stores, add ssl.keyStore.location, ssl.trustStore.location (for mTLS) and their password settings to ZK_EXTRA_CONFIG, or pass them as -Dzookeeper.* JVM flags.',
  },
  'session-timeouts-reversed': {
    severity: 'error',
    title: 'ZK_MIN_SESSION_TIMEOUT is greater than ZK_MAX_SESSION_TIMEOUT',
    without: 'the server exits with "minSessionTimeout must not be larger than maxSessionTimeout".',
    fix: 'Correct the values, or unset both. The defaults are 2 and 20 times ZK_TICK_TIME, and a default applies if you set only one of the two.',
  },
  'session-shorter-than-two-ticks': {
    severity: 'error',
    title: 'The maximum session timeout is shorter than two ticks',
    without: 'healthy sessions can expire before a follower reports their heartbeats to the leader.',
    fix: 'Unset ZK_MAX_SESSION_TIMEOUT to use the default of 20 ticks, or lower ZK_TICK_TIME.',
  },
  'sync-limit-exceeds-init-limit': {
    severity: 'warning',
    title: 'ZK_SYNC_LIMIT is greater than ZK_INIT_LIMIT',
    meaning: 'The two values may be swapped.',
    fix: 'Raise ZK_INIT_LIMIT, or unset both to use ZK_INIT_LIMIT=10 and ZK_SYNC_LIMIT=5.',
  },
  'init-limit-too-short': {
    severity: 'warning',
    title: 'ZK_INIT_LIMIT may be too short for the size of the data',
    meaning:
      'A new leader writes a full snapshot before it accepts followers. If that takes longer than initLimit, the election repeats. The check allows one second for every 4 MiB of snapshot. ZK_STRICT does not turn this warning into an error.',
    fix: 'Raise ZK_INIT_LIMIT (initTicks in the chart) on every server, or unset it so that it is derived from the snapshot size at startup.',
  },
  'sync-limit-too-long': {
    severity: 'warning',
    title: 'An unresponsive follower would stay in the quorum for more than a minute',
    meaning: 'Usually ZK_SYNC_LIMIT was specified in milliseconds instead of ticks.',
    fix: 'Specify ZK_SYNC_LIMIT in ticks, or unset it to use the default of 5.',
  },
  'data-folder-shared': {
    severity: 'error',
    title: 'Snapshots or transaction logs share a directory with configuration or log files',
    meaning: 'Replacing the configuration or cleaning up logs could then delete data.',
    fix: 'Use a dedicated data directory. For an existing server, stop it and move the data before you change the setting.',
  },
  'snapshots-below-minimum': {
    severity: 'warning',
    title: "ZK_SNAP_RETAIN_COUNT is below ZooKeeper's minimum, so three snapshots are retained",
    fix: 'Unset ZK_SNAP_RETAIN_COUNT, or set it to 3 or more.',
  },
  'purging-disabled': {
    severity: 'warning',
    title: 'ZK_PURGE_INTERVAL=0 disables purging of old snapshots and transaction logs',
    meaning: "This is ZooKeeper's own default. The volume eventually fills up, and the server stops.",
    fix: 'Unset ZK_PURGE_INTERVAL to purge hourly, unless another job purges the volume.',
  },
  'purge-interval-too-long': {
    severity: 'error',
    title: 'The purge interval exceeds 596 hours, the maximum in ZooKeeper 3.10 and later',
    without: 'the value overflows and disables purging, so the volume fills up.',
    fix: 'Lower ZK_PURGE_INTERVAL, or unset it to purge hourly.',
  },
  'shared-device': {
    severity: 'note',
    title: 'Transaction logs and snapshots share a device',
    meaning: 'Every write waits for a transaction log fsync, which competes with snapshot I/O.',
    fix: 'If write latency matters, mount a second volume at ZK_DATA_LOG_DIR. For an existing server, stop it and move its transaction logs there first.',
  },
  'all-words-allowed': {
    severity: 'warning',
    title: 'All four-letter commands are enabled',
    meaning:
      'Any client can send dump, wchc or wchp, which list all sessions and watches and can stall a large server.',
    fix: 'Unset ZK_4LW_COMMANDS_WHITELIST, or list only the commands that you need.',
  },
  'probe-words-missing': {
    severity: 'warning',
    title: 'The whitelist lacks ruok or srvr, which the probes send',
    without: 'the probes fail.',
    fix: 'Add ruok and srvr to ZK_4LW_COMMANDS_WHITELIST, or unset it for the default.',
  },
  'replicas-differ-from-list': {
    severity: 'error',
    title: 'ZK_REPLICAS does not match the number of servers in ZK_SERVERS',
    fix: 'Unset ZK_REPLICAS, or complete ZK_SERVERS. Make the same change on every server.',
  },
  'observers-with-list': {
    severity: 'error',
    title: 'ZK_OBSERVERS does not apply to the members in ZK_SERVERS',
    without: 'the intended observers would vote.',
    fix: "Unset ZK_OBSERVERS and append :observer to each observer's entry in ZK_SERVERS.",
  },
  'reconfig-enabled': {
    severity: 'warning',
    title: 'Reconfiguration is enabled with static membership',
    meaning:
      'With reconfigEnabled=true, clients can change the members, but the next restart restores the configured list.',
    fix: 'Remove reconfigEnabled. Use ZK_MEMBERSHIP=dynamic, or change ZK_REPLICAS or ZK_SERVERS with a rolling restart.',
  },
  'id-out-of-range': {
    severity: 'error',
    title: 'A server ID is greater than 255',
    without: 'two servers can issue the same session ID, which stores the server ID in one byte.',
    fix: 'Number the members in ZK_SERVERS from 1, or lower ZK_ORDINAL_START or ZK_ID_OFFSET. Do not change the ID of a server that has data.',
  },
  'duplicate-id': {
    severity: 'error',
    title: 'Two members have the same ID',
    meaning: 'In ZK_SERVERS, an entry without server.ID= or ::ID gets its ID from its position.',
    without: 'the later server.N line silently replaces the earlier one.',
    fix: 'Assign a unique, explicit ID to every member.',
  },
  'duplicate-address': {
    severity: 'error',
    title: 'Two members in ZK_SERVERS have the same host and port',
    without: 'the second server cannot bind the port, or one server is contacted as two members.',
    fix: 'Use a different host or different ports for each member.',
  },
  'no-voters': {
    severity: 'error',
    title: 'All members are observers, which cannot elect a leader',
    without: 'the server exits with "Observers w/o participants is an invalid configuration".',
    fix: 'Lower ZK_OBSERVERS, or remove :observer in ZK_SERVERS, until at least three members vote.',
  },
  'one-voter-with-observers': {
    severity: 'error',
    title: 'A single voter is a standalone server, which cannot have observers',
    without: 'the server exits with "Observers w/o quorum is an invalid configuration".',
    fix: 'Use at least three voters. On ZooKeeper 3.5 and later, you can instead add standaloneEnabled=false to ZK_EXTRA_CONFIG.',
  },
  'groups-differ-from-voters': {
    severity: 'error',
    title: 'ZK_GROUPS does not match the set of voters',
    without:
      'the server exits with "Server 3is not in a group", "Server 2is in multiple groups" or a NullPointerException.',
    fix: 'List every voter ID exactly once in ZK_GROUPS. Do not list observers.',
  },
  'weight-without-group': {
    severity: 'error',
    title: 'ZK_WEIGHTS contains an ID that is not in a group',
    meaning: 'Weights apply only to hierarchical quorums.',
    without:
      'the weight is ignored. If there are no groups, ZooKeeper 3.5 and later exit with "Server 1is not in a group".',
    fix: 'Add the ID to ZK_GROUPS, or remove it from ZK_WEIGHTS.',
  },
  'duplicate-weight': {
    severity: 'error',
    title: 'ZK_WEIGHTS lists an ID twice',
    fix: 'Keep one weight per ID.',
  },
  'group-without-weight': {
    severity: 'error',
    title: 'All members of a group have weight 0',
    without: "the group's votes are ignored.",
    fix: 'Assign a positive weight to one member, or remove the group and run its members as observers.',
  },
  'even-voters': {
    severity: 'warning',
    title: 'The number of voters is even',
    meaning: 'The extra voter increases the quorum size without tolerating another failure.',
    fix: 'Use an odd number of voters. Run additional members as observers, with ZK_OBSERVERS or :observer in ZK_SERVERS.',
  },
  'two-voters': {
    severity: 'warning',
    title: 'There are two voters',
    meaning: 'The loss of either stops the ensemble, so it fails more often than a single server.',
    fix: 'Use three voters.',
  },
  'many-voters': {
    severity: 'warning',
    title: 'There are more than seven voters',
    meaning: 'Every write waits for a majority, so more voters mean slower writes.',
    fix: 'Use five or seven voters. To scale reads, add observers with ZK_OBSERVERS.',
  },
  'setting-needs-newer-zookeeper': {
    severity: 'error',
    title: 'A setting requires a later ZooKeeper version',
    without: 'ZooKeeper silently ignores the setting.',
    fix: 'Remove the setting or upgrade ZooKeeper. If the detected version is wrong, set ZK_VERSION.',
  },
  'warnings-refused': {
    severity: 'error',
    title: 'ZK_STRICT or --strict is set, and there are warnings',
    fix: 'Fix the warnings printed above this error. To start anyway, unset ZK_STRICT or omit --strict.',
  },
} as const satisfies ProblemPages;
