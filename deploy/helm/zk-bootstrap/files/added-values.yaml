# Defaults of the values added since the first release; see templates/_defaults.tpl. A test compares them with values.yaml.
membership: ""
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
  digest: ""
storageAccessMode: ReadWriteOnce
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
strict: false
startupSeconds: 300
topologySpreadConstraints: []
serviceAccount:
  create: false
  name: ""
  annotations: {}
  automountToken: false
networkPolicy:
  metrics:
    - namespaceSelector: {}
service:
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
metrics:
  serviceMonitor:
    scrapeTimeout: ""
    namespace: ""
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
  schedule: 17 2 * * *
  retain: 7
  claimName: ""
  ordinal: 0
  alertAfterHours: 26
commonLabels: {}
commonAnnotations: {}
extraEnvFrom: []
initContainers: []
sidecars: []
diagnosticMode: false
global:
  imageRegistry: ""
  imagePullSecrets: []
