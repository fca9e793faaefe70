# Defaults that migrateFrom can change. If they were in values.yaml, the templates could not tell an explicit servers: 3
# from the default, and would replace it with the other chart's default.
servers: 3
resources:
  requests: { cpu: 500m, memory: 2Gi }
  limits: { memory: 2Gi }
storage: 10Gi
persistence:
  claimName: datadir
  mountPath: /var/lib/zookeeper
  logs:
    claimName: datalogdir
    storage: 10Gi
syncTicks: 5
snapRetain: 3
antiAffinity: hard
zoneSpread: soft
minReadySeconds: 0
security:
  runAsUser: 1000
  fsGroup: 1000
serviceAccount:
  create: false
networkPolicy:
  clients:
    - podSelector: {}
    - namespaceSelector: { matchLabels: { zookeeper-clients: allowed } }
  metrics:
    - namespaceSelector: {}
metrics:
  port: 7000
  service:
    enabled: false
