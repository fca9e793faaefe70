// The problems of an ensemble whose members ZooKeeper changes itself.
import type { ProblemPages } from './page.ts';

export const membership = {
  'waiting-for-members': {
    severity: 'note',
    title: 'Nothing tells the server yet with which members to start',
    meaning:
      'Without data, or without its list of the members, it takes that list from an ensemble that serves. None does, and a first start is not possible either: this server is none of those that ZK_REPLICAS or ZK_SERVERS name, its volume has data, or the wanted members are not known. It waits without end and repeats the note every ten seconds.',
    without: 'the list of its environment can make a second, empty ensemble after the first has grown.',
    fix: 'Start the servers that have the data. When the note says why the wanted members are not known, mend that: on Kubernetes the pods need a Role that may get their StatefulSet, which the chart makes.',
  },
  'removed-member-wanted': {
    severity: 'error',
    title: 'zk-member settle --remove names a server that the StatefulSet still has',
    meaning: 'Its next start, or that of any other member, would add it again.',
    fix: 'Lower the replicas of the StatefulSet: the pods that go then leave by themselves. A server whose volume is lost needs no removal: started with an empty volume, it copies the data from the others.',
  },
  'change-not-forgotten': {
    severity: 'error',
    title: 'A change of the members that may be committed is not given up',
    meaning:
      'zk-member forget is for one case: the server was the one member, does not serve, and the servers that were to join are lost. Otherwise another member may serve with the change, and this one would form a second ensemble.',
    fix: 'With more than one member, start another one again: the change is settled as soon as a majority of the old and of the new members is there. zk-member status shows both.',
  },
  'members-not-changeable': {
    severity: 'error',
    title: 'The server does not let zk-member change its members',
    meaning:
      'It refuses the password that zk-entrypoint makes at each start for zk-member beside the server, or there is none: it was started in another way, or has another conf folder.',
    fix: 'Run zk-member in the container of the server. Give the conf folder as ZK_CONF_DIR, not as a flag. Start the server by zk-entrypoint with ZK_MEMBERSHIP=dynamic.',
  },
  'members-are-static': {
    severity: 'error',
    title: 'zk-member cannot change the members of a static list',
    meaning:
      'With ZK_MEMBERSHIP=static, and with auto on the volumes of such an ensemble, they are those of ZK_REPLICAS or ZK_SERVERS.',
    fix: 'docs/scaling.md has the steps for a static list, and the way to dynamic membership.',
  },
  'volume-not-chosen': {
    severity: 'error',
    title: 'An ensemble does not continue from this volume',
    meaning:
      'zk-member recover is for an ensemble that has lost a majority of its volumes for good. The volume beside which it runs has no data, a member serves, or another member has newer data.',
    fix: 'Run it in the server with the newest data; the table shows the last write of each. While a member serves, nothing is to be recovered: servers without data copy it. Only if what another volume has may be lost, add --discard-newer.',
  },
  'kept-members-differ': {
    severity: 'error',
    title: 'ZK_MEMBERSHIP is static again, with other members than the dynamic ensemble had',
    without: 'servers with the new list and servers with the old one form two ensembles, or none.',
    fix: 'zk-member status shows the members. Set ZK_REPLICAS or ZK_SERVERS to them; or set ZK_MEMBERSHIP=dynamic, change the number of servers, and then return to static.',
  },
  'member-address-differs': {
    severity: 'warning',
    title: 'This server has another address by the settings than among the members',
    meaning:
      'With dynamic membership host and ports were fixed when the member was added, and count. A setting such as ZK_SERVER_PORT, ZK_CLIENT_PORT or the domain of the pods gives others now.',
    fix: 'Change the setting back. To change the address, let one server after the other leave and start again: zk-member leave, then restart it. Where the names of all servers have changed, none finds another: restore the old names, or continue from one volume (docs/operations.md).',
  },
  'client-address-not-publishable': {
    severity: 'error',
    title: 'The client address to publish is a loopback address',
    meaning:
      'Server lines publish the plaintext client port, which listens on loopback only when client TLS is required.',
    fix: 'Unset ZK_PUBLISH_CLIENT_ADDRESSES.',
  },
  'loopback-address-published': {
    severity: 'warning',
    title: 'The ensemble publishes loopback client addresses',
    meaning:
      'Curator replaces its connect string with the addresses in /zookeeper/config, and then fails with ConnectionLoss after a server restarts.',
    fix: 'Upgrade every member, run zk-member convert --client-addresses=remove on one of them, and restart the Curator clients.',
  },
  'members-not-convertible': {
    severity: 'error',
    title: 'A member is not ready for zk-member convert',
    meaning:
      'Every member is queried first, because an earlier toolkit release opens no client port if its server line has no client address.',
    fix: 'Start or upgrade the member, then run the command again.',
  },
  'dynamic-needs-entrypoint': {
    severity: 'error',
    title: 'Dynamic membership needs zk-entrypoint',
    meaning:
      'The members are learnt from the other servers, zoo.cfg lies on the volume, and zk-member runs beside the server. zk-gen-config followed by zkServer.sh has none of that.',
    fix: 'Start the server with zk-entrypoint, or stay with ZK_MEMBERSHIP=static.',
  },
  'dynamic-needs-newer-zookeeper': {
    severity: 'error',
    title: 'Dynamic membership needs ZooKeeper 3.6 or newer',
    meaning: 'A server of 3.5 votes with an empty volume, so that servers without data can form an ensemble.',
    fix: 'Use ZooKeeper 3.6 or newer, or unset ZK_MEMBERSHIP.',
  },
  'dynamic-with-own-zoo-cfg': {
    severity: 'error',
    title: 'Dynamic membership does not go with a zoo.cfg of your own',
    meaning: 'ZooKeeper rewrites zoo.cfg at each change of the members, and keeps it on the volume.',
    fix: 'Give the settings of the file as variables, the other keys in ZK_EXTRA_CONFIG, and remove the file. Or stay with ZK_MEMBERSHIP=static.',
  },
  'dynamic-with-groups': {
    severity: 'error',
    title: 'Dynamic membership does not go with groups or weights',
    meaning: 'Nothing gives a new server its group and weight.',
    without: 'ZooKeeper refuses to add members (BadArguments).',
    fix: 'Unset ZK_GROUPS and ZK_WEIGHTS, or stay with ZK_MEMBERSHIP=static.',
  },
  'dynamic-with-skip-acl': {
    severity: 'error',
    title: 'Dynamic membership does not go with skipACL=yes',
    without: 'every client that reaches the port can remove members, or add other servers.',
    fix: 'Remove skipACL=yes, or stay with ZK_MEMBERSHIP=static.',
  },
  'dynamic-with-required-login': {
    severity: 'error',
    title: 'Dynamic membership goes with ZK_REQUIRE_AUTH only when digest is among its schemes',
    meaning:
      'The server closes sessions without such a login, those of zk-member too, which has a password of the scheme digest.',
    without: 'no member is ever added or removed.',
    fix: 'Set ZK_REQUIRE_AUTH to an empty text, and protect the data by access control lists or the port by ZK_TLS_DIR, which demands certificates. Or add digest, from ZooKeeper 3.7 on: it refuses clients without any login, but ZooKeeper takes every name and password for a digest user. Or stay with ZK_MEMBERSHIP=static.',
  },
  'dynamic-with-super-user': {
    severity: 'error',
    title: 'Dynamic membership does not go with a digest of the super user of your own',
    meaning:
      'ZooKeeper has one super user with a password, and here each start makes it anew, for zk-member alone. A digest of your own takes its place, and DigestAuthenticationProvider.enabled=false turns it off.',
    without: 'zk-member is refused (NoAuth), and no member is ever added or removed.',
    fix: 'Remove the key or flag. ZK_SUPER_USER names a super user with a certificate or a login of SASL, which works beside it. Or stay with ZK_MEMBERSHIP=static.',
  },
  'dynamic-client-address': {
    severity: 'error',
    title: 'Dynamic membership does not go with ZK_CLIENT_PORT_ADDRESS',
    meaning: 'One server adds others, and its address is wrong for them.',
    without: 'an added server cannot open its client port.',
    fix: 'Unset ZK_CLIENT_PORT_ADDRESS, so that the port is open on all addresses, and restrict it by a network policy. Or stay with ZK_MEMBERSHIP=static.',
  },
  'dynamic-managed-key': {
    severity: 'error',
    title: 'An extra line has dynamicConfigFile, reconfigEnabled or standaloneEnabled',
    meaning: 'With dynamic membership they follow from ZK_MEMBERSHIP.',
    fix: 'Remove the line.',
  },
  'auto-stays-static': {
    severity: 'note',
    title: 'ZK_MEMBERSHIP=auto keeps the member list of the settings',
    meaning:
      'A setting, a zoo.cfg of your own or the release of ZooKeeper does not go with dynamic membership.',
    fix: 'Mend what the message names before the first start; or set ZK_MEMBERSHIP=static, which says the same without the note.',
  },
  'dynamic-with-escapes': {
    severity: 'error',
    title: 'A value needs backslashes, which ZooKeeper drops when it rewrites zoo.cfg',
    meaning: 'It does so at each change of the members with dynamic membership.',
    fix: 'Use a value of plain ASCII without backslashes, or stay with ZK_MEMBERSHIP=static.',
  },
} as const satisfies ProblemPages;
