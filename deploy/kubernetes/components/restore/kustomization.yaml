# Restores a backup instead of bootstrapping when every volume is empty. See docs/restore.md.
#
# Create the Secret zk-restore with ZK_RESTORE_FROM, the AWS_* variables for the store and, optionally,
# ZK_RESTORE_TO_TIME. The pods do not start without the Secret, so that they cannot bootstrap an empty ensemble.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet, name: zk }
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: zk
      spec:
        template:
          spec:
            containers:
              - name: zookeeper
                envFrom:
                  - secretRef: { name: zk-restore }
                env:
                  - name: ZK_RESTORE_FROM
                    valueFrom:
                      secretKeyRef: { name: zk-restore, key: ZK_RESTORE_FROM }
                volumeMounts:
                  # For files that a variable names, such as AWS_CA_BUNDLE.
                  - { name: restore-credentials, mountPath: /etc/zookeeper/backup, readOnly: true }
            volumes:
              - { name: restore-credentials, secret: { secretName: zk-restore } }
