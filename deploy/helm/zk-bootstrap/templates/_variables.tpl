{{/* Returns the variables of settings and extraEnv as a JSON map. An entry with valueFrom has an empty value. */}}
{{- define "zk.variables" -}}
{{- $variables := deepCopy .Values.settings -}}
{{- range .Values.extraEnv }}{{ $_ := set $variables (get . "name") (get . "value") }}{{ end -}}
{{- toJson $variables -}}
{{- end -}}
