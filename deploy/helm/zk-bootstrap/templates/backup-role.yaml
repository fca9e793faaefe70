{{- include "zk.defaults" . -}}
{{- with .Values.backup }}
{{- if or .enabled .destination -}}
{{- $name := include "zk.backupName" $ }}
{{- if not .serviceAccount.name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "zk.metadata" (list $ dict .serviceAccount.annotations) | nindent 2 }}
automountServiceAccountToken: false # the job's pod requests the token itself
{{- end }}
{{- if $.Values.rbac.create }}
---
# The job runs zk-backup in the first server pod that is in the quorum. It therefore mounts no server's PVC, and the pod
# of a failed job can stay for its log.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  {{- include "zk.metadata" (list $ dict dict) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [pods/exec]
    resourceNames: {{ include "zk.backupPods" $ | splitList "," | toJson }}
    verbs: [get, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  {{- include "zk.metadata" (list $ dict dict) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "zk.backupServiceAccount" $ | quote }}
{{- end }}
{{- end }}
{{- end }}
