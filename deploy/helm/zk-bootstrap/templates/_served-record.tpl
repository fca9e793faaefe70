{{/* Decides whether the release has a served record, and warns if nothing keeps it from starting empty. */}}

{{/* Returns the name of the record's ConfigMap, or nothing. Without persistence, starting empty is expected. */}}
{{- define "zk.servedRecord" -}}
{{- if and .Values.persistence.enabled .Values.persistence.servedRecord (include "zk.hasAccess" .) -}}
{{- include "zk.fullname" . }}-served
{{- end -}}
{{- end -}}

{{/* Non-empty if the server container needs a token: to read its StatefulSet, or for a served record. */}}
{{- define "zk.serverUsesApi" -}}
{{- if or (ne (include "zk.membership" .) "static") (include "zk.servedRecord" .) .Values.settings.ZK_SERVED_RECORD }}true{{ end -}}
{{- end -}}

{{- define "zk.servedRecordNotes" -}}
{{- $settings := include "zk.variables" . | fromJson -}}
{{- $isExisting := eq (toString $settings.ZK_ENSEMBLE_STATE) "existing" -}}
{{- $isProtected := or (include "zk.servedRecord" .) $settings.ZK_SERVED_RECORD $isExisting .Values.restore.from -}}
{{- if and .Values.persistence.enabled (not $isProtected) }}

Warning: if every volume is lost, this release starts again with no data. To make it wait for a restore instead, upgrade
with --set {{ include "zk.valuePrefix" . }}settings.ZK_ENSEMBLE_STATE=existing once the pods are ready. See docs/startup.md#the-served-record.
{{- end -}}
{{- end -}}
