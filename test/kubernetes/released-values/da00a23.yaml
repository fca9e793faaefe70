servers: 3
observers: 0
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
storage: 10Gi
storageClass: ""
storageAccessMode: ReadWriteOnce
storageSubPath: ""
storageLabels: {}
storageAnnotations: {}
persistence:
  enabled: true
  acceptDataLoss: false
  claimName: datadir
  mountPath: /var/lib/zookeeper
  logs:
    enabled: false
    claimName: datalogdir
    mountPath: /var/lib/zookeeper/log
    storage: 10Gi
    storageClass: ""
clientPort: 2181
serverPort: 2888
leaderElectionPort: 3888
tickTimeMs: 2000
initTicks: 10
syncTicks: 5
maxClientConnections: 60
snapRetain: 3
purgeHours: 1
logLevel: INFO
settings: {}
strict: false
startupSeconds: 300
probeInitialDelaySeconds: 0
probeTimeoutSeconds: 5
antiAffinity: hard
zoneSpread: soft
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
updateStrategy:
  type: RollingUpdate
terminationGracePeriodSeconds: 30
minAvailable: null
security:
  enabled: true
  runAsUser: 1000
  fsGroup: 1000
serviceAccount:
  create: false
  name: ""
  annotations: {}
  automountToken: false
networkPolicy:
  enabled: true
  clients:
    - podSelector: {}
    - namespaceSelector:
        matchLabels:
          zookeeper-clients: allowed
  metrics:
    - namespaceSelector: {}
service:
  type: ClusterIP
  annotations: {}
  loadBalancerSourceRanges: []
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
  port: 7000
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
diagnosticMode: false
nameOverride: ""
fullnameOverride: ""
global:
  imageRegistry: ""
  imagePullSecrets: []
