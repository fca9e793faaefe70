---
# Source: zk-bootstrap/templates/network-policy.yaml
# Restricts access to the servers, if the network plugin enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  podSelector:
    matchLabels:
      app: "zookeeper"
      release: "myzk"
  policyTypes: [Ingress]
  ingress:
    - from: # the servers; only they need the ports of the ensemble
        - podSelector:
            matchLabels:
              app: "zookeeper"
              release: "myzk"
      ports:
        - port: 2181
        - port: 2888
        - port: 3888
    - from: # clients
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              zookeeper-clients: allowed
      ports:
        - port: 2181
    - from: # Prometheus
        - namespaceSelector: {}
      ports:
        - port: 7000
---
# Source: zk-bootstrap/templates/pod-disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  maxUnavailable: 1 # a drain evicts one server at a time, for any number of servers
  selector:
    matchLabels:
      app: "zookeeper"
      release: "myzk"
---
# Source: zk-bootstrap/templates/service-account.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/resource-policy: keep
automountServiceAccountToken: false # the pods say whether they mount it
---
# Source: zk-bootstrap/templates/role.yaml
# A pod that ends reads spec.replicas of its StatefulSet, and leaves the ensemble when it is beyond them.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/resource-policy: keep
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: ["myzk-zookeeper"]
    verbs: [get]
---
# Source: zk-bootstrap/templates/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/resource-policy: keep
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "myzk-zookeeper"
subjects:
  - kind: ServiceAccount
    name: "myzk-zookeeper"
---
# Source: zk-bootstrap/templates/service-headless.yaml
# Gives the servers the names under which they find each other.
apiVersion: v1
kind: Service
metadata:
  name: myzk-zookeeper-headless
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  clusterIP: None
  publishNotReadyAddresses: true # servers must find each other before they are ready
  selector:
    app: "zookeeper"
    release: "myzk"
  ports:
    # Before the first start the servers ask each other for their state on the client port.
    - name: client
      port: 2181
      targetPort: client
    - name: server
      port: 2888
      targetPort: server
    - name: leader-election
      port: 3888
      targetPort: leader-election
    # Here and not in the Service for clients, because this one also lists servers that are not ready.
    - name: metrics
      port: 7000
      targetPort: metrics
---
# Source: zk-bootstrap/templates/service.yaml
# For clients. It routes to ready servers only, which are those that serve.
apiVersion: v1
kind: Service
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  type: ClusterIP
  selector:
    app: "zookeeper"
    release: "myzk"
  ports:
    - name: client
      port: 2181
      targetPort: client
