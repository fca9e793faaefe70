// The problems of the members and of which of them this server is.
import type { ProblemPages } from './page.ts';

const notInPeerList = 'the server exits with "My id N not in the peer list".';

export const ensemble = {
  'replicas-missing': {
    severity: 'error',
    title: 'The number of servers is not set',
    meaning:
      'Neither ZK_REPLICAS nor ZK_SERVERS is set, but the hostname, the Kubernetes environment or another setting suggests that this server has peers.',
    without: 'every server starts standalone with its own data (split brain).',
    fix: "Set ZK_REPLICAS to the StatefulSet's spec.replicas, or list the members in ZK_SERVERS. For a standalone server, set ZK_REPLICAS=1.",
  },
  'single-server-assumed': {
    severity: 'note',
    title: 'No ensemble is configured, so the server runs standalone',
    fix: 'Set ZK_REPLICAS=1 to suppress this note. For an ensemble, set ZK_SERVERS, or use a StatefulSet with ZK_REPLICAS.',
  },
  'ordinal-missing': {
    severity: 'error',
    title: 'The hostname does not end in an ordinal, such as the 0 in zk-0',
    meaning: 'With ZK_REPLICAS, the server ID is derived from the ordinal.',
    fix: 'Run the server in a StatefulSet. Otherwise, set ZK_HOST_NAME to a name that ends in an ordinal, or set ZK_SERVERS and ZK_MY_ID.',
  },
  'ordinal-outside-replicas': {
    severity: 'error',
    title: 'The pod ordinal is too high for ZK_REPLICAS',
    meaning: 'Usually the StatefulSet was scaled without updating ZK_REPLICAS.',
    without: notInPeerList,
    fix: "Set ZK_REPLICAS to the StatefulSet's spec.replicas. If it sets spec.ordinals.start, set ZK_ORDINAL_START to match.",
  },
  'ordinal-before-start': {
    severity: 'error',
    title: 'The pod ordinal is below ZK_ORDINAL_START',
    without: notInPeerList,
    fix: "Set ZK_ORDINAL_START to the StatefulSet's spec.ordinals.start, or unset it if ordinals start at 0.",
  },
  'pod-index-without-name': {
    severity: 'error',
    title: 'ZK_POD_INDEX is set, but the StatefulSet name is unknown',
    meaning: 'Peer hostnames are derived from the StatefulSet name, which this hostname does not contain.',
    fix: "Set ZK_HOST_NAME to the StatefulSet name, or to the pod's metadata.name through the downward API.",
  },
  'pod-index-differs': {
    severity: 'error',
    title: 'ZK_POD_INDEX differs from the ordinal in the hostname',
    without: 'two servers can get the same ID, which disrupts leader election.',
    fix: 'Unset ZK_POD_INDEX. It is needed only if the hostname does not end in the ordinal.',
  },
  'domain-missing': {
    severity: 'error',
    title: 'The pod has no fully qualified name in /etc/hosts',
    meaning: "Peer hostnames cannot be derived. Usually the StatefulSet's serviceName is missing or wrong.",
    without: 'the server cannot bind its election port and exits with code 14.',
    fix: "Set the StatefulSet's serviceName to its headless Service. Or set ZK_DOMAIN, for example to zk-headless.default.svc.cluster.local.",
  },
  'id-differs-from-ordinal': {
    severity: 'error',
    title: 'ZK_MY_ID does not equal the pod ordinal plus ZK_ID_OFFSET',
    meaning: 'The other members identify this server by its ordinal.',
    without: 'two servers can get the same ID, which disrupts leader election.',
    fix: 'Unset ZK_MY_ID. If the IDs on the volumes start at 0, set ZK_ID_OFFSET=0 on every pod. For arbitrary IDs, use ZK_SERVERS.',
  },
  'own-member-missing': {
    severity: 'error',
    title: 'This host is not listed in ZK_SERVERS',
    fix: 'If it is listed under another name, set ZK_MY_ID or ZK_HOST_NAME to match that entry. Otherwise, add it to ZK_SERVERS on every server.',
  },
  'own-member-ambiguous': {
    severity: 'error',
    title: 'This host matches several entries in ZK_SERVERS',
    fix: 'Set ZK_MY_ID to select the entry.',
  },
  'id-not-in-list': {
    severity: 'error',
    title: 'ZK_MY_ID does not match any member in ZK_SERVERS',
    without: notInPeerList,
    fix: 'Correct ZK_MY_ID, or add the server to ZK_SERVERS on every server.',
  },
  'id-differs-from-list': {
    severity: 'error',
    title: "This host's ID in ZK_SERVERS differs from ZK_MY_ID",
    without: "the server uses another member's ID and ports, which disrupts leader election.",
    fix: 'Unset ZK_MY_ID to use the ID from the list, or correct the list on every server.',
  },
  'listening-on-all-addresses': {
    severity: 'note',
    title: 'The quorum and election ports listen on all addresses',
    meaning:
      "This server's host in the member list is not a local address, or did not resolve within 10 seconds. This is normal on Docker Swarm, behind NAT, and with one Kubernetes Service per pod.",
    fix: 'Set ZK_QUORUM_LISTEN_ON_ALL_IPS=true to skip the check, or false to forbid this. If the host should be local, check the server ID and the member list.',
  },
  'own-address-not-local': {
    severity: 'warning',
    title: 'The server cannot bind to its host in the member list',
    meaning:
      'The host is not a local address, or did not resolve within 30 seconds. ZK_QUORUM_LISTEN_ON_ALL_IPS=false, ZK_CLIENT_PORT_ADDRESS or a user-supplied zoo.cfg prevents the fallback to all addresses, so ZooKeeper usually exits with code 14.',
    fix: 'Correct the member list or the DNS record. If all network interfaces are trusted, set ZK_QUORUM_LISTEN_ON_ALL_IPS=true, or quorumListenOnAllIPs=true in your zoo.cfg.',
  },
} as const satisfies ProblemPages;
