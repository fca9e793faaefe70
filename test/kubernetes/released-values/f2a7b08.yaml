servers: 3
observers: 0
image:
  repository: zk-bootstrap
  tag: ""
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
storageSubPath: ""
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
probeInitialDelaySeconds: 0
probeTimeoutSeconds: 5
antiAffinity: hard
zoneSpread: soft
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
networkPolicy:
  enabled: true
  clients:
    - podSelector: {}
    - namespaceSelector:
        matchLabels:
          zookeeper-clients: allowed
service:
  type: ClusterIP
  annotations: {}
istio: false
metrics:
  enabled: false
  port: 7000
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
podAnnotations: {}
podLabels: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
nameOverride: ""
fullnameOverride: ""
