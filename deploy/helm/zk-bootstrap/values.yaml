# yaml-language-server: $schema=files/values.schema.json
# Default values. Names shared with the incubator ZooKeeper chart keep their meaning.
# If migrateFrom changes a default, the value is null here, or "default" where null means none. README.md lists them all.

# Take over a release of another chart: use its PVCs, selector, defaults and value names. Keep it set afterwards. One of
# bitnami, incubator. See docs/compatibility.md for the defaults that it changes.
migrateFrom: ""

# Number of servers, including observers. Use an odd number of voters. Defaults to 3.
servers: null
# Number of non-voting servers, taken from the highest ordinals.
observers: 0
# static uses a fixed member list. dynamic scales without restarts (ZooKeeper 3.6 or later). auto uses the mode stored
# on the volumes, and dynamic for new volumes. Empty keeps the release's mode; a new release is auto, or static if
# auth.require, groups or weights need it.
membership: ""
# Initial size of a dynamic ensemble. If null, Helm reads it from the cluster. Pin it with helm template or Argo CD,
# or every change of servers restarts all pods.
bootstrapServers: null
autoscaling:
  # Create a HorizontalPodAutoscaler; servers is then the initial size. Not recommended; see docs/scaling.md.
  enabled: false
  # Minimum size. Below 3, one failure causes an outage.
  minReplicas: 3
  # Maximum size.
  maxReplicas: 5
  # HorizontalPodAutoscaler metrics.
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } }

image:
  # Image name, including the registry. No image is published: build and push your own.
  repository: zk-bootstrap
  # Defaults to the chart's appVersion.
  tag: ""
  # Image digest (sha256:...); takes precedence over the tag.
  digest: ""
  # Image pull policy. One of Always, IfNotPresent, Never.
  pullPolicy: IfNotPresent
# Overrides image.pullPolicy. One of Always, IfNotPresent, Never.
imagePullPolicy: null
# Image pull Secrets.
imagePullSecrets: []

# JVM heap, such as 512m, 2G or 50%. Defaults to 60% of the memory limit.
heap: ""
# Container requests and limits. Avoid a CPU limit: a throttled server misses heartbeats. Defaults to half a core and
# 2Gi of memory, as both the request and the limit.
resources:
  requests:
    cpu: default
    memory: default
  limits:
    memory: default

# Size of each server's PVC. Defaults to 10Gi. To change it later, see docs/kubernetes.md.
storage: null
# StorageClass of the PVCs. Empty uses the cluster default; "-" disables dynamic provisioning.
storageClass: ""
# PVC access mode. ReadWriteOncePod prevents a second mount after a forced pod deletion.
storageAccessMode: ReadWriteOnce
# Subdirectory of the volume to mount. Use data for volumes from the incubator chart 0.6 or later.
storageSubPath: null
# PVC labels; immutable after installation.
storageLabels: {}
# PVC annotations; immutable after installation.
storageAnnotations: {}
persistence:
  # If false, a server loses its data when its pod is deleted.
  enabled: true
  # Allow disabling persistence with more than one server.
  acceptDataLoss: false
  # Record in a ConfigMap that the release has served, so that it waits for a restore if every volume is lost. always
  # also covers the static releases that true leaves out; see docs/startup.md#the-served-record.
  servedRecord: true
  # Use the global storage class if storageClass is empty. Disable it if Helm renders without cluster access and the
  # existing StatefulSet has no class.
  useGlobalStorageClass: true
  # Install even though an earlier release's PVCs would stay unused.
  ignoreExistingClaims: false
  # PVC name prefix. Defaults to datadir.
  claimName: null
  # Volume mount path; must contain the data directory. Defaults to /var/lib/zookeeper.
  mountPath: null
  logs:
    # Store transaction logs on a separate volume.
    enabled: false
    # Log PVC name prefix. Defaults to datalogdir.
    claimName: null
    # Log volume mount path; must contain settings.ZK_DATA_LOG_DIR.
    mountPath: /var/lib/zookeeper/log
    # Size of each log PVC. Defaults to 10Gi.
    storage: null
    # Defaults to storageClass.
    storageClass: ""

# Plaintext client port.
clientPort: 2181
# Port on which followers reach the leader.
serverPort: 2888
# Port for leader election.
leaderElectionPort: 3888

# ZooKeeper's unit of time, in milliseconds.
tickTimeMs: 2000
# Ticks that a follower may take to join. If null, 10, or more for a large snapshot.
initTicks: null
# Ticks that a follower may lag behind. Defaults to 5.
syncTicks: null
# Connection limit per client address and server; 0 is unlimited.
maxClientConnections: 60
# Number of snapshots to retain. Defaults to 3.
snapRetain: null
# Purge interval in hours. 0 disables purging, and the volume fills up.
purgeHours: 1
# Server log level; OFF needs quotes in YAML. One of OFF, FATAL, ERROR, WARN, INFO, DEBUG, TRACE, ALL.
logLevel: INFO

