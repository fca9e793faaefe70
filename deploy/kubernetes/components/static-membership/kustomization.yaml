# The members are those of ZK_REPLICAS, and another number of servers takes a restart of all: where nobody may create a Role,
# for ZooKeeper before 3.6, and beside settings that need it. docs/scaling.md
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |-
      { apiVersion: v1, kind: ServiceAccount, metadata: { name: zk }, $patch: delete }
  - patch: |-
      { apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: { name: zk }, $patch: delete }
  - patch: |-
      { apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: { name: zk }, $patch: delete }
  - target: { kind: StatefulSet, name: zk }
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: zk
      spec:
        template:
          spec:
            serviceAccountName: default # if removed, Kubernetes restores it from the deprecated serviceAccount field
            terminationGracePeriodSeconds: 30
            containers:
              - name: zookeeper
                env:
                  - { name: ZK_MEMBERSHIP, value: static }
                lifecycle: null
                volumeMounts:
                  - { mountPath: /var/run/secrets/kubernetes.io/serviceaccount, $patch: delete }
            volumes:
              - { name: api-access, $patch: delete }
