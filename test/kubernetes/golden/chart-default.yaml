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
    - from: # only the servers need the quorum and election ports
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
  maxUnavailable: 1 # unlike minAvailable, it stays correct when the ensemble is scaled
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
automountServiceAccountToken: false # each pod spec controls its own token mount
---
# Source: zk-bootstrap/templates/connect-strings.yaml
# The connect string of each port that is open to clients. Applications read it; the servers do not.
apiVersion: v1
kind: ConfigMap
metadata:
  name: myzk-zookeeper-connect
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
data:
  plaintext: "myzk-zookeeper.default:2181"
---
# Source: zk-bootstrap/templates/served-record.yaml
# The servers record here that the ensemble has served, after which empty volumes wait instead of bootstrapping.
# The chart sets no data, so that upgrades and rollbacks keep the record.
apiVersion: v1
kind: ConfigMap
metadata:
  name: myzk-zookeeper-served
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
---
# Source: zk-bootstrap/templates/role.yaml
# A terminating pod reads its StatefulSet's spec.replicas to distinguish a scale-down from a restart.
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
# Source: zk-bootstrap/templates/served-record.yaml
# The record has its own Role, so that a rollback to a static revision leaves the Role that terminating pods need intact.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: myzk-zookeeper-served
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [myzk-zookeeper-served]
    verbs: [get, patch]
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
# Source: zk-bootstrap/templates/served-record.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: myzk-zookeeper-served
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: myzk-zookeeper-served
subjects:
  - kind: ServiceAccount
    name: "myzk-zookeeper"
---
# Source: zk-bootstrap/templates/service-headless.yaml
# Provides the DNS names that the servers use to reach each other.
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
    # At startup, the servers query each other's state on the client port.
    - name: client
      port: 2181
      targetPort: client
    - name: server
      port: 2888
      targetPort: server
    - name: leader-election
      port: 3888
      targetPort: leader-election