# Any other variable from docs/settings.md, such as ZK_MAX_CNXNS: 1000. Kubernetes expands $(NAME) in a value, and
# turns $$ into $.
settings: {}
# Treat configuration warnings, such as a misspelled variable, as errors. A rolling update then stops at its first
# pod.
strict: false

# Time allowed for loading the snapshot and logs before the container is restarted.
startupSeconds: 300
# Delay of the startup probe.
probeInitialDelaySeconds: 0
# Probe timeout; must exceed zk-ok's own 4-second timeout.
probeTimeoutSeconds: 5

# Place servers on different nodes: required (hard) or preferred (soft). One of hard, soft, none. Defaults to hard.
antiAffinity: null
# Spread servers across zones: required (hard) or preferred (soft). hard needs three zones and WaitForFirstConsumer
# volume binding. One of hard, soft, none. Defaults to soft.
zoneSpread: null
# Additional spread constraints; labelSelector defaults to the server pods.
topologySpreadConstraints: []
# Pod node selector.
nodeSelector: {}
# Pod tolerations.
tolerations: []
# Pod affinity, in addition to antiAffinity.
affinity: {}
# Pod priority class.
priorityClassName: ""

updateStrategy:
  # StatefulSet update strategy. One of RollingUpdate, OnDelete.
  type: RollingUpdate
# Time that a rolling update waits after each pod becomes ready. Defaults to 0, or to 35 with migrateFrom, because the
# previous image caches a replaced pod's address for 30 seconds.
minReadySeconds: null
rolloutCheck:
  # Reject an upgrade or rollback that would take down a serving quorum. The hook needs access to the API server, and with
  # rbac.create: false, an existing ServiceAccount.
  enabled: true
  serviceAccount:
    # Existing ServiceAccount for the hook. Empty creates a temporary one.
    name: ""
# Pod grace period. Defaults to 30 with static membership; otherwise the default and minimum are 60.
terminationGracePeriodSeconds: null
# PodDisruptionBudget minAvailable. If null, a drain evicts one pod at a time.
minAvailable: null
podDisruptionBudget:
  # Create a PodDisruptionBudget.
  enabled: true
  # Servers that a drain may evict together. Defaults to 1, and must leave a quorum.
  maxUnavailable: null
  # When a drain may evict an unready server. Defaults to AlwaysAllow for a single server, otherwise to IfHealthyBudget.
  unhealthyPodEvictionPolicy: null

security:
  # If false, start as root, chown the volume and drop privileges. For volumes that ignore fsGroup, such as hostPath.
  # On NFS, this needs no_root_squash.
  enabled: true
  # Server UID; null lets the cluster assign one. Defaults to 1000.
  runAsUser: default
  # Volume GID; null lets the cluster assign one. Defaults to 1000.
  fsGroup: default

rbac:
  # Create Roles and RoleBindings. If false, name accounts that have the permissions; see
  # docs/platforms.md#restricted-namespaces.
  create: true

serviceAccount:
  # Create a ServiceAccount. Without a name, dynamic membership and the served record imply it. Defaults to false.
  create: null
  # Defaults to the StatefulSet name if the account is created, otherwise to default.
  name: ""
  # Annotations for the created ServiceAccount.
  annotations: {}
  # Mount the token, for sidecars that use the Kubernetes API.
  automountToken: false

networkPolicy:
  # Create an ingress NetworkPolicy.
  enabled: true
  # Admit every source on the client and metrics ports, regardless of clients and metrics. Off by default, except with
  # migrateFrom.
  allowExternal: null
  # NetworkPolicy peers allowed on the client port. Empty allows only the servers. Defaults to this namespace, and
  # namespaces labeled zookeeper-clients: allowed.
  clients: default
  # NetworkPolicy peers allowed on the metrics port. Empty allows none. Defaults to every namespace.
  metrics: default
  # NetworkPolicy peers with servers of the same ensemble, such as the other side of a move.
  members: []
  # Additional ingress rules.
  extraIngress: []

