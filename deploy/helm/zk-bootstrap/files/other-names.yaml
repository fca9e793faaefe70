# Maps values from other ZooKeeper charts to the fix that is shown. With migrateFrom, a fix is shown only for a value
# that files/migrate-from does not translate.

# The ensemble
Servers: use servers instead
replicaCount: use servers instead
replicas: use servers instead
allowEvenReplicas: "remove it: an even number is accepted as a step on the way, with a warning"
minServerId: use settings.ZK_ID_OFFSET instead
serverIdOffset: use settings.ZK_ID_OFFSET instead
heapSize: use heap instead, such as 1024m
Heap: use heap instead
jvmFlags: use settings.ZK_JVM_FLAGS instead
tickTime: use tickTimeMs instead
initLimit: use initTicks instead
syncLimit: use syncTicks instead
maxClientCnxns: use maxClientConnections instead
maxCnxns: use settings.ZK_MAX_CNXNS instead
maxSessionTimeout: use settings.ZK_MAX_SESSION_TIMEOUT instead
fourlwCommandsWhitelist: use settings.ZK_4LW_COMMANDS_WHITELIST instead; ruok, srvr and mntr are allowed without it
listenOnAllIPs: use settings.ZK_QUORUM_LISTEN_ON_ALL_IPS instead
autopurge: use snapRetain and purgeHours instead
preAllocSize: use a line of settings.ZK_EXTRA_CONFIG instead
snapCount: use a line of settings.ZK_EXTRA_CONFIG instead
config: use settings, and settings.ZK_EXTRA_CONFIG for other keys of zoo.cfg
configuration: use settings, and settings.ZK_EXTRA_CONFIG for other keys of zoo.cfg
existingConfigmap: use settings, and settings.ZK_EXTRA_CONFIG for other keys of zoo.cfg
zookeeper: use clientPort, tickTimeMs, initTicks, syncTicks, maxClientConnections, snapRetain, purgeHours, and settings for the rest
zookeeperConfig: use tickTimeMs, initTicks, syncTicks, maxClientConnections, snapRetain, purgeHours, and settings for the rest
zooServers: "remove it: the member list follows servers and observers; if it lists servers outside this release, first follow docs/moving.md"
kubeVersion: "remove it: the chart renders the same objects for every supported version"

# Image and environment
image.registry: write it into image.repository, as in registry.example/zk-bootstrap
image.imagePullPolicy: use image.pullPolicy instead
image.pullSecrets: use imagePullSecrets instead
image.debug: use logLevel instead
env: use settings for the variables of ZooKeeper and extraEnv for others
extraEnvVars: use extraEnv for other programs, and settings for the variables of ZooKeeper
extraEnvVarsCM: use extraEnvFrom instead, after replacing any ZOO_ variables with settings
secrets: use extraEnvFrom and extraVolumes instead
extraEnvVarsSecret: use extraEnvFrom instead, after replacing any ZOO_ variables with settings
command: "remove it: the image has its own"
args: "remove it: the image has its own"
lifecycleHooks: "remove it: a server leaves the ensemble by itself; podSpecPatch can add other hooks"

# Ports and Services
containerPorts: use clientPort, serverPort and leaderElectionPort instead
ports: use clientPort, serverPort and leaderElectionPort instead
service.ports: use service.port, serverPort, leaderElectionPort, tls.client.port and metrics.port instead
tlsContainerPort: use tls.client.port instead
containerPorts.tls: use tls.client.port instead
service.followerPort: use serverPort instead
service.electionPort: use leaderElectionPort instead
service.tlsClientPort: use tls.client.port instead
service.disableBaseClientPort: "remove it: with tls.client.mode: require clients have only the port with TLS"
service.publishNotReadyAddresses: "remove it: the headless Service has it"
service.nodePorts: use service.nodePort for the plaintext port; the cluster chooses the others
service.clusterIP: "remove it: an existing Service keeps its address"
service.extraPorts: add a Service to extraObjects instead
service.sessionAffinity: "remove it: a client session keeps its connection"
service.sessionAffinityConfig: "remove it: a client session keeps its connection"
service.loadBalancerIP: use service.annotations instead, with the one of your cloud
service.headless: use commonAnnotations instead
service.headless.publishNotReadyAddresses: "remove it: the servers must resolve each other before they are ready"
service.headless.servicenameOverride: "the headless Service is always NAME-headless: restore a backup into a new release"
headless: use commonAnnotations instead
networkPolicy.allowSameNamespace: use networkPolicy.clients instead
networkPolicy.client: use networkPolicy.clients instead
networkPolicy.egress: "remove it: the policy limits only who reaches the servers"
networkPolicy.allowExternalEgress: add an egress policy to extraObjects instead; docs/platforms.md lists the destinations
networkPolicy.extraEgress: add an egress policy to extraObjects instead; docs/platforms.md lists the destinations
networkPolicy.ingressNSMatchLabels: use networkPolicy.clients instead
networkPolicy.ingressNSPodMatchLabels: use networkPolicy.clients instead
externalAccess: use service.type and service.loadBalancerSourceRanges, or podServices, instead

# Volumes
Storage: use storage instead
StorageClass: use storageClass instead
dataLogDir: use persistence.logs.enabled and settings.ZK_DATA_LOG_DIR instead
persistence.size: use storage instead
persistence.storageClass: use storageClass without persistence before it
persistence.accessMode: use storageAccessMode instead
persistence.accessModes: use storageAccessMode instead, with a single mode
persistence.existingClaim: "each server uses the PVC CLAIM_NAME-STATEFULSET-ORDINAL: bind the volume to a PVC of that name, or restore a backup"
persistence.annotations: use storageAnnotations instead
persistence.labels: use storageLabels instead
persistence.selector: use storageClass instead
persistence.dataDir: use settings.ZK_DATA_DIR instead
persistence.dataLogDir: use persistence.logs instead
volumePermissions: "set security.enabled: false; the container then starts as root and changes the owner of the volume"

