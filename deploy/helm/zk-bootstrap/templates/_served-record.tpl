{{/* Decides whether the release has a served record, and warns if nothing keeps it from starting empty. */}}

{{/* Returns the name of the record's ConfigMap, or nothing. Without persistence, starting empty is expected. */}}
{{- define "zk.servedRecord" -}}
{{- $persistence := .Values.persistence -}}
{{- if and $persistence.enabled $persistence.servedRecord (include "zk.mayGrantRecord" .) -}}
{{- $name := printf "%s-served" (include "zk.fullname" .) -}}
{{- $isRequested := eq (toString $persistence.servedRecord) "always" -}}
{{- if or $isRequested (include "zk.hasAccess" .) -}}
{{- $name -}}
{{- else if not (hasKey (include "zk.variables" . | fromJson) "ZK_SERVED_RECORD") -}}
{{- /* An upgrade that dropped an existing record would let empty servers bootstrap. */ -}}
{{- $owner := lookup "v1" "ConfigMap" .Release.Namespace $name | dig "metadata" "annotations" "meta.helm.sh/release-name" "" -}}
{{- if or (eq $owner .Release.Name) (include "zk.isRecordedByDefault" .) }}{{ $name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if the chart may bind the record's Role. Every pod in the namespace shares the default account, so the
record must not be the reason to give that account a Role. */}}
{{- define "zk.mayGrantRecord" -}}
{{- if or (include "zk.hasAccess" .) (and .Values.rbac.create (ne .Values.serviceAccount.name "default")) }}true{{ end -}}
{{- end -}}

{{/* Non-empty if a static release gets the record without asking for it. A takeover or an explicit membership: static
may run where the servers cannot reach the API server. Running servers keep their account, because a new one lacks what
was given to theirs, such as pull secrets. */}}
{{- define "zk.isRecordedByDefault" -}}
{{- $values := .Values -}}
{{- if and (include "zk.needsStatic" .) (not (or $values.membership $values.migrateFrom)) -}}
{{- $declinesAccount := eq (toJson .resolved.supplied.serviceAccount.create) "false" -}}
{{- $mayAddAccount := not (or $declinesAccount (include "zk.runningPodSpec" .)) -}}
{{- if or $values.serviceAccount.create $values.serviceAccount.name $mayAddAccount }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if the server container needs a token: to read its StatefulSet, or for a served record. */}}
{{- define "zk.serverUsesApi" -}}
{{- if or (ne (include "zk.membership" .) "static") (include "zk.servedRecord" .) .Values.settings.ZK_SERVED_RECORD }}true{{ end -}}
{{- end -}}

{{- define "zk.servedRecordProblems" -}}
{{- if and (eq (toString .Values.persistence.servedRecord) "always") (not (include "zk.mayGrantRecord" .)) }}
{{- template "zk.problem" (list "persistence.servedRecord is always, but the chart cannot bind a Role with rbac.create: false or serviceAccount.name: default" "remove that value; or remove persistence.servedRecord, and provide your own record (see docs/platforms.md#restricted-namespaces)") }}
{{- end }}
{{- end -}}

{{- define "zk.servedRecordNotes" -}}
{{- $settings := include "zk.variables" . | fromJson -}}
{{- $isExisting := eq (toString $settings.ZK_ENSEMBLE_STATE) "existing" -}}
{{- $isProtected := or (include "zk.servedRecord" .) $settings.ZK_SERVED_RECORD $isExisting .Values.restore.from -}}
{{- if and .Values.persistence.enabled (not $isProtected) }}
{{- $value := include "zk.mayGrantRecord" . | empty | ternary "settings.ZK_ENSEMBLE_STATE=existing" "persistence.servedRecord=always" }}

Warning: if every volume is lost, this release starts again with no data. To make it wait for a restore instead, upgrade
with --set {{ include "zk.valuePrefix" . }}{{ $value }} once the pods are ready. See docs/startup.md#the-served-record.
{{- end -}}
{{- end -}}