service:
  # Client Service type. Clients are unauthenticated by default, so restrict access before exposing it. One of
  # ClusterIP, NodePort, LoadBalancer.
  type: ClusterIP
  # Plaintext port of the client Service. Defaults to clientPort.
  port: null
  # Node port for the plaintext port. If null, the cluster chooses one.
  nodePort: null
  # Client Service annotations.
  annotations: {}
  # CIDRs allowed by the load balancer and the NetworkPolicy.
  loadBalancerSourceRanges: []
  # IP family policy for all Services. Empty uses the cluster default. One of SingleStack, PreferDualStack,
  # RequireDualStack.
  ipFamilyPolicy: ""
  # IP families for all but the metrics Service, in order of preference.
  ipFamilies: []
  # Local preserves client addresses, which source ranges and the NetworkPolicy need. One of Cluster, Local.
  externalTrafficPolicy: ""

podServices:
  # Create a client Service for each pod, named POD-client. See docs/clients.md#connect-strings.
  enabled: false
  # Type of these Services. One of ClusterIP, NodePort, LoadBalancer.
  type: LoadBalancer
  # Annotations of these Services. $(POD) in a value is replaced with the pod's name.
  annotations: {}
  # Node port of each pod, by ordinal, for the TLS port if there is one. The cluster chooses the others.
  nodePorts: []
  # CIDRs allowed by the load balancers and the NetworkPolicy.
  sourceRanges: []

tls:
  certManager:
    # Request certificates from cert-manager, which enables that kind of TLS. A secretName or volume still decides what
    # is mounted. One of client, quorum, both.
    issue: ""
    client:
      # Your own issuer, instead of a CA that the chart creates. Changing it replaces the CA; see
      # docs/tls.md#rotate-a-ca-with-cert-manager.
      issuerRef: {}
      # Another number replaces the CA and cuts off its clients, unless you follow
      # docs/tls.md#rotate-a-ca-with-cert-manager.
      caGeneration: 1
      # DNS names in addition to those of the pods and Services.
      dnsNames: []
      # IP addresses in addition to 127.0.0.1.
      ipAddresses: []
    quorum:
      # Another number replaces the CA and cuts off peers, unless you follow docs/tls.md#rotate-a-ca-with-cert-manager.
      caGeneration: 1
      # DNS names in addition to those of the pods.
      dnsNames: []
  client:
    # Secret with tls.crt, tls.key and ca.crt. Enables client TLS and binds clientPort to loopback.
    secretName: ""
    # Volume source with the same files, such as csi, instead of secretName. See docs/tls.md.
    volume: {}
    # allow keeps clientPort open while clients migrate to TLS. One of require, allow.
    mode: require
    # Whether client certificates (mTLS) are required, optional or not requested. One of need, want, none.
    auth: need
    # TLS client port.
    port: 2281
  quorum:
    # Secret for TLS between servers. Use a dedicated CA: any certificate it signs can join the ensemble.
    secretName: ""
    # Volume source with the same files, instead of secretName.
    volume: {}
    # To enable TLS on a running ensemble, roll out accept, then prefer, then require.
    mode: require
  passphrase:
    # Secret with the passphrase for encrypted private keys.
    secretName: ""
    # Secret key that holds the passphrase.
    key: passphrase

auth:
  quorum:
    # Secret with the SASL password for authentication between servers. Use it with tls.quorum.
    secretName: ""
    # Secret key that holds the password.
    key: password
    # To enable authentication on a running ensemble, roll out accept, then send, then require.
    mode: require
    # SASL user name; change it only to rotate the password.
    user: zkquorum
    # Secret key with additional NAME:PASSWORD lines to accept during a rotation.
    otherUsersKey: ""
  users:
    # Secret with client credentials. A change needs a rolling restart.
    secretName: ""
    # Secret key with NAME:PASSWORD lines.
    key: users
  # Clients must authenticate with one of these schemes: sasl, x509, digest. Empty allows anonymous clients.
  require: []
  # Identity that bypasses ACLs, such as x509:CN=admin or sasl:admin.
  superUser: ""

# Configure the pods and Services for an Istio sidecar.
istio: false

metrics:
  # Enable ZooKeeper's Prometheus metrics (3.6 or later).
  enabled: false
  # Metrics port. Defaults to 7000.
  port: null
  service:
    # Create a Service with prometheus.io annotations. A ServiceMonitor does not need it. Defaults to false.
    enabled: null
    # Service port. Defaults to metrics.port.
    port: null
    # Additional Service annotations.
    annotations: {}
  serviceMonitor:
    # Create a ServiceMonitor for the Prometheus operator.
    enabled: false
    # Scrape interval.
    interval: 30s
    # Scrape timeout. Empty uses the Prometheus default.
    scrapeTimeout: ""
    # Defaults to the release namespace.
    namespace: ""
    # Labels that your Prometheus selects.
    labels: {}
    # Prefer metric labels over target labels.
    honorLabels: false
    # Target relabelings.
    relabelings: []
    # Metric relabelings.
    metricRelabelings: []
  prometheusRule:
    # Create a PrometheusRule. The disk alerts cover this release; the others cover every scraped ensemble.
    enabled: false
    # Defaults to the release namespace.
    namespace: ""
    # Labels that your Prometheus selects.
    labels: {}
    # URL of your copy of docs/troubleshooting.md.
    runbookUrl: docs/troubleshooting.md
  dashboard:
    # Create a dashboard ConfigMap for the Grafana sidecar.
    enabled: false
    # Defaults to the release namespace.
    namespace: ""
    # Labels that the sidecar selects.
    labels:
      grafana_dashboard: "1"
    # ConfigMap annotations, such as the Grafana folder.
    annotations: {}

