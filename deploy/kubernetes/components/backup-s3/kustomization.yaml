# Writes a verified backup to object storage every night, and keeps the latest seven. The Secret zk-backup holds the
# destination in BACKUP_DESTINATION, as s3://BUCKET/PREFIX, and any AWS_* variables.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../backup]
patches:
  - patch: |
      $patch: delete
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: zk-backups
  - target: { kind: CronJob, name: zk-backup }
    patch: |
      - op: replace
        path: /spec/jobTemplate/spec/template/spec/containers/0/command/2
        value: --output=$(BACKUP_DESTINATION)
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/envFrom
        value: [{ secretRef: { name: zk-backup } }]
      # The Secret is also mounted, for files that a variable names, such as AWS_CA_BUNDLE.
      - op: replace
        path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts
        value: [{ name: credentials, mountPath: /etc/zookeeper/backup, readOnly: true }]
      - op: replace
        path: /spec/jobTemplate/spec/template/spec/volumes
        value: [{ name: credentials, secret: { secretName: zk-backup } }]
