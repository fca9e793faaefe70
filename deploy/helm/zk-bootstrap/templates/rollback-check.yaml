{{- include "zk.defaults" . -}}
{{- $membership := include "zk.membership" . -}}
{{- $configMap := printf "%s-static-size" (include "zk.fullname" .) -}}
# helm rollback renders no templates, so it skips the chart's validation. It runs this hook of the target revision while
# the ConfigMap of the current revision is still in place.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "zk.fullname" . }}-rollback
  {{- include "zk.metadata" (list . dict (dict
    "helm.sh/hook" "pre-rollback"
    "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
    "helm.sh/hook-output-log-policy" "hook-failed"
  )) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 120
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- include "zk.jobLabels" (list . "rollback") | nindent 8 }}
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      {{- with include "zk.imagePullSecrets" . | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- with .Values.security.runAsUser | default (.Values.security.enabled | empty | ternary 1000 0) }}
        runAsUser: {{ int64 . }}
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          image: {{ include "zk.image" . }}
          imagePullPolicy: {{ default .Values.image.pullPolicy .Values.imagePullPolicy }}
          terminationMessagePolicy: FallbackToLogsOnError
          command:
            - bash
            - -c
            - |
              {{- .Files.Get "files/check-rollback.sh" | trim | nindent 14 }}
          env:
            - { name: TARGET_MEMBERSHIP, value: {{ $membership }} }
            - { name: TARGET_SERVERS, value: {{ include "zk.replicas" . | quote }} }
            - name: STATIC_SERVERS
              valueFrom:
                configMapKeyRef: { name: {{ $configMap }}, key: servers, optional: true }
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 64Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
{{- if eq $membership "static" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $configMap }}
  {{- include "zk.metadata" (list . dict dict) | nindent 2 }}
data:
  servers: {{ int .Values.servers | quote }}
{{- end }}