---
# Source: zk-bootstrap/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  serviceName: myzk-zookeeper-headless # gives the pods the names under which the servers find each other
  replicas: 3
  podManagementPolicy: Parallel # no server is ready before a majority runs, so none may wait for another's readiness
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { partition: 0 } # without it a deleted pod returns with the old template during an update
  persistentVolumeClaimRetentionPolicy: # the data outlives the StatefulSet and a scale-down
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app: "zookeeper"
      release: "myzk"
  template:
    metadata:
      labels:
        app: zookeeper
        app.kubernetes.io/instance: myzk
        app.kubernetes.io/name: zookeeper
        release: myzk
    spec:
      enableServiceLinks: false # a Service called zk-client would set ZK_CLIENT_PORT=tcp://...
      serviceAccountName: "myzk-zookeeper"
      automountServiceAccountToken: false # the server has another token, api-access
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000 # zookeeper
        runAsGroup: 1000
        fsGroup: 1000 # new volumes belong to root
        fsGroupChangePolicy: OnRootMismatch # a start does not change the owner of every file
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app: zookeeper
                release: myzk
            topologyKey: kubernetes.io/hostname
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: "zookeeper"
              release: "myzk"
      containers:
        - name: zookeeper
          image: zk-bootstrap:0.1.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError # kubectl describe shows why a start was refused
          env:
            - { name: ZK_REPLICAS, value: "3" }
            - { name: ZK_MEMBERSHIP, value: auto }
            - { name: ZK_CLIENT_PORT, value: "2181" }
            - { name: ZK_SERVER_PORT, value: "2888" }
            - { name: ZK_ELECTION_PORT, value: "3888" }
            - { name: ZK_METRICS_PORT, value: "7000" }
            - { name: ZK_TICK_TIME, value: "2000" }
            - { name: ZK_SYNC_LIMIT, value: "5" }
            - { name: ZK_MAX_CLIENT_CNXNS, value: "60" }
            - { name: ZK_SNAP_RETAIN_COUNT, value: "3" }
            - { name: ZK_PURGE_INTERVAL, value: "1" }
            - { name: ZK_LOG_LEVEL, value: "INFO" }
            - name: ZK_AUTO_RESYNC
              value: "true"
            - name: ZK_HOLD_ON_VOLUME_ERROR
              value: "true"
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
          ports:
            - { name: client, containerPort: 2181 }
            - { name: server, containerPort: 2888 }
            - { name: leader-election, containerPort: 3888 }
            - { name: metrics, containerPort: 7000 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          lifecycle:
            preStop: # a pod beyond spec.replicas leaves the ensemble before it ends; any other one only restarts
              exec: { command: [zk-member, leave] }
          # zk-ok times out after four seconds and prints the reason; a shorter timeout of the kubelet would lose it.
          startupProbe:
            exec: { command: [zk-ok] }
            initialDelaySeconds: 0
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150 # startupSeconds, for a large snapshot
          livenessProbe:
            exec: { command: [zk-ok] } # alive, with or without a quorum: a restart does not bring a quorum back
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6 # a server that has waited for others passed the startup probe before its JVM started
            terminationGracePeriodSeconds: 5 # a frozen server ignores SIGTERM
          readinessProbe:
            exec: { command: [zk-ok, --ready] } # serves clients, which takes a quorum
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          volumeMounts:
            - name: "datadir"
              mountPath: "/var/lib/zookeeper"
            - name: "datalogdir"
              mountPath: "/var/lib/zookeeper/log"
            - { name: conf, mountPath: /opt/zookeeper/conf }
            - { name: logs, mountPath: /var/log/zookeeper }
            - { name: tmp, mountPath: /tmp }
            - { name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes: # everything that a server writes apart from its data; a restart does not need it
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600 }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
              - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
        - { name: conf, emptyDir: { medium: Memory, sizeLimit: 16Mi } } # has the keys and passwords that the server reads
        - { name: logs, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: "datadir"
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
    - metadata:
        name: "datalogdir"
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
---
# Source: zk-bootstrap/templates/backup.yaml
apiVersion: batch/v1
kind: CronJob
metadata:
  name: myzk-zookeeper-backup
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  schedule: "17 2 * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      ttlSecondsAfterFinished: 60 # a finished pod blocks the deletion of the server's PVC
      template:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/instance: myzk
            sidecar.istio.io/inject: "false"
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext: # the user of the server, who may read its data
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          affinity: # a volume belongs to one node at a time: that of the server
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels:
                      statefulset.kubernetes.io/pod-name: "myzk-zookeeper-2"
          containers:
            - name: backup
              image: zk-bootstrap:0.1.0
              imagePullPolicy: IfNotPresent
              terminationMessagePolicy: FallbackToLogsOnError
              command: [zk-backup, --output=/backups, --keep=14]
              env:
                - { name: ZK_HOST_NAME, value: myzk-zookeeper-2 }
              resources:
                requests: { cpu: 100m, memory: 128Mi }
                limits: { memory: 256Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: "datadir"
                  mountPath: "/var/lib/zookeeper"
                  readOnly: true
                - { name: "datalogdir", mountPath: "/var/lib/zookeeper/log", readOnly: true }
                - { name: backups, mountPath: /backups }
          volumes:
            - name: "datadir"
              persistentVolumeClaim: { claimName: datadir-myzk-zookeeper-2 }
            - name: "datalogdir"
              persistentVolumeClaim: { claimName: datalogdir-myzk-zookeeper-2 }
            - name: backups
              persistentVolumeClaim: { claimName: "backups" }
---
# Source: zk-bootstrap/templates/backup.yaml
# From kube-state-metrics.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: myzk-zookeeper-backup
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  groups:
    - name: zookeeper-backup
      rules:
        - alert: ZooKeeperBackupOld
          expr: |
            time() - max(
              kube_cronjob_status_last_successful_time{namespace="default", cronjob="myzk-zookeeper-backup"}
              or kube_cronjob_created{namespace="default", cronjob="myzk-zookeeper-backup"}
            ) > 93600
          labels:
            severity: warning
          annotations:
            summary: The last backup of myzk-zookeeper is older than 26 hours
            description: Backup jobs are failing or not starting. Run kubectl -n default create job backup-now --from=cronjob/myzk-zookeeper-backup and follow its log.
---
# Source: zk-bootstrap/templates/prometheus-rule.yaml
# The alerts of deploy/monitoring/alerts.yaml; those of volumes are for the claims of this release.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: "myzk-zookeeper"
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
spec:
  groups:
    - name: zookeeper-ensemble
      rules:
        # The last hour counts, so that it also fires when all servers are gone.
        - alert: ZooKeeperNoLeader
          expr: |
            count by (namespace, job) (
              (last_over_time(looking_count[1h]) or last_over_time(looking_count_total[1h])) > 0
            )
            unless on (namespace, job) quorum_size
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The ensemble {{ $labels.job }} has no leader and serves no client
            description: >-
              Servers scraped in the last hour: {{ $value }}. None of them has a quorum.
              Reads and writes fail until a majority of the voters runs and can reach each other.
            runbook_url: docs/troubleshooting.md#no-leader
  
        # quorum_size is the number of configured voters. It does not change when a server fails.
        - alert: ZooKeeperFollowersMissing
          expr: synced_followers < quorum_size - 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The leader {{ or $labels.pod $labels.instance }} has followers missing
            description: >-
              Followers in sync with the leader: {{ $value }}, fewer than the other voters.
              The ensemble serves, and tolerates fewer failures than it should.
            runbook_url: docs/troubleshooting.md#followers-missing
  
        # With 3 voters at most 1 follower in sync, with 5 at most 2: the leader and these are just a majority.
        - alert: ZooKeeperNoSpareServer
          expr: synced_followers <= floor(quorum_size / 2)
          for: 15m
          labels:
            severity: critical
          annotations:
            summary: The ensemble of leader {{ or $labels.pod $labels.instance }} does not tolerate another failure
            description: >-
              Followers in sync with the leader: {{ $value }}. With the leader that is just a majority of the voters.
              When one more server fails or restarts, no client is served.
            runbook_url: docs/troubleshooting.md#no-spare-server
  
        - alert: ZooKeeperElectionChurn
          expr: (increase(looking_count[30m]) or increase(looking_count_total[30m])) > 6
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ or $labels.pod $labels.instance }} keeps looking for a leader"
            description: >-
              Elections in the last 30 minutes: {{ printf "%.0f" $value }}.
              Clients are not served during an election. A rolling update causes up to one for each server.
            runbook_url: docs/troubleshooting.md#election-churn
  
        # spec.replicas comes from kube-state-metrics, so this is for Kubernetes only. quorum_size counts voters: where some
        # replicas are observers, subtract their number from kube_statefulset_replicas, as the chart does.
        - alert: ZooKeeperMembersNotWanted
          expr: |
            max by (namespace, job, statefulset) (
              label_replace(quorum_size, "statefulset", "$1", "pod", "(.+)-[0-9]+")
            )
            != on (namespace, statefulset) group_left
            max by (namespace, statefulset) (kube_statefulset_replicas)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The ensemble {{ $labels.job }} has another number of members than its StatefulSet has replicas
            description: >-
              Voters: {{ $value }}, which is not the number of replicas of {{ $labels.statefulset }}.
              A member without a pod counts for the majority, and a pod that is no member adds no safety.
            runbook_url: docs/troubleshooting.md#members-not-wanted
  
    - name: zookeeper-server
      rules:
        # The second operand recognizes the jobs that scrape ZooKeeper by what they scraped in the last day.
        - alert: ZooKeeperServerDown
          expr: |
            up == 0
            and on (namespace, job) (last_over_time(looking_count[1d]) or last_over_time(looking_count_total[1d]))
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ or $labels.pod $labels.instance }} is down"
            description: >-
              Prometheus gets no metrics from {{ $labels.instance }} (up is {{ $value }}).
              The server is stopped, hangs, or cannot be reached.
            runbook_url: docs/troubleshooting.md#server-down
  
        - alert: ZooKeeperServerNotServing
          expr: |
            (looking_count or looking_count_total) > 0
            unless on (namespace, job, instance) quorum_size
            and on (namespace, job) quorum_size
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ or $labels.pod $labels.instance }} runs but is not a member of the quorum"
            description: >-
              Other servers of {{ $labels.job }} serve clients, and this one does not.
              Elections since it started: {{ $value }}.
            runbook_url: docs/troubleshooting.md#server-not-serving
  
        # At globalOutstandingLimit (1000 by default) the server stops reading from its clients.
        - alert: ZooKeeperOutstandingRequests
          expr: outstanding_requests > 100
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Requests queue up on {{ or $labels.pod $labels.instance }}
            description: >-
              Requests without an answer: {{ $value }}.
              The disks, the network or the CPU are too slow for what the clients ask.
            runbook_url: docs/troubleshooting.md#outstanding-requests
  
        # 99th percentile of the writes of this server's clients; ZooKeeper's avg_latency is since the start of the process.
        - alert: ZooKeeperSlowWrites
          expr: updatelatency{quantile="0.99"} > 500
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Writes through {{ or $labels.pod $labels.instance }} are slow
            description: 1 of 100 writes takes {{ $value }} ms or more.
            runbook_url: docs/troubleshooting.md#slow-writes
  
        - alert: ZooKeeperSlowFsync
          expr: rate(fsynctime_sum[5m]) / rate(fsynctime_count[5m]) > 100
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The disk of {{ or $labels.pod $labels.instance }} is slow
            description: >-
              A sync of the transaction log takes {{ printf "%.0f" $value }} ms on average.
              Every write waits for it on a majority of the servers.
            runbook_url: docs/troubleshooting.md#slow-fsync
  
        # ZooKeeper does not export initLimit. The threshold is half of the default, 10 ticks of 2 s.
        - alert: ZooKeeperSlowSnapshots
          expr: increase(snapshottime_sum[6h]) / increase(snapshottime_count[6h]) / 1000 > 10
          labels:
            severity: warning
          annotations:
            summary: Snapshots on {{ or $labels.pod $labels.instance }} are slow
            description: >-
              A snapshot takes {{ printf "%.0f" $value }} s on average.
              If that exceeds initLimit, a new leader cannot form a quorum.
            runbook_url: docs/troubleshooting.md#slow-snapshots
  
        # The process usually ends soon after such an error, so a single scrape that has it is kept for a quarter of an hour.
        - alert: ZooKeeperUnrecoverableError
          expr: |
            (max_over_time(unrecoverable_error_count[15m]) or max_over_time(unrecoverable_error_count_total[15m])) > 0
          labels:
            severity: critical
          annotations:
            summary: "{{ or $labels.pod $labels.instance }} had an unrecoverable error"
            description: >-
              Critical threads that ended with an error: {{ $value }}.
              A frequent reason is a transaction log that cannot be written.
            runbook_url: docs/troubleshooting.md#unrecoverable-error
  
        - alert: ZooKeeperDigestMismatch
          expr: (digest_mismatches_count or digest_mismatches_count_total) > 0
          labels:
            severity: critical
          annotations:
            summary: The data of {{ or $labels.pod $labels.instance }} differs from the leader's
            description: >-
              Transactions after which its tree had another digest than the leader's: {{ printf "%.0f" $value }}.
              Its clients and those of the leader read different data.
            runbook_url: docs/troubleshooting.md#digest-mismatch
  
        # Both maxClientCnxns (each address) and maxCnxns (the server) count; the limits themselves are not exported.
        - alert: ZooKeeperConnectionsRejected
          expr: (increase(connection_rejected[5m]) or increase(connection_rejected_total[5m])) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ or $labels.pod $labels.instance }} rejects connections"
            description: >-
              Connections rejected in the last 5 minutes: {{ printf "%.0f" $value }}.
              A limit of connections is reached.
            runbook_url: docs/troubleshooting.md#connections-rejected
  
        # Each connection is an open file.
        - alert: ZooKeeperFilesNearLimit
          expr: |
            process_open_fds / process_max_fds > 0.8
            and on (namespace, job, instance) (looking_count or looking_count_total)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ or $labels.pod $labels.instance }} has nearly as many open files as it may have"
            description: >-
              {{ $value | humanizePercentage }} of its open files are used.
              At the limit it accepts no connection and cannot write snapshots.
            runbook_url: docs/troubleshooting.md#files-near-limit
  
        # What a collection leaves counts. G1 starts collecting the old generation long before 80 %; the serial and the
        # parallel collector wait until it is full, so there a full collection must have run.
        - alert: ZooKeeperHeapFull
          expr: |
            (
              (
                min_over_time(jvm_memory_pool_bytes_used{pool="G1 Old Gen"}[15m])
                or min_over_time(jvm_memory_pool_used_bytes{pool="G1 Old Gen"}[15m])
              )
              / (jvm_memory_pool_bytes_max or jvm_memory_pool_max_bytes) > 0.8
              or
              (
                min_over_time(jvm_memory_pool_bytes_used{pool=~"Tenured Gen|PS Old Gen"}[15m])
                or min_over_time(jvm_memory_pool_used_bytes{pool=~"Tenured Gen|PS Old Gen"}[15m])
              )
              / (jvm_memory_pool_bytes_max or jvm_memory_pool_max_bytes) > 0.8
              and on (namespace, job, instance)
              increase(jvm_gc_collection_seconds_count{gc=~"MarkSweepCompact|PS MarkSweep"}[15m]) > 0
            )
            and on (namespace, job, instance) (looking_count or looking_count_total)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The heap of {{ or $labels.pod $labels.instance }} is full
            description: >-
              Garbage collections leave {{ $value | humanizePercentage }} of the {{ $labels.pool }} in use.
              Long collections make the server miss its ticks; then it runs out of memory.
            runbook_url: docs/troubleshooting.md#heap-full
  
    # The kubelet's metrics of the volumes, so on Kubernetes only. The pattern matches the claims of deploy/kubernetes
    # (data-zk-0) and of the chart (datadir-zk-zookeeper-0).
    - name: zookeeper-volume
      rules:
        - alert: ZooKeeperVolumeFillingUp
          expr: |
            kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"(datadir|datalogdir)-myzk-zookeeper-[0-9]+"}
            / kubelet_volume_stats_capacity_bytes < 0.4
            and
            predict_linear(kubelet_volume_stats_available_bytes[6h], 4 * 24 * 3600) < 0
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: The volume {{ $labels.persistentvolumeclaim }} will be full within four days
            description: "{{ $value | humanizePercentage }} of it is free, and it fills as it did in the last 6 hours."
            runbook_url: docs/troubleshooting.md#volume-filling-up
  
        - alert: ZooKeeperVolumeFull
          expr: |
            kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"(datadir|datalogdir)-myzk-zookeeper-[0-9]+"}
            / kubelet_volume_stats_capacity_bytes < 0.1
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: The volume {{ $labels.persistentvolumeclaim }} is nearly full
            description: >-
              {{ $value | humanizePercentage }} of it is free.
              A server that cannot write its transaction log ends, and ends again after each restart.
            runbook_url: docs/troubleshooting.md#volume-full
