{{/* Resolves the requests, limits and heap of the servers. */}}

{{/* Takes (list ROOT TABLE). In .Values.resources, Helm has merged the supplied entries with the placeholders of
values.yaml, and has dropped each placeholder that the user set to null. */}}
{{- define "zk.resolveResources" -}}
{{- $root := first . -}}
{{- $merged := default dict $root.Values.resources -}}
{{- $resources := deepCopy $merged -}}
{{- range $amounts := values (pick $resources "requests" "limits") -}}
{{- range $name, $amount := $amounts -}}
{{- if has (toJson $amount) (list "null" "\"default\"") }}{{ $_ := unset $amounts $name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- if not (last .) -}}
{{- include "zk.addDefaultResources" (list $root $resources $merged) -}}
{{- else -}}
{{- if not (values $resources | compact) -}}
{{- $resources = include "zk.previousResources" (list $root (last .) $merged) | fromYaml -}}
{{- end -}}
{{- range $key, $amounts := $resources }}{{ if not $amounts }}{{ $_ := unset $resources $key }}{{ end }}{{ end -}}
{{- end -}}
{{- $_ := set $root.Values "resources" $resources -}}
{{- end -}}

{{/* Replaces each remaining placeholder; takes (list ROOT RESOURCES MERGED). A default request is lowered to the limit,
because Kubernetes rejects a pod that requests more. */}}
{{- define "zk.addDefaultResources" -}}
{{- $resources := index . 1 -}}
{{- $defaults := (first .).resolved.nativeDefaults.resources -}}
{{- range $kind := list "limits" "requests" -}}
{{- range $name, $default := get $defaults $kind -}}
{{- if include "zk.isPlaceholder" (list (last $) (print $kind "." $name)) -}}
{{- $_ := set (get $resources $kind) $name $default -}}
{{- end -}}
{{- if and (eq $kind "requests") (eq (dig $kind $name "" $resources | toString) $default) (include "zk.requestExceedsLimit" (list $resources $name)) -}}
{{- $_ := set $resources.requests $name (get $resources.limits $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Returns the resources of a takeover whose values set none, as YAML; takes (list ROOT TABLE MERGED). A default limit
could be too low for the data, so a limit comes only from a named preset or from the running servers. */}}
{{- define "zk.previousResources" -}}
{{- $root := first . -}}
{{- $table := index . 1 -}}
{{- $merged := last . -}}
{{- $running := include "zk.runningResources" $root | fromYaml -}}
{{- $resources := dict "requests" $table.requests -}}
{{- with $root.resolved.derived.resourcesPreset -}}
{{- $resources = get $table.resourcesPresets . -}}
{{- else -}}
{{- if $running -}}
{{- $resources = $running.resources -}}
{{- else if not (or $merged $table.resourcesPresets) -}}
{{- $resources = dict -}}
{{- end -}}
{{- end -}}
{{- /* A missing placeholder was set to null, unless all are missing, as in the other chart's reused values. */ -}}
{{- if values $merged | compact -}}
{{- range $path := list "requests.cpu" "requests.memory" "limits.memory" -}}
{{- if eq (include "zk.valueAt" (list $merged $path)) "[]" }}{{ include "zk.removeAt" (list $resources $path) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}

{{/* Returns `resources: ...` for the running servers, or nothing if Helm finds none. */}}
{{- define "zk.runningResources" -}}
{{- with include "zk.runningContainer" . | fromYaml -}}
resources: {{ default dict .resources | toJson }}
{{- end -}}
{{- end -}}

{{/* Keeps the heap of a takeover if it fits in the memory limit; otherwise the heap follows the limit. Takes
(list ROOT TABLE). As in the other images, -Xmx among the JVM flags takes precedence. */}}
{{- define "zk.keepPreviousHeap" -}}
{{- $root := first . -}}
{{- $values := $root.Values -}}
{{- $theirs := get $root.resolved.sources "heap" -}}
{{- if or $theirs (not $values.heap) -}}
{{- $heap := default (last .).heap $values.heap -}}
{{- $limit := dig "limits" "memory" "" $values.resources -}}
{{- $limitBytes := include "zk.quantityBytes" $limit | int64 -}}
{{- if contains "-Xmx" (get $values.settings "ZK_JVM_FLAGS" | toString) -}}
{{- $heap = "" -}}
{{- else if and $limitBytes (ge (include "zk.heapBytes" $heap | int64) $limitBytes) -}}
{{- include "zk.warn" (list $root (printf "the previous heap of %s does not fit in the memory limit of %v, so the heap follows the limit. To keep it, raise resources.limits.memory." $heap $limit)) -}}
{{- $heap = "" -}}
{{- end -}}
{{- $_ := set $values "heap" $heap -}}
{{- end -}}
{{- end -}}
