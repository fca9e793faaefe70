apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zk
spec:
  serviceName: zk-headless # provides the DNS names that the servers use to reach each other
  replicas: 3
  podManagementPolicy: Parallel # readiness requires a quorum, so OrderedReady would deadlock
  updateStrategy:
    type: RollingUpdate # replaces one pod at a time and waits until it is serving
    rollingUpdate: { partition: 0 } # without this, a pod deleted during an update returns with the old template
  persistentVolumeClaimRetentionPolicy: # the data outlives the StatefulSet and a scale-down
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
      app.kubernetes.io/instance: zk
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/instance: zk
    spec:
      enableServiceLinks: false # a Service called zk-client would set ZK_CLIENT_PORT=tcp://...
      serviceAccountName: zk
      automountServiceAccountToken: false # only the server container gets a token, from the api-access volume
      terminationGracePeriodSeconds: 60 # for the preStop hook; the server exits within a second of SIGTERM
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
          # One server per node, so that a quorum survives a node failure. With too few nodes, some pods stay pending.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: zookeeper
                  app.kubernetes.io/instance: zk
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway # overlays/zones makes it DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: zookeeper
              app.kubernetes.io/instance: zk
      containers:
        - name: zookeeper
          image: zk-bootstrap
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError # kubectl describe shows why startup failed
          env:
            - name: ZK_REPLICAS # kustomization.yaml copies spec.replicas here
              value: ""
            - name: ZK_MEMBERSHIP
              value: auto # existing volumes keep their mode; new ones are dynamic and support kubectl scale
            - name: ZK_AUTO_RESYNC # set corrupt data aside and copy it from a serving quorum
              value: "true"
            - name: ZK_HOLD_ON_VOLUME_ERROR # stay up when the volume is rejected, so that the fix can run in the pod
              value: "true"
          lifecycle:
            preStop: # leaves the ensemble on a scale-down, but not on a restart
              exec: { command: [zk-member, leave] }
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
            limits:
              memory: 2Gi # the heap is 60% of this; there is no CPU limit, because a throttled server misses ticks
          ports:
            - { name: client, containerPort: 2181 }
            - { name: server, containerPort: 2888 }
            - { name: election, containerPort: 3888 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # zk-ok times out after four seconds and prints the reason. A shorter probe timeout would lose that message.
          startupProbe:
            exec: { command: [zk-ok] }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150 # five minutes, for a large snapshot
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
            - { name: data, mountPath: /var/lib/zookeeper }
            - { name: conf, mountPath: /opt/zookeeper/conf }
            - { name: logs, mountPath: /var/log/zookeeper }
            - { name: tmp, mountPath: /tmp }
            - { name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes: # scratch space that does not need to survive a restart
        - name: conf
          emptyDir: { medium: Memory, sizeLimit: 16Mi } # holds the password for membership changes
        - { name: logs, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600 }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
              - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
  volumeClaimTemplates:
    - apiVersion: v1 # the API server adds apiVersion and kind, and Argo CD reports their absence as a difference
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
