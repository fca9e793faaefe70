# Translates the values of Bitnami's ZooKeeper chart, versions 7 to 13, and of its forks. templates/_translation.tpl
# explains the sections.

selector:
  app.kubernetes.io/name: '{{ include "zk.name" . }}'
  app.kubernetes.io/instance: "{{ .Release.Name }}"
  app.kubernetes.io/component: zookeeper

defaults:
  servers: 1
  storage: 8Gi
  persistence.claimName: data
  persistence.logs.claimName: data-log
  persistence.logs.storage: 8Gi
  snapRetain: 10
  antiAffinity: soft
  minReadySeconds: 35
  security.runAsUser: 1001
  security.fsGroup: 1001
  serviceAccount.create: true
  service.port: 2181
  metrics.port: 9141
  metrics.service.enabled: true
  metrics.service.port: 9141
  settings.ZK_MAX_SESSION_TIMEOUT: 40000
  global.compatibility.openshift.adaptSecurityContext: auto

requests: { cpu: 250m, memory: 256Mi }
heap: 1024m

renamed:
  # The ensemble
  replicaCount: servers
  minServerId: settings.ZK_ID_OFFSET
  tickTime: tickTimeMs
  initLimit: initTicks
  syncLimit: syncTicks
  maxClientCnxns: maxClientConnections
  maxSessionTimeout: settings.ZK_MAX_SESSION_TIMEOUT
  listenOnAllIPs: settings.ZK_QUORUM_LISTEN_ON_ALL_IPS
  autopurge.snapRetainCount: snapRetain
  autopurge.purgeInterval: purgeHours
  jvmFlags: settings.ZK_JVM_FLAGS
  # Ports and Services
  containerPorts.client: clientPort
  containerPorts.follower: serverPort
  containerPorts.election: leaderElectionPort
  containerPorts.adminServer: settings.ZK_ADMIN_PORT
  containerPorts.metrics: metrics.port
  metrics.containerPort: metrics.port
  containerPort: clientPort
  followerContainerPort: serverPort
  electionContainerPort: leaderElectionPort
  service.ports.client: service.port
  service.nodePorts.client: service.nodePort
  # Volumes
  persistence.size: storage
  persistence.storageClass: storageClass
  persistence.labels: storageLabels
  persistence.annotations: storageAnnotations
  persistence.dataLogDir.size: persistence.logs.storage
  # Pods
  image.pullSecrets: imagePullSecrets
  extraEnvVars: extraEnv
  diagnosticMode.enabled: diagnosticMode
  automountServiceAccountToken: serviceAccount.automountToken
  containerSecurityContext.runAsUser: security.runAsUser
  containerSecurityContext.runAsGroup: podSpecPatch.securityContext.runAsGroup
  containerSecurityContext.seLinuxOptions: podSpecPatch.securityContext.seLinuxOptions
  podSecurityContext.runAsUser: security.runAsUser
  podSecurityContext.fsGroup: security.fsGroup
  podSecurityContext.supplementalGroups: podSpecPatch.securityContext.supplementalGroups
  podSecurityContext.sysctls: podSpecPatch.securityContext.sysctls
  securityContext.runAsUser: security.runAsUser
  securityContext.fsGroup: security.fsGroup
  hostAliases: podSpecPatch.hostAliases
  schedulerName: podSpecPatch.schedulerName
  dnsPolicy: podSpecPatch.dnsPolicy
  dnsConfig: podSpecPatch.dnsConfig
  # Other objects
  pdb.create: podDisruptionBudget.enabled
  pdb.minAvailable: minAvailable
  pdb.maxUnavailable: podDisruptionBudget.maxUnavailable
  metrics.serviceMonitor.additionalLabels: metrics.serviceMonitor.labels
  metrics.prometheusRule.additionalLabels: metrics.prometheusRule.labels
  extraDeploy: extraObjects

choices:
  podAntiAffinityPreset:
    hard: { antiAffinity: hard }
    soft: { antiAffinity: soft }
    "": { antiAffinity: none }
  updateStrategy: # a string before version 8
    RollingUpdate: { updateStrategy.type: RollingUpdate }
    OnDelete: { updateStrategy.type: OnDelete }
  persistence.accessModes:
    "[ReadWriteOnce]": { storageAccessMode: ReadWriteOnce }
    "[ReadWriteOncePod]": { storageAccessMode: ReadWriteOncePod }
  volumePermissions.enabled:
    "true": { security.enabled: false }
  podSecurityContext.enabled:
    "false": { security.fsGroup: null }

zooCfg: [preAllocSize, snapCount]

derive: zk.bitnami
# Each entry is the schema of the value.
derived:
  image.registry: { type: string }
  dataLogDir: { type: string }
  heapSize: { type: [integer, string], minimum: 1, pattern: "^[0-9]+$", examples: [1024] }
  resourcesPreset: { enum: [none, nano, micro, small, medium, large, xlarge, 2xlarge] }
  containerSecurityContext.enabled: { type: boolean }
  securityContext.enabled: { type: boolean }
  fourlwCommandsWhitelist: { type: string }
  nodeAffinityPreset.type: { enum: ["", soft, hard] }
  nodeAffinityPreset.key: { type: string }
  nodeAffinityPreset.values: { type: array }
  networkPolicy.ingressNSMatchLabels: { type: object }
  networkPolicy.ingressNSPodMatchLabels: { type: object }
  auth.client.enabled: { type: boolean }
  auth.client.serverUsers: { type: string }
  auth.client.serverPasswords: { type: string }
  auth.client.clientPassword: { type: string }
  auth.client.existingSecret: { type: string }
  auth.enabled: { type: boolean }
  auth.serverUsers: { type: string }
  auth.serverPasswords: { type: string }
  auth.clientPassword: { type: string }
  auth.existingSecret: { type: string }
  allowAnonymousLogin: { type: boolean }

