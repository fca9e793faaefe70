{{/* `helm upgrade --reuse-values` renders these templates with the values.yaml of the installed chart, which lacks
every value added since. Each template includes zk.defaults first to fill them in. */}}
{{- define "zk.defaults" -}}
{{- $added := .Files.Get "files/added-values.yaml" | fromYaml -}}
{{- /* Helm removes a key that is set to null. In values that are recent enough to have startupSeconds, a missing
networkPolicy.metrics was removed on purpose, and its default would open the port. */ -}}
{{- if hasKey .Values "startupSeconds" }}{{ $_ := unset $added.networkPolicy "metrics" }}{{ end -}}
{{- include "zk.addMissing" (list .Values $added) -}}
{{- end -}}

{{/* Takes (list VALUES DEFAULTS). Unlike `merge`, it keeps false, 0 and "". Label maps are kept as they are. */}}
{{- define "zk.addMissing" -}}
{{- $values := first . -}}
{{- range $key, $default := last . -}}
{{- if not (hasKey $values $key) -}}
{{- $_ := set $values $key $default -}}
{{- else if and (kindIs "map" $default) (kindIs "map" (get $values $key)) (ne $key "labels") -}}
{{- include "zk.addMissing" (list (get $values $key) $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}
