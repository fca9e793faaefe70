{{- include "zk.defaults" . -}}
# The connect string of each port that is open to clients. Applications read it; the servers do not.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "zk.fullname" . }}-connect
  {{- include "zk.metadata" (list . dict dict) | nindent 2 }}
data:
  {{- range include "zk.clientPorts" . | fromYamlArray }}
  {{ eq .name "client" | ternary "plaintext" "tls" }}: {{ include "zk.connectString" (list $ .) | quote }}
  {{- end }}
