migrateFrom: ""
servers: null
observers: 0
membership: ""
bootstrapServers: null
autoscaling:
  enabled: false
  minReplicas: 3
  maxReplicas: 5
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 80
image:
  repository: zk-bootstrap
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
imagePullPolicy: ""
imagePullSecrets: []
heap: ""
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi
storage: null
storageClass: ""
storageAccessMode: ReadWriteOnce
storageSubPath: ""
storageLabels: {}
storageAnnotations: {}
persistence:
  enabled: true
  acceptDataLoss: false
  useGlobalStorageClass: true
  ignoreExistingClaims: false
  claimName: datadir
  mountPath: /var/lib/zookeeper
  logs:
    enabled: false
    claimName: datalogdir
    mountPath: /var/lib/zookeeper/log
    storage: null
    storageClass: ""
clientPort: 2181
serverPort: 2888
leaderElectionPort: 3888
tickTimeMs: 2000
initTicks: null
syncTicks: null
maxClientConnections: 60
snapRetain: null
purgeHours: 1
logLevel: INFO
settings: {}
strict: false
startupSeconds: 300
probeInitialDelaySeconds: 0
probeTimeoutSeconds: 5
antiAffinity: null
zoneSpread: soft
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
updateStrategy:
  type: RollingUpdate
rolloutCheck:
  enabled: true
terminationGracePeriodSeconds: null
minAvailable: null
podDisruptionBudget:
  enabled: true
  maxUnavailable: null
security:
  enabled: true
  runAsUser: 1000
  fsGroup: 1000
serviceAccount:
  create: null
  name: ""
  annotations: {}
  automountToken: false
networkPolicy:
  enabled: true
  allowExternal: null
  clients:
    - podSelector: {}
    - namespaceSelector:
        matchLabels:
          zookeeper-clients: allowed
  metrics:
    - namespaceSelector: {}
  extraIngress: []
service:
  type: ClusterIP
  port: null
  nodePort: null
  annotations: {}
  loadBalancerSourceRanges: []
  ipFamilyPolicy: ""
  ipFamilies: []
  externalTrafficPolicy: ""
tls:
  client:
    secretName: ""
    volume: {}
    mode: require
    auth: need
    port: 2281
  quorum:
    secretName: ""
    volume: {}
    mode: require
  passphrase:
    secretName: ""
    key: passphrase
auth:
  quorum:
    secretName: ""
    key: password
    mode: require
    user: zkquorum
    otherUsersKey: ""
  users:
    secretName: ""
    key: users
  require: []
  superUser: ""
istio: false
metrics:
  enabled: false
  port: null
  service:
    enabled: null
    port: null
    annotations: {}
  serviceMonitor:
    enabled: false
    interval: 30s
    scrapeTimeout: ""
    namespace: ""
    labels: {}
    honorLabels: false
    relabelings: []
    metricRelabelings: []
  prometheusRule:
    enabled: false
    namespace: ""
    labels: {}
    runbookUrl: docs/troubleshooting.md
  dashboard:
    enabled: false
    namespace: ""
    labels:
      grafana_dashboard: "1"
    annotations: {}
backup:
  enabled: false
  destination: ""
  secretName: ""
  serviceAccount:
    name: ""
    annotations: {}
  schedule: 17 2 * * *
  retain: 7
  all: false
  deadlineSeconds: 3600
  claimName: ""
  ordinal: 0
  alertAfterHours: 26
restore:
  from: ""
  toTime: ""
  secretName: ""
podAnnotations: {}
podLabels: {}
commonLabels: {}
commonAnnotations: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
podSpecPatch: {}
extraObjects: []
diagnosticMode: false
nameOverride: ""
fullnameOverride: ""
global:
  imageRegistry: ""
  imagePullSecrets: []
  storageClass: ""
  defaultStorageClass: ""
  compatibility:
    openshift:
      adaptSecurityContext: ""
