{{/* Decides which ServiceAccounts and Roles the release creates, and which account each component uses. */}}

{{/* Non-empty if the servers may read their StatefulSet. A release that was dynamic retains that Role: Helm 3 cannot roll
back to a revision whose objects exist in the cluster but not in the current revision. */}}
{{- define "zk.hasAccess" -}}
{{- $running := include "zk.running" . | fromYaml -}}
{{- $previousMembership := default "static" (get $running "ZK_MEMBERSHIP") -}}
{{- $needsRole := or (ne (include "zk.membership" .) "static") (ne $previousMembership "static") (get $running "retainsAccess") -}}
{{- if and $needsRole .Values.rbac.create -}}
true
{{- end -}}
{{- end -}}

{{/* Annotations of the ServiceAccount, Role and RoleBinding. On a rollback to a static revision, Helm would delete them
while terminating pods still need them to leave the ensemble. */}}
{{- define "zk.keepAccess" -}}
{{- if include "zk.hasAccess" . -}}
helm.sh/resource-policy: keep
{{- end -}}
{{- end -}}

{{- define "zk.hasServerRole" -}}
{{- if or (include "zk.hasAccess" .) (include "zk.servedRecord" .) }}true{{ end -}}
{{- end -}}

{{/* Non-empty if the release creates a ServiceAccount. Servers that have a Role need an account of their own. */}}
{{- define "zk.createsAccount" -}}
{{- if or .Values.serviceAccount.create (and (include "zk.hasServerRole" .) (not .Values.serviceAccount.name)) -}}
true
{{- end -}}
{{- end -}}

{{/* Never empty: if serviceAccountName is removed, Kubernetes restores it from the deprecated serviceAccount field. */}}
{{- define "zk.serviceAccount" -}}
{{- if include "zk.createsAccount" . -}}
{{- default (include "zk.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "zk.backupServiceAccount" -}}
{{- default (include "zk.backupName" .) .Values.backup.serviceAccount.name -}}
{{- end -}}

{{- define "zk.hasBackups" -}}
{{- if or .Values.backup.enabled .Values.backup.destination }}true{{ end -}}
{{- end -}}

{{/* Non-empty if the release contains a Role other than a hook. Its deployer may therefore manage Roles. */}}
{{- define "zk.hasRole" -}}
{{- if and .Values.rbac.create (or (include "zk.hasServerRole" .) (include "zk.hasBackups" .)) }}true{{ end -}}
{{- end -}}

{{/* Non-empty if the rollout check runs. Without permissions, it would reject every upgrade and rollback. */}}
{{- define "zk.checksRollouts" -}}
{{- with .Values.rolloutCheck }}{{ if and .enabled (or $.Values.rbac.create .serviceAccount.name) }}true{{ end }}{{ end -}}
{{- end -}}

{{- define "zk.accessProblems" -}}
{{- $membership := include "zk.membership" . -}}
{{- if and (not .Values.rbac.create) (ne $membership "static") (not .Values.serviceAccount.name) }}
{{- template "zk.problem" (list (printf "rbac.create is false, but with membership: %s the servers need an account that may read their StatefulSet" $membership) "set serviceAccount.name to such an account (see docs/platforms.md#restricted-namespaces), or set membership: static") }}
{{- end }}
{{- end -}}

{{/* Returns the paragraphs of NOTES.txt about permissions. */}}
{{- define "zk.accessNotes" -}}
{{- if .Values.rbac.create }}
{{- if not (include "zk.hasRole" .) }}

Upgrades, rollbacks and backups can create Roles. If you may not, as with the edit role, set rbac.create: false, and name
existing accounts in rolloutCheck.serviceAccount.name and backup.serviceAccount.name. See docs/platforms.md#restricted-namespaces.
{{- end }}
{{- else }}
{{- if and .Values.rolloutCheck.enabled (not (include "zk.checksRollouts" .)) }}

Warning: upgrades and rollbacks are not checked, because rbac.create is false. Verify that every pod is ready before
each, or set rolloutCheck.serviceAccount.name. See docs/platforms.md#restricted-namespaces.
{{- end }}
{{- if and (include "zk.hasBackups" .) (not .Values.backup.serviceAccount.name) }}

Warning: backups fail until the ServiceAccount {{ include "zk.backupServiceAccount" . }} may exec into the server pods, because rbac.create is
false. Bind a Role to it, or set backup.serviceAccount.name. See docs/platforms.md#restricted-namespaces.
{{- end }}
{{- end }}
{{- end -}}