---
# Source: zk-bootstrap/templates/service.yaml
# The client Service. It routes only to ready pods, whose servers are serving requests.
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
  serviceName: myzk-zookeeper-headless # provides the DNS names that the servers use to reach each other
  replicas: 3
  podManagementPolicy: Parallel # readiness requires a quorum, so OrderedReady would deadlock
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { partition: 0 } # without this, a pod deleted during an update returns with the old template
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
      annotations:
        zk-bootstrap/template-checksum: "6c47a5566670fed7"
    spec:
      enableServiceLinks: false # a Service called zk-client would set ZK_CLIENT_PORT=tcp://...
      serviceAccountName: "myzk-zookeeper"
      automountServiceAccountToken: false # the server container gets its token from the api-access volume
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000 # zookeeper
        runAsGroup: 1000
        fsGroup: 1000 # new volumes belong to root
        fsGroupChangePolicy: OnRootMismatch # avoids changing the owner of every file at each startup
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
          terminationMessagePolicy: FallbackToLogsOnError # kubectl describe shows why startup failed
          env:
            - { name: ZK_REPLICAS, value: "3" }
            - { name: ZK_MEMBERSHIP, value: auto }
            - { name: ZK_CLIENT_PORT, value: "2181" }
            - { name: ZK_SERVER_PORT, value: "2888" }
            - { name: ZK_ELECTION_PORT, value: "3888" }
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
            - name: ZK_SERVED_RECORD
              value: "myzk-zookeeper-served"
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
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          lifecycle:
            preStop: # leaves the ensemble on a scale-down, but not on a restart
              exec: { command: [zk-member, leave] }
          # zk-ok times out after four seconds and prints the reason. A shorter probe timeout would lose that message.
          startupProbe:
            exec: { command: [zk-ok] }
            initialDelaySeconds: 0
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150 # allows startupSeconds for loading a large snapshot
          # Passes without a quorum, because a restart would not restore it. Also passes while the JVM loads the data, because
          # a server that waits for peers passes the startup probe early.
          livenessProbe:
            exec: { command: [zk-ok, --startup-seconds=300] }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 5 # a frozen server ignores SIGTERM
          readinessProbe:
            exec: { command: [zk-ok, --ready] } # passes while the server is serving clients, which requires a quorum
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          volumeMounts:
            - name: "datadir"
              mountPath: "/var/lib/zookeeper"
            - { name: conf, mountPath: /opt/zookeeper/conf }
            - { name: logs, mountPath: /var/log/zookeeper }
            - { name: tmp, mountPath: /tmp }
            - { name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes:
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600 }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
              - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
        - { name: conf, emptyDir: { medium: Memory, sizeLimit: 16Mi } } # keeps the generated keys and passwords off the disk
        - { name: logs, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: "datadir"
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
---
# Source: zk-bootstrap/templates/rollout-check.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: myzk-zookeeper-rollout
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-1"
---
# Source: zk-bootstrap/templates/rollout-check.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: myzk-zookeeper-rollout
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-1"
data:
  cluster.ts: (omitted)
  decide.ts: (omitted)
  main.ts: (omitted)
  report.ts: (omitted)
  running-rollout.ts: (omitted)
  settling.ts: (omitted)
---
# Source: zk-bootstrap/templates/rollout-check.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: myzk-zookeeper-rollout
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-2"
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: ["myzk-zookeeper"]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
# Source: zk-bootstrap/templates/rollout-check.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: myzk-zookeeper-rollout
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-2"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: myzk-zookeeper-rollout
subjects:
  - kind: ServiceAccount
    name: "myzk-zookeeper-rollout"
---
# Source: zk-bootstrap/templates/tests/write-and-read.yaml
# helm test verifies that the ensemble has a quorum, and that a client can read and write through each server.
apiVersion: v1
kind: Pod
metadata:
  name: myzk-zookeeper-test
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: myzk
    sidecar.istio.io/inject: "false"
  annotations:
    linkerd.io/inject: disabled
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
          write() { result=$(zk-ok --host $server --session --write "$@"); }
          is_denied() { [[ $result == *NO_AUTH* ]]; }
          for server in ${servers//,/ }; do
            if write || { ! is_denied && write --wait 30; }; then echo "$result"
            elif is_denied; then echo "ok: $server opens a session; skipped the write, because an ACL denies it to this client"
            else echo "$result"; exit 1
            fi
          done
      resources:
        requests: {"cpu":"50m","memory":"64Mi"}
        limits: {"memory":"256Mi"}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
---
# Source: zk-bootstrap/templates/rollout-check.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: myzk-zookeeper-preflight
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "0"
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 120
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: preflight
        app.kubernetes.io/instance: myzk
        sidecar.istio.io/inject: "false"
      annotations:
        linkerd.io/inject: disabled
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      serviceAccountName: "myzk-zookeeper-rollout"
      automountServiceAccountToken: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          # The check runs the target revision's image, so a mistyped tag fails before any server stops.
          image: zk-bootstrap:0.1.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          command: [bash, -c, exit]
          resources:
            requests: {"cpu":"10m","memory":"64Mi"}
            limits: {"memory":"256Mi"}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: scripts, mountPath: /rollout-check, readOnly: true }
      volumes:
        - { name: scripts, configMap: { name: myzk-zookeeper-rollout } }
---
# Source: zk-bootstrap/templates/rollout-check.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: myzk-zookeeper-upgrade
  labels:
    app: zookeeper
    app.kubernetes.io/instance: myzk
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: zk-bootstrap-0.1.0
    release: myzk
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "1"
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 420
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: upgrade
        app.kubernetes.io/instance: myzk
        sidecar.istio.io/inject: "false"
      annotations:
        linkerd.io/inject: disabled
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      serviceAccountName: "myzk-zookeeper-rollout"
      automountServiceAccountToken: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          # The check runs the target revision's image, so a mistyped tag fails before any server stops.
          image: zk-bootstrap:0.1.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          command:
            - bash
            - -c
            - |
              toolkit=$(dirname "$(readlink -f "$(command -v zk-ok)")")/..
              PATH=$toolkit/node/bin:$PATH exec node --experimental-strip-types --no-warnings /rollout-check/main.ts
          env:
            - name: OPERATION
              value: '{"action":"upgrade","namespace":"default","release":"myzk","revision":1,"statefulSet":"myzk-zookeeper","valuePrefix":""}'
            - name: TARGET
              value: '{"checksum":"6c47a5566670fed7","observers":0,"partition":0,"replicas":3}'
            - name: POD_SELECTOR
              value: app=zookeeper,release=myzk
            - name: SERVICE_ACCOUNT_DIR
              value: /var/run/secrets/kubernetes.io/serviceaccount
          resources:
            requests: {"cpu":"10m","memory":"64Mi"}
            limits: {"memory":"256Mi"}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: scripts, mountPath: /rollout-check, readOnly: true }
      volumes:
        - { name: scripts, configMap: { name: myzk-zookeeper-rollout } }
---
# Source: zk-bootstrap/templates/rollout-check.yaml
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
    helm.sh/hook-weight: "1"
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 420
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: rollback
        app.kubernetes.io/instance: myzk
        sidecar.istio.io/inject: "false"
      annotations:
        linkerd.io/inject: disabled
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      serviceAccountName: "myzk-zookeeper-rollout"
      automountServiceAccountToken: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          # The check runs the target revision's image, so a mistyped tag fails before any server stops.
          image: zk-bootstrap:0.1.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          command:
            - bash
            - -c
            - |
              toolkit=$(dirname "$(readlink -f "$(command -v zk-ok)")")/..
              PATH=$toolkit/node/bin:$PATH exec node --experimental-strip-types --no-warnings /rollout-check/main.ts
          env:
            - name: OPERATION
              value: '{"action":"rollback","namespace":"default","release":"myzk","revision":1,"statefulSet":"myzk-zookeeper","valuePrefix":""}'
            - name: TARGET
              value: '{"checksum":"6c47a5566670fed7","observers":0,"partition":0,"replicas":3}'
            - name: POD_SELECTOR
              value: app=zookeeper,release=myzk
            - name: SERVICE_ACCOUNT_DIR
              value: /var/run/secrets/kubernetes.io/serviceaccount
          resources:
            requests: {"cpu":"10m","memory":"64Mi"}
            limits: {"memory":"256Mi"}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: scripts, mountPath: /rollout-check, readOnly: true }
      volumes:
        - { name: scripts, configMap: { name: myzk-zookeeper-rollout } }
