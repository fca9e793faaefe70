{{/* The servers' jute.maxbuffer in bytes, or empty if the values do not set it. A JVM flag overrides ZK_MAX_BUFFER. */}}
{{- define "zk.maxBuffer" -}}
{{- $variables := include "zk.variables" . | fromJson }}
{{- $flag := values $variables | sortAlpha | join " " | regexFind `(^|\s|-D)jute\.maxbuffer=(0x[[:xdigit:]]+|\d+)(\s|$)` }}
{{- $size := get $variables "ZK_MAX_BUFFER" | toJson | lower }}
{{- if $flag }}
{{- $flag | trim | splitList "=" | last }}
{{- else if regexMatch `0x[[:xdigit:]]+` $size }}
{{- regexFind `0x[[:xdigit:]]+` $size }}
{{- else if regexMatch `\d` $size }}
{{- $unit := get (dict "" 1 "k" 1024 "m" 1048576) (regexFind "[km]" $size) }}
{{- mul (regexFind `\d+` $size) $unit }}
{{- end }}
{{- end }}
