apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk
rules:
- apiGroups:
  - apps
  resourceNames:
  - zk
  resources:
  - statefulsets
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: zk
subjects:
- kind: ServiceAccount
  name: zk
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk
spec:
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk-headless
spec:
  clusterIP: None
  ports:
  - name: client
    port: 2181
    targetPort: client
  - name: server
    port: 2888
    targetPort: server
  - name: election
    port: 3888
    targetPort: election
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/instance: zk
      app.kubernetes.io/name: zookeeper
  serviceName: zk-headless
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: zk
        app.kubernetes.io/name: zookeeper
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/instance: zk
                app.kubernetes.io/name: zookeeper
            topologyKey: kubernetes.io/hostname
      automountServiceAccountToken: false
      containers:
      - env:
        - name: ZK_REPLICAS
          value: "3"
        - name: ZK_MEMBERSHIP
          value: auto
        - name: ZK_AUTO_RESYNC
          value: "true"
        - name: ZK_HOLD_ON_VOLUME_ERROR
          value: "true"
        image: zk-bootstrap:0.1.0
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            exec:
              command:
              - zk-member
              - leave
        livenessProbe:
          exec:
            command:
            - zk-ok
            - --startup-seconds=300
          failureThreshold: 6
          periodSeconds: 10
          terminationGracePeriodSeconds: 5
          timeoutSeconds: 5
        name: zookeeper
        ports:
        - containerPort: 2181
          name: client
        - containerPort: 2888
          name: server
        - containerPort: 3888
          name: election
        readinessProbe:
          exec:
            command:
            - zk-ok
            - --ready
          failureThreshold: 2
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 500m
            memory: 2Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          exec:
            command:
            - zk-ok
          failureThreshold: 150
          periodSeconds: 2
          timeoutSeconds: 5
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /var/lib/zookeeper
          name: data
        - mountPath: /opt/zookeeper/conf
          name: conf
        - mountPath: /var/log/zookeeper
          name: logs
        - mountPath: /tmp
          name: tmp
        - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
          name: api-access
          readOnly: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: zk
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/instance: zk
            app.kubernetes.io/name: zookeeper
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - emptyDir:
          medium: Memory
          sizeLimit: 16Mi
        name: conf
      - emptyDir: {}
        name: logs
      - emptyDir: {}
        name: tmp
      - name: api-access
        projected:
          sources:
          - serviceAccountToken:
              expirationSeconds: 3600
              path: token
          - configMap:
              items:
              - key: ca.crt
                path: ca.crt
              name: kube-root-ca.crt
          - downwardAPI:
              items:
              - fieldRef:
                  fieldPath: metadata.namespace
                path: namespace
  updateStrategy:
    rollingUpdate:
      partition: 0
    type: RollingUpdate
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: zk
      app.kubernetes.io/name: zookeeper
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/name: zookeeper
  name: zk
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: zk
          app.kubernetes.io/name: zookeeper
    ports:
    - port: 2181
    - port: 2888
    - port: 3888
  - from:
    - podSelector: {}
    - namespaceSelector:
        matchLabels:
          zookeeper-clients: allowed
    ports:
    - port: 2181
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: zk
      app.kubernetes.io/name: zookeeper
  policyTypes:
  - Ingress
