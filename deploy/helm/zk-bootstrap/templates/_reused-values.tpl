{{/* Handles `helm upgrade --reuse-values`, which renders these templates with the values.yaml of the installed chart. */}}

{{/* Earlier charts had the native defaults in values.yaml, so they arrive as if the user had set them, and would override
the defaults of migrateFrom. Resets each of them to its null or placeholder. */}}
{{- define "zk.resetEarlierDefaults" -}}
{{- if include "zk.predatesNativeDefaults" . -}}
  {{- $paths := concat
    (list "persistence.claimName" "persistence.mountPath" "persistence.logs.claimName" "zoneSpread")
    (list "security.runAsUser" "security.fsGroup" "networkPolicy.clients" "networkPolicy.metrics")
    (include "zk.resettableResources" . | fromYamlArray) -}}
  {{- range $path := $paths -}}
    {{- if include "zk.isSameAt" (list $.Values $path $.resolved.nativeDefaults) -}}
      {{- include "zk.copyAt" (list $.Values $path $.resolved.commonDefaults) -}}
    {{- end -}}
  {{- end -}}
  {{- if .Values.migrateFrom -}}
    {{- include "zk.warn" (list . "the values include an earlier chart's defaults, so a value that equals one of them, such as a memory limit of 2Gi, is treated as unset. To apply it, pass only your own values, and replace --reuse-values with --reset-then-reuse-values.") -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Returns the paths of the resources that may be reset, as a YAML list. If a takeover set only some resources, the
earlier chart added its defaults for the rest. The defaults that its servers run with are kept. */}}
{{- define "zk.resettableResources" -}}
{{- $defaults := .resolved.nativeDefaults -}}
{{- $setsResources := not (deepEqual .Values.resources $defaults.resources) -}}
{{- $running := dict -}}
{{- if and .Values.migrateFrom $setsResources }}{{ $running = include "zk.runningResources" . | fromYaml }}{{ end -}}
{{- $paths := list -}}
{{- range $path := list "resources.requests.cpu" "resources.requests.memory" "resources.limits.memory" -}}
  {{- if not (include "zk.isSameAt" (list $running $path $defaults)) }}{{ $paths = append $paths $path }}{{ end -}}
{{- end -}}
{{- toYaml $paths -}}
{{- end -}}

{{/* Non-empty if the values set three keys that the earlier values.yaml set and the current one leaves null. A test for
a missing key would fail in a subchart, where Helm also merges in the current values.yaml. */}}
{{- define "zk.predatesNativeDefaults" -}}
{{- $kinds := list (kindOf .Values.imagePullPolicy) (kindOf .Values.storageSubPath) (kindOf .Values.zoneSpread) -}}
{{- if not (has "invalid" $kinds) }}true{{ end -}}
{{- end -}}

{{/* Non-empty if the values are older than networkPolicy.metrics, as all values without startupSeconds are. */}}
{{- define "zk.predatesMetricsPolicy" -}}
{{- if not (hasKey .Values "startupSeconds") }}true{{ end -}}
{{- end -}}
