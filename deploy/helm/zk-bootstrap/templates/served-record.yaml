{{- include "zk.defaults" . -}}
{{- with include "zk.servedRecord" . -}}
# The servers record here that the ensemble has served, after which empty volumes wait instead of bootstrapping.
# The chart sets no data, so that upgrades and rollbacks keep the record.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ . }}
  {{- include "zk.metadata" (list $ dict dict) | nindent 2 }}
---
# The record has its own Role, so that a rollback to a static revision leaves the Role that terminating pods need intact.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ . }}
  {{- include "zk.metadata" (list $ dict dict) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ . }}]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ . }}
  {{- include "zk.metadata" (list $ dict dict) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "zk.serviceAccount" $ | quote }}
{{- end }}
