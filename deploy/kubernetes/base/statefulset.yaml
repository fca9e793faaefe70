apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zk
spec:
  serviceName: zk-headless # gives the pods the names under which the servers find each other
  replicas: 3
  podManagementPolicy: Parallel # no server is ready before a majority runs, so none may wait for another's readiness
  updateStrategy:
    type: RollingUpdate # one pod at a time, each after the previous one serves again
    rollingUpdate: { partition: 0 } # without it a deleted pod returns with the old template during an update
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
      automountServiceAccountToken: false # the volume api-access has a token, which only the server gets
      terminationGracePeriodSeconds: 60 # for the hook preStop; after SIGTERM the server ends within a second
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
          # The loss of a node must not be the loss of the majority. With fewer nodes than servers some pods stay pending.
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
          terminationMessagePolicy: FallbackToLogsOnError # kubectl describe shows why a start was refused
          env:
            - name: ZK_REPLICAS # kustomization.yaml copies spec.replicas here
              value: ""
            - name: ZK_MEMBERSHIP
              value: auto # as the volumes have it, and dynamic for new ones: kubectl scale is all it takes
            - name: ZK_AUTO_RESYNC # set corrupt data aside and copy it from a serving quorum
              value: "true"
            - name: ZK_HOLD_ON_VOLUME_ERROR # stay up when the volume is rejected, so that the fix can run in the pod
              value: "true"
          lifecycle:
            preStop: # a pod beyond spec.replicas leaves the ensemble before it ends; any other one only restarts
              exec: { command: [zk-member, leave] }
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
            limits:
              memory: 2Gi # the heap is 60 % of it; no CPU limit, because a throttled server misses ticks
          ports:
            - { name: client, containerPort: 2181 }
            - { name: server, containerPort: 2888 }
            - { name: election, containerPort: 3888 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # zk-ok times out after four seconds and prints the reason; a shorter timeout of the kubelet would lose it.
          startupProbe:
            exec: { command: [zk-ok] }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150 # five minutes, for a large snapshot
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
            - { name: data, mountPath: /var/lib/zookeeper }
            - { name: conf, mountPath: /opt/zookeeper/conf }
            - { name: logs, mountPath: /var/log/zookeeper }
            - { name: tmp, mountPath: /tmp }
            - { name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes: # everything that a server writes apart from its data; a restart does not need it
        - name: conf
          emptyDir: { medium: Memory, sizeLimit: 16Mi } # has the password by which the server changes the members
        - { name: logs, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600 }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
              - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
