// The problems of the bootstrap, the first start of an ensemble.
import type { ProblemPages } from './page.ts';

export const bootstrap = {
  'waiting-for-peers': {
    severity: 'note',
    title: 'The server waits for others before it starts',
    meaning:
      'With an empty volume it starts when every other member has an empty volume too, or when an ensemble serves that it can join. With data it starts at once, unless a member contradicts; with a changed list it waits for a majority of the last one. It waits without end, and every ten seconds gives the reason for each server.',
    without:
      'servers with empty volumes outvote the one that has the data, or servers with an old list form a second ensemble. Acknowledged writes are lost without an error.',
    fix: [
      'Act on the reason:\n',
      '- "connection refused", "connection timed out", "no connection": start that server, or look at its log; a StatefulSet needs podManagementPolicy: Parallel.',
      '- "name not found": the headless Service must be the serviceName of the StatefulSet and have publishNotReadyAddresses: true; a name server that caches may not have the name of a new pod for 30 seconds.',
      '- "name lookup timed out", "name lookup failed": the name server is at fault, not the other server; check the nameserver lines of /etc/resolv.conf, the DNS pods of kube-system and the network policies.',
      '- "unexpected reply", "connected, but no reply", or another server: another program or server has that address; check the hosts and ports of the member list.',
      '- "serves alone": that server has its own data. Restart it with the member list of this one: its data is kept, and copied.',
      '- "serves with the voters", "runs with the voters": the lists are more than one voter apart. Change the list one voter at a time, and wait each time until all servers serve.',
      '- "serves in an ensemble without the data of this volume": keep the data of one of them, and move that of the other aside.',
      '- "last served under a list without this server": start the servers of that list; this one joins when they serve.',
      '- "has data and waits", for a server that is added together with others: add one at a time, or move its data aside.',
      '- "waits with newer data": continue from that volume instead, with zk-member recover there.',
      '- "runs but does not serve, and may have data": wait for an election. If a majority of the volumes is lost, follow docs/operations.md, a majority of the volumes lost.',
      '- "has an empty volume", "has lost its data and waits for other servers": the log of that server has what it waits for.',
    ].join('\n'),
  },
  'unknown-peer': {
    severity: 'note',
    title: 'A server that is not in the member list has asked this one',
    meaning: 'It gets no answer, and counts for nothing. Expected while the list is being changed.',
    fix: 'Give every server the same member list. If it is the same, look for a server of another ensemble that is configured with the address of this one.',
  },
  'peer-ran-alone': {
    severity: 'error',
    title: 'This server and another have data, and one of them wrote it alone',
    meaning:
      'What a standalone server writes has no separate epoch, so ZooKeeper cannot tell it from what an ensemble wrote at the same time. The volume keeps a note of it, so that the server is refused also while the other one is down.',
    without:
      'the servers form an ensemble; the writes of one are lost, or they keep different trees, without an error.',
    fix: 'Choose the server whose data is to be kept. Stop each other server with data and move version-2 of ZK_DATA_DIR and of ZK_DATA_LOG_DIR aside, which keeps what only it had; it then copies the data of the chosen one. docs/operations.md, servers that ran alone, has the commands.',
  },
  'ensemble-identity-mismatch': {
    severity: 'error',
    title: 'The volume belongs to a different ensemble than its peers',
    meaning:
      'Every bootstrap, restore and recovery creates a new ensemble ID. This volume is typically a retained PVC from before one of them. If the peers have the newer ID, that is recorded on the volume, which then stays refused even while they are down. The ID "none" stands for an ensemble created by an earlier release or another image.',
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
    title: 'Two servers that wait for the first start have different member lists',
    without: 'they cannot elect a leader, or form two ensembles.',
    fix: 'Give every server the same ZK_SERVERS, or the same ZK_REPLICAS, ZK_OBSERVERS, domain and ports. The message shows the lines that only one of them has; zk-gen-config --print shows the list of a server without starting it.',
  },
  'client-port-unavailable': {
    severity: 'error',
    title: 'The client port cannot be opened while the server waits',
    meaning: 'On it the server answers the other members and the probes.',
    fix: 'EADDRINUSE: stop the process that listens on the port, or set ZK_CLIENT_PORT to another port on every server. EADDRNOTAVAIL: set ZK_CLIENT_PORT_ADDRESS to an address of this host, or unset it to listen on all. EACCES: choose a port above 1023, or add the capability NET_BIND_SERVICE.',
  },
} as const satisfies ProblemPages;