# TLS and authentication
tls.client.enabled: set tls.client.secretName or tls.certManager.issue instead
tls.client.existingSecret: use tls.client.secretName instead; docs/tls.md lists the Secret keys
tls.client.autoGenerated: set tls.certManager.issue to client or both instead, which needs cert-manager and creates a new CA; see docs/tls.md
tls.quorum.enabled: set tls.quorum.secretName or tls.certManager.issue instead
tls.quorum.existingSecret: use tls.quorum.secretName instead; docs/tls.md lists the Secret keys
tls.quorum.autoGenerated: set tls.certManager.issue to quorum or both instead, which needs cert-manager and creates a new CA; see docs/tls.md
tls.client.keystorePath: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.client.truststorePath: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.client.keystoreKey: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.client.truststoreKey: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.client.passwordsSecretName: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.client.existingPasswordsSecret: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.client.keystorePassword: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.client.truststorePassword: use tls.client.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.keystorePath: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.truststorePath: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.keystoreKey: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.truststoreKey: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.passwordsSecretName: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.existingPasswordsSecret: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.keystorePassword: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.quorum.truststorePassword: use tls.quorum.secretName instead, with the certificate as tls.crt, tls.key and ca.crt
tls.resources: "remove it: no init container prepares the certificates"
auth.enabled: use auth.users for the users, and auth.require to refuse others
auth.existingSecret: use auth.users.secretName instead; docs/tls.md lists the Secret keys
auth.clientUser: use auth.users.secretName instead
auth.clientPassword: use auth.users.secretName instead
auth.serverUsers: use auth.users.secretName instead
auth.serverPasswords: use auth.users.secretName instead
auth.client: use auth.users for the users, and auth.require to refuse others
auth.quorum.learnerUser: use auth.quorum.user instead
auth.quorum.learnerPassword: use auth.quorum.secretName instead
auth.quorum.serverUsers: use auth.quorum.user and auth.quorum.otherUsersKey instead
auth.quorum.serverPasswords: use auth.quorum.secretName instead
tls.quorum.auth: "remove it: the servers always verify each other's certificates"
usePasswordFiles: "remove it: passwords are always mounted as files"
auth.quorum.enabled: set auth.quorum.secretName; without it there is none
auth.quorum.existingSecret: use auth.quorum.secretName instead; docs/tls.md lists the Secret keys
allowAnonymousLogin: use auth.require instead

# Pods
Cpu: use resources.requests.cpu instead
Memory: use resources.limits.memory instead
resourcesPreset: use resources instead
podManagementPolicy: "remove it: it is always Parallel"
rollingUpdatePartition: use updateStrategy.rollingUpdate.partition instead
securityContext: use security.runAsUser and security.fsGroup instead
podSecurityContext: use security.fsGroup instead, and podSpecPatch for other fields
containerSecurityContext: use security.runAsUser instead, and podSpecPatch for other fields
pdb: use podDisruptionBudget or minAvailable instead
podDisruptionBudget.minAvailable: use the top-level minAvailable instead
livenessProbe: use startupSeconds and probeTimeoutSeconds instead
readinessProbe: use startupSeconds and probeTimeoutSeconds instead
startupProbe: use startupSeconds instead
customLivenessProbe: use startupSeconds and probeTimeoutSeconds instead
customReadinessProbe: use startupSeconds and probeTimeoutSeconds instead
customStartupProbe: use startupSeconds instead
podAffinityPreset: use affinity instead
podAntiAffinityPreset: use antiAffinity instead
nodeAffinityPreset: use nodeSelector or affinity instead
extraInitContainers: use initContainers instead
extraContainers: use sidecars instead
schedulerName: use podSpecPatch.schedulerName instead
hostAliases: use podSpecPatch.hostAliases instead
dnsPolicy: use podSpecPatch.dnsPolicy instead
dnsConfig: use podSpecPatch.dnsConfig instead
enableServiceLinks: "remove it: Service variables could override ZK_ settings"
automountServiceAccountToken: use serviceAccount.automountToken instead
revisionHistoryLimit: "remove it: Kubernetes keeps ten"
selectorLabels: use nameOverride and the name of the release instead
serviceAccount.automountServiceAccountToken: use serviceAccount.automountToken instead

# Metrics
exporters: use metrics instead
prometheus: use metrics.serviceMonitor instead
metrics.containerPort: use metrics.port instead
metrics.serviceMonitor.additionalLabels: use metrics.serviceMonitor.labels instead
metrics.serviceMonitor.selector: use metrics.serviceMonitor.labels instead
metrics.serviceMonitor.annotations: use commonAnnotations instead
metrics.serviceMonitor.namespaceSelector: "remove it: the ServiceMonitor selects the namespace of the release"
metrics.prometheusRule.rules: add a PrometheusRule to extraObjects instead; the chart has its own alerts
metrics.prometheusRule.additionalLabels: use metrics.prometheusRule.labels instead

# Other objects
extraDeploy: use extraObjects instead
extraManifests: use extraObjects instead
externalSecrets: "remove it: name the Secret that it makes, such as in tls.client.secretName"
jobs.chroots: add the Jobs to extraObjects instead
namespaceOverride: use helm --namespace instead
