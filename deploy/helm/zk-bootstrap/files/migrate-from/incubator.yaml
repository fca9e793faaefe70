# Translates the values of the incubator ZooKeeper chart 2.x. templates/_translation.tpl explains the sections.

selector:
  app: '{{ include "zk.name" . }}'
  release: "{{ .Release.Name }}"
  component: server

defaults:
  storage: 5Gi
  persistence.claimName: data
  persistence.mountPath: /var/lib/zookeeper/data
  settings.ZK_DATA_LOG_DIR: /var/lib/zookeeper/data/log
  syncTicks: 10
  antiAffinity: none
  minReadySeconds: 35
  service.port: 2181

requests: { cpu: 500m, memory: 2Gi }
heap: 2G

renamed:
  replicaCount: servers
  env.ZK_HEAP_SIZE: heap
  env.ZK_TICK_TIME: tickTimeMs
  env.ZK_INIT_LIMIT: initTicks
  env.ZK_SYNC_LIMIT: syncTicks
  env.ZK_MAX_CLIENT_CNXNS: maxClientConnections
  env.ZK_MIN_SESSION_TIMEOUT: settings.ZK_MIN_SESSION_TIMEOUT
  env.ZK_MAX_SESSION_TIMEOUT: settings.ZK_MAX_SESSION_TIMEOUT
  env.ZK_SNAP_RETAIN_COUNT: snapRetain
  env.ZK_PURGE_INTERVAL: purgeHours
  env.ZK_LOG_LEVEL: logLevel
  ports.client.containerPort: clientPort
  ports.server.containerPort: serverPort
  ports.election.containerPort: leaderElectionPort
  service.ports.client.port: service.port
  persistence.size: storage
  persistence.storageClass: storageClass
  persistence.accessMode: storageAccessMode
  securityContext.runAsUser: security.runAsUser
  securityContext.fsGroup: security.fsGroup
  schedulerName: podSpecPatch.schedulerName
  image.PullPolicy: image.pullPolicy # as the incubator Kafka chart spells it

exported:
  replicaCount: servers

superseded:
  # The servers must resolve each other before they are ready.
  - headless.publishNotReadyAddresses
  # The chart's startup script does not read these variables.
  - env.ZOO_PORT
  - env.ZOO_INIT_LIMIT
  - env.ZOO_TICK_TIME
  - env.ZOO_MAX_CLIENT_CNXNS
  - env.ZOO_AUTOPURGE_PURGEINTERVAL
  - env.ZOO_AUTOPURGE_SNAPRETAINCOUNT
  - env.ZOO_STANDALONE_ENABLED

switches:
  exporters.jmx.enabled: [exporters.jmx]
  exporters.zookeeper.enabled: [exporters.zookeeper]
  prometheus.serviceMonitor.enabled: [prometheus.serviceMonitor]
  jobs.chroots.enabled: [jobs.chroots]

theirDefaults:
  command: [/bin/bash, -xec, /config-scripts/run]
  exporters.jmx.enabled: false
  exporters.zookeeper.enabled: false
  prometheus.serviceMonitor.enabled: false
  jobs.chroots.enabled: false
  ports.client.protocol: TCP
  ports.server.protocol: TCP
  ports.election.protocol: TCP
  service.ports.client.protocol: TCP
  service.ports.client.targetPort: client
  env.JMXAUTH: "false"
  env.JMXDISABLE: "false"
  env.JMXPORT: 1099
  env.JMXSSL: "false"