resourcesPresets:
  none: {}
  nano: { requests: { cpu: 100m, memory: 128Mi }, limits: { cpu: 150m, memory: 192Mi } }
  micro: { requests: { cpu: 250m, memory: 256Mi }, limits: { cpu: 375m, memory: 384Mi } }
  small: { requests: { cpu: 500m, memory: 512Mi }, limits: { cpu: 750m, memory: 768Mi } }
  medium: { requests: { cpu: 500m, memory: 1Gi }, limits: { cpu: 750m, memory: 1536Mi } }
  large: { requests: { cpu: 1, memory: 2Gi }, limits: { cpu: 1500m, memory: 3Gi } }
  xlarge: { requests: { cpu: 1, memory: 3Gi }, limits: { cpu: 3, memory: 6Gi } }
  2xlarge: { requests: { cpu: 1, memory: 3Gi }, limits: { cpu: 6, memory: 12Gi } }

exported:
  replicaCount: servers
  containerPorts.client: clientPort
  service.ports.client: service.port

templated:
  - affinity
  - auth.client.existingSecret
  - auth.existingSecret
  - commonAnnotations
  - commonLabels
  - extraDeploy
  - extraEnvVars
  - extraVolumeMounts
  - extraVolumes
  - initContainers
  - metrics.service.annotations
  - networkPolicy.extraIngress
  - nodeSelector
  - persistence.annotations
  - persistence.labels
  - podAnnotations
  - podLabels
  - service.annotations
  - serviceAccount.annotations
  - sidecars
  - tolerations
  - topologySpreadConstraints

superseded:
  # This chart's probes distinguish a live server from a serving one, and need their own timing.
  - livenessProbe
  - readinessProbe
  - startupProbe
  # The servers reach each other without the client Service.
  - service.ports.follower
  - service.ports.election
  - service.followerPort
  - service.electionPort
  # The image needs no init containers, no writable root file system and no Service variables.
  - volumePermissions.image
  - volumePermissions.resources
  - volumePermissions.resourcesPreset
  - volumePermissions.containerSecurityContext
  - tls.resources
  - tls.resourcesPreset
  - containerSecurityContext.readOnlyRootFilesystem
  - podSecurityContext.fsGroupChangePolicy
  - enableServiceLinks
  - serviceAccount.automountServiceAccountToken
  # These configure only Bitnami's own scripts and templates.
  - auth.client.clientUser
  - auth.clientUser
  - image.debug
  - diagnosticMode.command
  - diagnosticMode.args
  - usePasswordFiles
  - kubeVersion
  - common
  - exampleValue

healthChecks: [customLivenessProbe, customReadinessProbe, customStartupProbe]

switches:
  auth.enabled: [auth.clientPassword, auth.serverUsers, auth.serverPasswords, auth.existingSecret]
  auth.client.enabled: [auth.client]
  auth.quorum.enabled:
    - auth.quorum.learnerUser
    - auth.quorum.learnerPassword
    - auth.quorum.serverUsers
    - auth.quorum.serverPasswords
    - auth.quorum.existingSecret
  tls.client.enabled:
    - tls.client.autoGenerated
    - tls.client.existingSecret
    - tls.client.keystorePath
    - tls.client.truststorePath
  tls.quorum.enabled:
    - tls.quorum.auth
    - tls.quorum.autoGenerated
    - tls.quorum.existingSecret
    - tls.quorum.keystorePath
    - tls.quorum.truststorePath
  podSecurityContext.enabled: [podSecurityContext.fsGroup]
  containerSecurityContext.enabled: [containerSecurityContext.runAsUser, containerSecurityContext.runAsGroup]
  securityContext.enabled: [securityContext.runAsUser, securityContext.fsGroup]
  metrics.enabled: [metrics.image, metrics.podAnnotations, metrics.timeoutSeconds]
  pdb.create: [pdb.minAvailable, pdb.maxUnavailable]

# Blank defaults need no entry, unless this chart has a value of the same name.
theirDefaults:
  image.registry: docker.io
  command: [/scripts/setup.sh]
  fourlwCommandsWhitelist: srvr, mntr, ruok
  listenOnAllIPs: false
  preAllocSize: 65536
  snapCount: 100000
  allowAnonymousLogin: true
  auth.enabled: false
  auth.client.enabled: false
  auth.quorum.enabled: false
  tls.client.enabled: false
  tls.quorum.enabled: false
  containerPorts.tls: 3181
  tlsContainerPort: 3181
  containerPorts.adminServer: 8080
  containerPorts.metrics: 9141
  podManagementPolicy: Parallel
  revisionHistoryLimit: 10
  topologySpreadConstraints: {}
  volumePermissions.enabled: false
  securityContext.enabled: true
  podSecurityContext.enabled: true
  podSecurityContext.runAsNonRoot: true
  podSecurityContext.seccompProfile.type: RuntimeDefault
  containerSecurityContext.enabled: true
  containerSecurityContext.runAsGroup: 1001
  containerSecurityContext.runAsNonRoot: true
  containerSecurityContext.privileged: false
  containerSecurityContext.allowPrivilegeEscalation: false
  containerSecurityContext.capabilities.drop: [ALL]
  containerSecurityContext.seccompProfile.type: RuntimeDefault
  service.ports.tls: 3181
  service.tlsClientPort: 3181
  service.disableBaseClientPort: false
  service.sessionAffinity: None
  service.externalTrafficPolicy: Cluster
  service.publishNotReadyAddresses: true
  service.headless.publishNotReadyAddresses: true
  networkPolicy.allowExternalEgress: true
  metrics.service.type: ClusterIP
  metrics.serviceMonitor.interval: ""
