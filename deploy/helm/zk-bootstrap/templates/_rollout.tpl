{{/* Describes this revision to the rollout check; see files/rollout-check. */}}

{{/* Returns a checksum of the pod template. Each pod carries it as an annotation, so the check can tell which pods a
revision would replace. */}}
{{- define "zk.templateChecksum" -}}
{{- $context := merge (dict "omitChecksum" true) . -}}
{{- $statefulSet := include (print .Template.BasePath "/statefulset.yaml") $context | fromYaml -}}
{{- dig "spec" "template" dict $statefulSet | toJson | sha256sum | trunc 16 -}}
{{- end -}}

{{/* Returns the Revision of files/rollout-check/decide.ts as YAML. */}}
{{- define "zk.rolloutTarget" -}}
replicas: {{ include "zk.replicas" . }}
observers: {{ int .Values.observers }}
checksum: {{ include "zk.templateChecksum" . | quote }}
{{- if eq (sub .Values.servers .Values.observers) 2 }}
isPair: true
{{- end }}
{{- if eq (include "zk.membership" .) "static" }}
staticServers: {{ int .Values.servers }}
{{- end }}
{{- with include "zk.partition" . }}
partition: {{ . }}
{{- end }}
{{- end -}}

{{/* Returns the lowest ordinal that a rolling update replaces, or nothing if the StatefulSet uses OnDelete. */}}
{{- define "zk.partition" -}}
{{- if and (eq .Values.updateStrategy.type "RollingUpdate") (not .Values.diagnosticMode) -}}
{{- get .Values.updateStrategy "rollingUpdate" | default dict | dig "partition" 0 | int -}}
{{- end -}}
{{- end -}}

{{/* Returns the path of this chart's values in its parent charts, such as "zookeeper.". It is empty without a parent. */}}
{{- define "zk.valuePrefix" -}}
{{- range dir .Template.BasePath | splitList "/charts/" | rest }}{{ . }}.{{ end -}}
{{- end -}}
