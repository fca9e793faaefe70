// A stand-in for a release of Bitnami's chart named "my". It has the same names, labels, PVCs, directories and users, and
// runs plain ZooKeeper without this toolkit.
import type { Login } from '../../src/base/parsers.ts';
import type { Manifest } from '../support/kubernetes/manifests.ts';
import { image } from './namespace.ts';

const labels = {
  'app.kubernetes.io/name': 'zookeeper',
  'app.kubernetes.io/instance': 'my',
  'app.kubernetes.io/component': 'zookeeper',
};

/** Mimics Bitnami's scripts: writes myid and zoo.cfg, and keeps snapshots and transaction logs in one directory. */
export const startServer = `
data=/bitnami/zookeeper/data conf=/tmp/conf
mkdir -p $data $conf
pod=$(hostname -s)
[ -f $data/myid ] || echo $((\${pod##*-} + 1)) > $data/myid
{
  printf 'tickTime=2000\\ninitLimit=10\\nsyncLimit=5\\ndataDir=%s\\nclientPort=2181\\n' $data
  printf '4lw.commands.whitelist=srvr, mntr, ruok\\nadmin.enableServer=false\\n'
  ((REPLICAS == 1)) || for id in $(seq $REPLICAS); do echo "server.$id=my-zookeeper-$((id - 1)).my-zookeeper-headless.$(hostname -d | cut -d. -f2-):2888:3888;2181"; done
} > $conf/zoo.cfg
if [ $ZOO_ENABLE_AUTH = yes ]; then
  printf 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\\nfips-mode=false\\n' >> $conf/zoo.cfg
  {
    echo 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required'
    paste -d= <(tr , '\\n' <<< $ZOO_SERVER_USERS) <(tr , '\\n' <<< $ZOO_SERVER_PASSWORDS) | sed 's/^/user_/; s/=/="/; s/$/"/'
    echo '; };'
  } > $conf/jaas.conf
  export SERVER_JVMFLAGS=-Djava.security.auth.login.config=$conf/jaas.conf
fi
cp /opt/zookeeper/conf/logback.xml $conf
export ZOO_LOG_DIR=/tmp ZK_SERVER_HEAP=$ZOO_HEAP_SIZE
exec /opt/zookeeper/bin/zkServer.sh --config $conf start-foreground
`;

const service = (name: string, ports: readonly (readonly [string, number])[], spec: object) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, labels },
  spec: { selector: labels, ports: ports.map(([port, number]) => ({ name: port, port: number })), ...spec },
});

export const authSecretName = 'my-zookeeper-client-auth';

export interface StandInOptions {
  readonly resources?: object;
  readonly heapMebibytes?: number;
  /** Enables client authentication. The passwords are only in the release's Secret, as generated passwords are. */
  readonly logins?: readonly Login[];
}

const authSecret = (logins: readonly Login[]) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: authSecretName, labels },
  data: {
    'client-password': btoa(logins[0]?.password ?? ''),
    'server-password': btoa(logins.map(({ password }) => password).join()),
  },
});

function authVariables(logins: readonly Login[] | undefined): readonly object[] {
  if (!logins) return [{ name: 'ZOO_ENABLE_AUTH', value: 'no' }];
  return [
    { name: 'ZOO_ENABLE_AUTH', value: 'yes' },
    { name: 'ZOO_SERVER_USERS', value: logins.map(({ name }) => name).join() },
    {
      name: 'ZOO_SERVER_PASSWORDS',
      valueFrom: { secretKeyRef: { name: authSecretName, key: 'server-password' } },
    },
  ];
}

export const bitnamiStandIn = (
  replicas: number,
  {
    resources = { limits: { memory: '512Mi' }, requests: { cpu: '100m' } },
    heapMebibytes = 256,
    logins,
  }: StandInOptions = {},
): readonly Manifest[] => [
  ...(logins ? [authSecret(logins)] : []),
  { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'my-zookeeper', labels } },
  service(
    'my-zookeeper-headless',
    [
      ['tcp-client', 2181],
      ['tcp-follower', 2888],
      ['tcp-election', 3888],
    ],
    { clusterIP: 'None', publishNotReadyAddresses: true },
  ),
  service('my-zookeeper', [['tcp-client', 2181]], {}),
  {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'my-zookeeper', labels },
    spec: {
      replicas,
      podManagementPolicy: 'Parallel',
      serviceName: 'my-zookeeper-headless',
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          serviceAccountName: 'my-zookeeper',
          securityContext: { runAsUser: 1001, runAsGroup: 1001, fsGroup: 1001, runAsNonRoot: true },
          containers: [
            {
              name: 'zookeeper',
              image,
              imagePullPolicy: 'IfNotPresent',
              command: ['bash', '-ec', startServer],
              env: [
                { name: 'REPLICAS', value: String(replicas) },
                { name: 'ZOO_HEAP_SIZE', value: String(heapMebibytes) },
                ...authVariables(logins),
              ],
              ports: [
                { name: 'client', containerPort: 2181 },
                { name: 'follower', containerPort: 2888 },
                { name: 'election', containerPort: 3888 },
              ],
              resources,
              readinessProbe: {
                exec: {
                  command: [
                    'bash',
                    '-c',
                    'exec 3<>/dev/tcp/127.0.0.1/2181; printf ruok >&3; read -r -t 2 -N 4 <&3',
                  ],
                },
                periodSeconds: 5,
                timeoutSeconds: 5,
              },
              volumeMounts: [{ name: 'data', mountPath: '/bitnami/zookeeper' }],
            },
          ],
        },
      },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } },
        },
      ],
    },
  },
];
