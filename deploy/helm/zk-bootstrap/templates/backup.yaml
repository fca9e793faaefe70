{{- include "zk.defaults" . -}}
{{- with .Values.backup }}
{{- if .enabled -}}
{{- $fullname := include "zk.fullname" $ }}
{{- $name := include "zk.backupName" $ }}
{{- $pod := printf "%s-%d" $fullname (int .ordinal) }}
{{- $persistence := $.Values.persistence }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  {{- include "zk.metadata" (list $ dict dict) | nindent 2 }}
spec:
  schedule: {{ quote .schedule }}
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
            {{- include "zk.jobLabels" (list $ "backup") | nindent 12 }}
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          {{- with include "zk.imagePullSecrets" $ | trim }}
          {{- . | nindent 10 }}
          {{- end }}
          securityContext: # the user of the server, who may read its data
            {{- if $.Values.security.enabled }}
            runAsNonRoot: true
            {{- with $.Values.security.runAsUser }}
            runAsUser: {{ int64 . }}
            runAsGroup: {{ int64 . }}
            {{- end }}
            {{- with $.Values.security.fsGroup }}
            fsGroup: {{ int64 . }}
            fsGroupChangePolicy: OnRootMismatch
            {{- end }}
            {{- else }}
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            {{- end }}
            seccompProfile:
              type: RuntimeDefault
          affinity: # a volume belongs to one node at a time: that of the server
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels:
                      statefulset.kubernetes.io/pod-name: {{ $pod | quote }}
          {{- with $.Values.tolerations }}
          tolerations:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          containers:
            - name: backup
              image: {{ include "zk.image" $ }}
              imagePullPolicy: {{ default $.Values.image.pullPolicy $.Values.imagePullPolicy }}
              terminationMessagePolicy: FallbackToLogsOnError
              command: [zk-backup, --output=/backups, --keep={{ int .retain }}]
              env:
                - { name: ZK_HOST_NAME, value: {{ $pod }} }
                {{- range $variable := list "ZK_DATA_DIR" "ZK_DATA_LOG_DIR" }}
                {{- with get $.Values.settings $variable }}
                - { name: {{ $variable }}, value: {{ quote . }} }
                {{- end }}
                {{- end }}
              resources:
                requests: { cpu: 100m, memory: 128Mi }
                limits: { memory: 256Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: {{ $persistence.claimName | quote }}
                  mountPath: {{ $persistence.mountPath | quote }}
                  readOnly: true
                  {{- with $.Values.storageSubPath }}
                  subPath: {{ . | quote }}
                  {{- end }}
                {{- if $persistence.logs.enabled }}
                - { name: {{ $persistence.logs.claimName | quote }}, mountPath: {{ $persistence.logs.mountPath | quote }}, readOnly: true }
                {{- end }}
                - { name: backups, mountPath: /backups }
          volumes:
            - name: {{ $persistence.claimName | quote }}
              persistentVolumeClaim: { claimName: {{ $persistence.claimName }}-{{ $pod }} }
            {{- if $persistence.logs.enabled }}
            - name: {{ $persistence.logs.claimName | quote }}
              persistentVolumeClaim: { claimName: {{ $persistence.logs.claimName }}-{{ $pod }} }
            {{- end }}
            - name: backups
              persistentVolumeClaim: { claimName: {{ .claimName | quote }} }
{{- if $.Values.metrics.prometheusRule.enabled }}
---
# From kube-state-metrics.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- with $.Values.metrics.prometheusRule.namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  {{- include "zk.metadata" (list $ $.Values.metrics.prometheusRule.labels dict) | nindent 2 }}
spec:
  groups:
    - name: zookeeper-backup
      rules:
        - alert: ZooKeeperBackupOld
          expr: |
            time() - max(
              kube_cronjob_status_last_successful_time{namespace="{{ $.Release.Namespace }}", cronjob="{{ $name }}"}
              or kube_cronjob_created{namespace="{{ $.Release.Namespace }}", cronjob="{{ $name }}"}
            ) > {{ mul 3600 (int .alertAfterHours) }}
          labels:
            severity: warning
          annotations:
            summary: The last backup of {{ $fullname }} is older than {{ int .alertAfterHours }} hours
            description: {{ printf "Backup jobs are failing or not starting. Run kubectl -n %s create job backup-now --from=cronjob/%s and follow its log." $.Release.Namespace $name }}
{{- end }}
{{- end }}
{{- end }}
