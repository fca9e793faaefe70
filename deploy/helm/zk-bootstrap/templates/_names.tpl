{{/* Defines names and labels. They match the incubator chart, so that an upgrade from it adopts its PVCs and pods. */}}

{{/* Other charts take their name from a dependency's alias, which Helm puts in .Chart.Name. */}}
{{- define "zk.name" -}}
{{- $usesAlias := and .Values.migrateFrom (ne .Chart.Name "zk-bootstrap") -}}
{{- .Values.nameOverride | default (empty $usesAlias | ternary "zookeeper" .Chart.Name) -}}
{{- end -}}

{{/* A Service name cannot contain the dots that a release name can. Bitnami's chart replaces them in the same way. */}}
{{- define "zk.fullname" -}}
{{- $release := replace "." "-" .Release.Name -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else if contains (include "zk.name" .) $release -}}
{{- $release -}}
{{- else -}}
{{- printf "%s-%s" $release (include "zk.name" .) -}}
{{- end -}}
{{- end -}}

{{- define "zk.headless" -}}
{{- include "zk.fullname" . }}-headless
{{- end -}}

{{/* A CronJob name has at most 52 characters. The hash keeps truncated names distinct. */}}
{{- define "zk.backupName" -}}
{{- $name := include "zk.fullname" . -}}
{{- if gt (len $name) 45 }}{{ $name = printf "%s-%s" (trunc 38 $name) (sha256sum $name | trunc 6) }}{{ end -}}
{{- $name }}-backup
{{- end -}}

{{/* The pods that the backup job tries, separated by commas and starting at backup.ordinal. */}}
{{- define "zk.backupPods" -}}
{{- $servers := int .Values.servers -}}
{{- $pods := list -}}
{{- range $offset := until $servers -}}
{{- $pods = append $pods (printf "%s-%d" (include "zk.fullname" $) (mod (add $.Values.backup.ordinal $offset) $servers)) -}}
{{- end -}}
{{- join "," $pods -}}
{{- end -}}

{{/* The labels that select the pods. */}}
{{- define "zk.selector" -}}
{{- with .resolved.selector -}}
{{- toYaml . -}}
{{- else -}}
app: {{ include "zk.name" . | quote }}
release: {{ .Release.Name | quote }}
{{- end -}}
{{- end -}}

{{/* The pod selector in the form that kubectl and the API accept. */}}
{{- define "zk.labelSelector" -}}
{{- include "zk.selector" . | fromYaml | include "zk.formatLabels" -}}
{{- end -}}

{{- define "zk.formatLabels" -}}
{{- $pairs := list -}}
{{- range $name, $value := . }}{{ $pairs = append $pairs (printf "%s=%s" $name $value) }}{{ end -}}
{{- join "," $pairs -}}
{{- end -}}

{{/* The pod labels that the chart sets. They omit the chart version, because a label change restarts the pods. */}}
{{- define "zk.ownPodLabels" -}}
{{- $recommended := dict "app.kubernetes.io/name" (include "zk.name" .) "app.kubernetes.io/instance" .Release.Name -}}
{{- merge (include "zk.selector" . | fromYaml) $recommended | toYaml -}}
{{- end -}}

{{- define "zk.ownLabels" -}}
{{ include "zk.ownPodLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{- define "zk.podLabels" -}}
{{- mergeOverwrite (deepCopy .Values.commonLabels) .Values.podLabels (include "zk.ownPodLabels" . | fromYaml) | toYaml -}}
{{- end -}}

{{/* Renders an object's labels and annotations; takes (list ROOT LABELS ANNOTATIONS). The arguments override the chart's
labels. That is safe because the chart selects only pods, and useful because the Prometheus Operator selects by release. */}}
{{- define "zk.metadata" -}}
{{- $root := first . -}}
{{- $labels := index . 1 -}}
{{- $annotations := index . 2 -}}
labels:
  {{- mergeOverwrite (deepCopy $root.Values.commonLabels) (include "zk.ownLabels" $root | fromYaml) $labels | toYaml | nindent 2 }}
{{- with mergeOverwrite (deepCopy $root.Values.commonAnnotations) $annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Returns the comma-separated server addresses; takes (list ROOT DOMAIN_SUFFIX PORT). The suffix is appended to the
name of the headless Service. */}}
{{- define "zk.addresses" -}}
{{- $root := first . -}}
{{- $servers := list -}}
{{- range $ordinal := until (include "zk.replicas" $root | int) -}}
{{- $servers = append $servers (printf "%s-%d.%s%s:%d" (include "zk.fullname" $root) $ordinal (include "zk.headless" $root) (index $ 1) (index $ 2 | int)) -}}
{{- end -}}
{{- join "," $servers -}}
{{- end -}}

{{/* The servers' addresses for clients without TLS. */}}
{{- define "zk.servers" -}}
{{- include "zk.addresses" (list . "" .Values.clientPort) -}}
{{- end -}}

{{/* The connect string for clients in the cluster: the Service of each pod if those exist, or else the shared Service.
Takes (list ROOT PORT), where PORT is an entry of zk.clientPorts. */}}
{{- define "zk.connectString" -}}
{{- $root := first . -}}
{{- $name := include "zk.fullname" $root -}}
{{- $suffix := printf ".%s:%d" $root.Release.Namespace (int (last .).servicePort) -}}
{{- if $root.Values.podServices.enabled -}}
{{- range $ordinal := until (include "zk.replicas" $root | int) }}{{ if $ordinal }},{{ end }}{{ $name }}-{{ $ordinal }}-client{{ $suffix }}{{ end -}}
{{- else -}}
{{- $name }}{{ $suffix -}}
{{- end -}}
{{- end -}}

{{/* Renders the IP family fields for both Services, if the values are set. */}}
{{- define "zk.ipFamilies" -}}
{{- with .Values.service.ipFamilyPolicy }}
ipFamilyPolicy: {{ . }}
{{- end }}
{{- with .Values.service.ipFamilies }}
ipFamilies: {{ toJson . }}
{{- end }}
{{- end -}}

{{- define "zk.maxClientConnections" -}}
{{- hasKey .Values "clientCnxns" | ternary .Values.clientCnxns .Values.maxClientConnections | int64 -}}
{{- end -}}