backup:
  # Create a CronJob that writes verified backups. Implied by destination.
  enabled: false
  # Object storage for the backups, as s3://BUCKET/PREFIX.
  destination: ""
  # Secret with the variables for the destination, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_ENDPOINT_URL.
  secretName: ""
  serviceAccount:
    # Existing ServiceAccount for the job. Empty creates one.
    name: ""
    # Annotations for the created ServiceAccount, such as an IAM role.
    annotations: {}
  # Cron schedule, in the cluster's time zone.
  schedule: 17 2 * * *
  # Number of backups to keep; all deletes none, for a bucket that forbids deletes.
  retain: 7
  # Include every retained snapshot and log, which extends the restorable range.
  all: false
  # Time limit for a run, including its retries.
  deadlineSeconds: 3600
  # Existing PVC that stores the backups, instead of a destination. It is deleted with the namespace.
  claimName: ""
  # Ordinal of the pod to try first.
  ordinal: 0
  # Alert after this many hours without a backup. Needs metrics.prometheusRule.enabled and kube-state-metrics.
  alertAfterHours: 26

join:
  # Server lines of a running ensemble to attach to instead of bootstrapping. See docs/moving.md.
  servers: []

restore:
  # Backup to restore if every volume is empty: the backup destination, an ensemble's prefix, an S3 object or a
  # mounted file. A destination can stay set, except for Solr and Kafka, which must be stopped during a restore.
  from: ""
  # Restore only up to this time, such as 2026-03-01T14:30:00Z.
  toTime: ""
  # Secret with the servers' AWS_* variables for restore.from; defaults to backup.secretName.
  secretName: ""

# The pods of the rollout check, the backup and helm test.
jobs:
  # Merged into the defaults, which are small and cover every resource that the servers request or limit.
  resources: {}
  # Additional pod labels.
  podLabels: {}
  # Pod annotations.
  podAnnotations: {}
  # Pod node selector. Defaults to nodeSelector.
  nodeSelector: null
  # Pod tolerations. Defaults to tolerations.
  tolerations: null
  # Pod affinity.
  affinity: {}
  # Pod priority class.
  priorityClassName: ""
  # Like podSpecPatch. The containers are named check, backup and test.
  podSpecPatch: {}

# Pod annotations.
podAnnotations: {}
# Additional pod labels.
podLabels: {}
# Labels for every object and pod, except PVCs.
commonLabels: {}
# Annotations for every object.
commonAnnotations: {}
# Additional container env entries, such as JAVA_TOOL_OPTIONS.
extraEnv: []
# Container envFrom entries; chart values take precedence.
extraEnvFrom: []
# Additional pod volumes.
extraVolumes: []
# Additional container volume mounts.
extraVolumeMounts: []
# Init containers. They can mount the datadir, conf, logs and tmp volumes.
initContainers: []
# Sidecar containers.
sidecars: []
# Merged into the spec of the server pods. Named items, such as the container zookeeper, are merged by name; null
# removes a field.
podSpecPatch: {}
# Additional Kubernetes objects, as maps or strings. They are rendered as templates.
extraObjects: []

# Recreate deleted pods with their volume and environment but without a server. Running servers are not affected.
diagnosticMode: false

# Replaces zookeeper in the names.
nameOverride: ""
# Replaces RELEASE-zookeeper.
fullnameOverride: ""
# The cluster's DNS domain, for the names in the certificates of tls.certManager.
clusterDomain: cluster.local

global:
  # Replaces the registry in image.repository.
  imageRegistry: ""
  # Added to imagePullSecrets.
  imagePullSecrets: []
  # Used if storageClass is empty. An existing StatefulSet keeps its class.
  storageClass: ""
  # Used if storageClass and global.storageClass are empty.
  defaultStorageClass: ""
  compatibility:
    openshift:
      # Omit the user and group IDs always (force) or on OpenShift (auto). Empty is disabled, or auto with
      # migrateFrom: bitnami.
      adaptSecurityContext: ""
