// The problems of an ensemble whose members ZooKeeper changes itself.
import type { ProblemPages } from './page.ts';

export const membership = {
  'waiting-for-members': {
    severity: 'note',
    title: 'The server is waiting to learn the member list',
    meaning:
      'No peer is serving, and this server cannot bootstrap: it is not an initial member, it has data but no stored list, or the desired members are unknown. There is no timeout.',
    without: 'the initial member list could form a second, empty ensemble after a scale-up.',
    fix: 'Start the servers that have data. If the desired members are unknown, check API server access and RBAC: the pods need get permission on their StatefulSet.',
  },
  'removed-member-wanted': {
    severity: 'error',
    title: 'zk-member settle --remove specifies a server that is still in the StatefulSet',
    meaning: 'The server would be added again when any member restarts.',
    fix: 'Scale the StatefulSet down; the removed pods leave automatically. If a server lost its volume, start it with an empty one instead of removing it.',
  },
  'change-not-forgotten': {
    severity: 'error',
    title: 'A pending membership change cannot be discarded safely',
    meaning:
      'zk-member forget applies only if this server was the sole member, is not serving, and the joining servers are lost. Otherwise the change may be committed, and discarding it could cause a split brain.',
    fix: 'Start the other members. The change completes when majorities of both the old and new lists are running. zk-member status shows both lists.',
  },
  'members-not-changeable': {
    severity: 'error',
    title: 'zk-member cannot authenticate to the local server',
    meaning:
      'The password that zk-entrypoint generates is missing or was rejected. The server was started another way or uses a different configuration directory.',
    fix: 'Start the server with zk-entrypoint and ZK_MEMBERSHIP=dynamic, and run zk-member in its container. Set a custom configuration directory with ZK_CONF_DIR instead of a flag.',
  },
  'members-are-static': {
    severity: 'error',
    title: 'This zk-member command requires dynamic membership',
    meaning: 'ZK_MEMBERSHIP is static, or it is auto and the volumes belong to a static ensemble.',
    fix: 'Roll out ZK_MEMBERSHIP=dynamic first. Or change ZK_REPLICAS or ZK_SERVERS by one voter per rolling restart. See docs/scaling.md.',
  },
  'volume-not-chosen': {
    severity: 'error',
    title: 'zk-member recover cannot use this volume',
    meaning: 'The volume is empty, the ensemble is still serving, or another member may have newer data.',
    fix: 'Run the command on the server with the newest data, as shown in its table. If the ensemble is serving, no recovery is needed. Add --discard-newer only if you accept losing any newer writes on other volumes.',
  },
  'kept-members-differ': {
    severity: 'error',
    title: 'The static member list differs from the stored dynamic membership',
    without: 'the servers can lose their quorum or form two ensembles.',
    fix: 'Set ZK_REPLICAS or ZK_SERVERS to match zk-member status. Or return to ZK_MEMBERSHIP=dynamic, scale, and then switch to static.',
  },
  'member-address-differs': {
    severity: 'warning',
    title: "This server's configured address differs from the stored membership",
    meaning: 'The domain or a port setting changed. The stored address takes precedence.',
    fix: 'Revert the setting. To apply it instead, run zk-member leave and restart, one server at a time. If all hostnames changed, restore the old names or follow the rename procedure in docs/operations.md.',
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
      'Curator replaces its connection string with the addresses in /zookeeper/config, and then fails with ConnectionLoss after a server restarts.',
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
      'Only zk-entrypoint discovers the members, maintains zoo.cfg on the volume and runs zk-member join.',
    fix: 'Start the server with zk-entrypoint, or use ZK_MEMBERSHIP=static.',
  },
  'dynamic-needs-newer-zookeeper': {
    severity: 'error',
    title: 'Dynamic membership needs ZooKeeper 3.6 or newer',
    meaning: 'Earlier versions let empty servers vote and form their own quorum.',
    fix: 'Use ZooKeeper 3.6 or newer, or unset ZK_MEMBERSHIP.',
  },
  'dynamic-with-own-zoo-cfg': {
    severity: 'error',
    title: 'Dynamic membership is incompatible with a user-supplied zoo.cfg',
    meaning: 'ZooKeeper rewrites zoo.cfg on every membership change.',
    fix: 'Move the entries to environment variables or ZK_EXTRA_CONFIG and remove the file, or use ZK_MEMBERSHIP=static.',
  },
  'dynamic-with-groups': {
    severity: 'error',
    title: 'Dynamic membership is incompatible with groups and weights',
    meaning: 'A new server would have no group or weight.',
    without: 'ZooKeeper refuses to add members (BadArguments).',
    fix: 'Unset ZK_GROUPS and ZK_WEIGHTS, or use ZK_MEMBERSHIP=static.',
  },
  'dynamic-with-skip-acl': {
    severity: 'error',
    title: 'Dynamic membership is incompatible with skipACL=yes',
    without: 'any client can add or remove members.',
    fix: 'Remove skipACL=yes, or use ZK_MEMBERSHIP=static.',
  },
  'dynamic-with-required-login': {
    severity: 'error',
    title: 'With dynamic membership, ZK_REQUIRE_AUTH must include digest',
    meaning: 'zk-member authenticates with the digest scheme, so the server would close its sessions.',
    without: 'membership changes always fail.',
    fix: 'Use ZK_MEMBERSHIP=static. Or set ZK_REQUIRE_AUTH to an empty string and restrict access with ACLs or mTLS (ZK_TLS_DIR). Adding digest (ZooKeeper 3.7 and later) also works, but ZooKeeper admits any digest username and password.',
  },
  'dynamic-with-super-user': {
    severity: 'error',
    title: 'Dynamic membership is incompatible with a custom superDigest',
    meaning:
      'ZooKeeper supports one digest superuser, which zk-member uses. A custom superDigest replaces it, and DigestAuthenticationProvider.enabled=false disables it.',
    without: 'membership changes fail with NoAuth.',
    fix: 'Remove the key or flag, and set ZK_SUPER_USER for an x509 or SASL superuser. Or use ZK_MEMBERSHIP=static.',
  },
  'dynamic-client-address': {
    severity: 'error',
    title: 'Dynamic membership is incompatible with ZK_CLIENT_PORT_ADDRESS',
    meaning: 'A server would write its own bind address into the server.N entries of new members.',
    without: 'an added server cannot open its client port.',
    fix: 'Unset ZK_CLIENT_PORT_ADDRESS and restrict access with a NetworkPolicy, or use ZK_MEMBERSHIP=static.',
  },
  'dynamic-managed-key': {
    severity: 'error',
    title: 'An extra zoo.cfg entry sets dynamicConfigFile, reconfigEnabled or standaloneEnabled',
    meaning: 'Dynamic membership manages these keys.',
    fix: 'Remove the line.',
  },
  'auto-stays-static': {
    severity: 'note',
    title: 'ZK_MEMBERSHIP=auto selected static membership',
    meaning:
      'A setting, a user-supplied zoo.cfg or the ZooKeeper version is incompatible with dynamic membership.',
    fix: 'Resolve the conflict before the bootstrap, or set ZK_MEMBERSHIP=static to suppress this note.',
  },
  'dynamic-with-escapes': {
    severity: 'error',
    title: 'A value needs backslashes, which ZooKeeper drops when it rewrites zoo.cfg',
    meaning: 'With dynamic membership, the file is rewritten on every membership change.',
    fix: 'Use an ASCII value without backslashes, or use ZK_MEMBERSHIP=static.',
  },
} as const satisfies ProblemPages;
