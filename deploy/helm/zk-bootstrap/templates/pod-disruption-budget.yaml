{{- include "zk.defaults" . -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "zk.fullname" . | quote }}
  {{- include "zk.metadata" (list . dict dict) | nindent 2 }}
spec:
  {{- if kindIs "invalid" .Values.minAvailable }}
  maxUnavailable: 1 # a drain evicts one server at a time, for any number of servers
  {{- else }}
  minAvailable: {{ int .Values.minAvailable }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "zk.selector" . | nindent 6 }}
