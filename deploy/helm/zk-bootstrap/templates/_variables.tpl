{{/* Returns the variables of settings and extraEnv as a JSON map. An entry with valueFrom has an empty value. */}}
{{- define "zk.variables" -}}
{{- $variables := deepCopy .Values.settings -}}
{{- range .Values.extraEnv }}{{ $_ := set $variables (get . "name") (get . "value") }}{{ end -}}
{{- toJson $variables -}}
{{- end -}}

{{/* Returns a variable's value, or a shell expression if only the pod can resolve it; takes (list ROOT NAME DEFAULT). */}}
{{- define "zk.valueOrExpression" -}}
{{- $root := first . -}}
{{- $name := index . 1 -}}
{{- $variables := include "zk.variables" $root | fromJson -}}
{{- $value := get $variables $name | default "" | toString -}}
{{- if and $value (not (contains "$(" $value)) -}}
{{- $value -}}
{{- else if or (hasKey $variables $name) $root.Values.extraEnvFrom -}}
{{- printf "${%s:-%s}" $name (last .) -}}
{{- else -}}
{{- last . -}}
{{- end -}}
{{- end -}}