---
# Source: zk-bootstrap/templates/tests/write-and-read.yaml
# helm test: a quorum serves, and a client session through each server reads, creates, sets and deletes.
apiVersion: v1
kind: Pod
metadata:
  name: myzk-zookeeper-test
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: myzk
    sidecar.istio.io/inject: "false"
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 300
  enableServiceLinks: false
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: zk-bootstrap:0.1.0
      imagePullPolicy: IfNotPresent
      command:
        - bash
        - -ec
        - |
          servers=myzk-zookeeper-0.myzk-zookeeper-headless:2181,myzk-zookeeper-1.myzk-zookeeper-headless:2181,myzk-zookeeper-2.myzk-zookeeper-headless:2181
          zk-ok --ready --host $servers --wait 120
          for server in ${servers//,/ }; do zk-ok --host $server --session --write --wait 30; done
      resources:
        requests: { cpu: 50m, memory: 64Mi }
        limits: { memory: 256Mi }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
---
# Source: zk-bootstrap/templates/rollback-check.yaml
# helm rollback renders no templates, so it skips the chart's validation. It runs this hook of the target revision while
# the ConfigMap of the current revision is still in place.
apiVersion: batch/v1
kind: Job
metadata:
  name: myzk-zookeeper-rollback
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 120
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: rollback
        app.kubernetes.io/instance: myzk
        sidecar.istio.io/inject: "false"
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          image: zk-bootstrap:0.1.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          command:
            - bash
            - -c
            - |
              # Rejects a rollback that removes more servers than a static ensemble can lose in one step.
              [[ -n $STATIC_SERVERS ]] || exit 0 # dynamic members leave the ensemble before their pods stop
              removable=0
              [[ $TARGET_MEMBERSHIP != static ]] || removable=1
              ((STATIC_SERVERS - TARGET_SERVERS > removable)) || exit 0
              echo "zk-bootstrap: error: rolling back from $STATIC_SERVERS static servers to $TARGET_SERVERS would lose the quorum; nothing was changed"
              echo "  fix: run helm rollback without a revision to cancel this attempt, upgrade with membership=dynamic, wait for the rollout, then roll back again. If the ensemble never ran with $STATIC_SERVERS servers, add --no-hooks instead"
              exit 1
          env:
            - { name: TARGET_MEMBERSHIP, value: auto }
            - { name: TARGET_SERVERS, value: "3" }
            - name: STATIC_SERVERS
              valueFrom:
                configMapKeyRef: { name: myzk-zookeeper-static-size, key: servers, optional: true }
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 64Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
