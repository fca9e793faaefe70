{{- include "zk.defaults" . -}}
{{- if include "zk.hasAccess" . -}}
# A terminating pod reads its StatefulSet's spec.replicas to distinguish a scale-down from a restart.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "zk.fullname" . | quote }}
  {{- include "zk.metadata" (list . dict (include "zk.keepAccess" . | fromYaml)) | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "zk.fullname" . | quote }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "zk.fullname" . | quote }}
  {{- include "zk.metadata" (list . dict (include "zk.keepAccess" . | fromYaml)) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "zk.fullname" . | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "zk.serviceAccount" . | quote }}
{{- end }}
