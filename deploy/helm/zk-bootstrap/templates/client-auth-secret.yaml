{{- /* The passwords of Bitnami's client authentication; see _bitnami-auth.tpl. Like the PVCs, whose ACLs need these users,
the Secret outlives the release. */ -}}
{{- include "zk.defaults" . -}}
{{- range $name, $data := .resolved.authSecrets }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ quote $name }}
  {{- include "zk.metadata" (list $ (dict "app.kubernetes.io/component" "zookeeper") (dict "helm.sh/resource-policy" "keep" "zk-bootstrap/adopted" "true")) | nindent 2 }}
type: Opaque
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
