// The problems of the bootstrap, the first start of an ensemble.
import type { ProblemPages } from './page.ts';

export const bootstrap = {
  'waiting-for-peers': {
    severity: 'note',
    title: 'Startup is waiting for other servers',
    meaning:
      'An empty server waits until it can join a serving ensemble or all members report empty volumes. A server with data waits if a peer has conflicting state, during a recovery, or until a majority confirms a changed member list. There is no timeout. The reason for each peer is logged every ten seconds.',
    without:
      'empty servers can outvote the server with the data, or stale servers can form a second ensemble. Both cause silent data loss.',
    fix: [
      'Follow the fix line in the log. Common reasons:\n',
      '- "connection refused", "connection timed out", "no connection": start that server or check its log. A StatefulSet needs podManagementPolicy: Parallel.',
      '- "name not found": the headless Service must match serviceName and set publishNotReadyAddresses: true. DNS caches can delay a new record by 30 seconds.',
      '- "name lookup timed out", "name lookup failed": check /etc/resolv.conf, the cluster DNS pods and network policies.',
      '- "unexpected reply", "connected, but no reply", "is server N": check the hosts and ports in the member list, and what is listening there.',
      '- "is running as a standalone server": restart that peer with the same member list; its data is kept and replicated.',
      '- "serves with the voters", "runs with the voters": the member lists differ too much. Change one voter per rolling restart. To add several servers without downtime, scale back and roll out ZK_MEMBERSHIP=dynamic first.',
      '- "lacks this volume\'s data": to keep the serving ensemble, run zk-member resync on this server. To complete a rename or a restore, restart all other members.',
      '- "its last member list excludes this server": start the members of that list. This server joins when they are serving.',
      '- "has data and waits", when adding several servers: add one at a time, or set their old data aside with zk-member resync --force.',
      '- "is waiting with newer data": run zk-member recover on that server instead.',
      '- "is running without a quorum and may have data": wait for an election. If a majority of volumes is lost, run zk-member recover on the server with the newest data and restart it (docs/recovery.md).',
      '- "has an empty volume", "has lost its data": check the log of that peer to see what it is waiting for.',
    ].join('\n'),
  },
  'unknown-peer': {
    severity: 'note',
    title: 'A server outside the member list queried this server',
    meaning: 'The query is ignored. This is normal while the member list is changing.',
    fix: "Use the same member list on every server. If the lists match, look for another ensemble that is configured with this server's address.",
  },
  'peer-ran-alone': {
    severity: 'error',
    title: 'A peer ran standalone and has different data',
    meaning:
      'Standalone writes have no distinct epoch, so ZooKeeper cannot detect the divergence. The conflict is recorded on the volume and blocks startup even while the peer is down.',
    without: "one server's writes are silently lost, or the replicas diverge.",
    fix: 'Choose the server whose data to keep, and run zk-member resync --force on the others. Their data is set aside and is no longer served.',
  },
  'ensemble-identity-mismatch': {
    severity: 'error',
    title: 'The volume belongs to a different ensemble than its peers',
    meaning:
      'Every bootstrap, restore and recovery creates a new ensemble ID. This volume is typically a retained PVC from before one of them. If the peers have the newer ID, that is recorded on the volume, which is then still rejected even while they are down. The ID "none" stands for an ensemble created by an earlier toolkit version or another image.',
    without:
      'replicas serve different trees, or the old data wins an election and acknowledged writes are lost.',
    fix: 'To keep the data of the peers, run zk-member resync --ensemble=ID on this server. To keep the data on this volume instead, run zk-member resync --force on the members of the other ensemble and restart them, then run zk-member recover on each member that reports this error. Both commands set data aside and delete nothing.',
  },
  'resync-refused': {
    severity: 'error',
    title: 'It is not safe to set the data aside and copy it from the peers',
    meaning:
      'A resync needs ZooKeeper 3.6 or later, room for another snapshot, and a quorum of the same ensemble that is serving without this server and is not behind it. An automatic resync also requires that no set-aside data exists on the volume.',
    without: 'the only copy of acknowledged writes can be taken out of service.',
    fix: 'Start the other members. If a majority of the volumes is corrupt, run zk-member resync --force on those members and zk-member recover on the newest intact one; writes that it lacks are lost. For a standalone server, restore a backup with zk-restore.',
  },
  'bootstrap-size-exceeds-replicas': {
    severity: 'note',
    title: 'The StatefulSet has fewer replicas than a bootstrap needs',
    meaning:
      'ZK_REPLICAS is the bootstrap size. A new ensemble starts only when that many servers report empty volumes, because the PVCs of the missing pods may have data. A restore with zk-restore does not wait for them.',
    fix: 'Scale the StatefulSet to ZK_REPLICAS. To start a new, empty ensemble with fewer servers, lower ZK_REPLICAS (bootstrapServers in the chart).',
  },
  'peer-members-differ': {
    severity: 'error',
    title: 'Two bootstrapping servers have different member lists',
    without: 'they cannot elect a leader, or form two ensembles.',
    fix: "Set the same ZK_SERVERS, or the same ZK_REPLICAS, ZK_OBSERVERS, domain and ports, on every server. To see a server's list, run zk-gen-config --print.",
  },
  'client-port-unavailable': {
    severity: 'error',
    title: 'Startup cannot bind the client port',
    meaning: 'The port is needed to answer peers and probes before ZooKeeper starts.',
    fix: 'EADDRINUSE: stop the process that listens on the port, or set ZK_CLIENT_PORT to another port on every server. EADDRNOTAVAIL: set ZK_CLIENT_PORT_ADDRESS to an address of this host, or unset it to listen on all. EACCES: choose a port above 1023, or add the capability NET_BIND_SERVICE.',
  },
} as const satisfies ProblemPages;
