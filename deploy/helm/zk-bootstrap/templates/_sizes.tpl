{{/* Converts sizes to numbers for comparison. Each parser returns nothing if its input is not a valid size. */}}

{{/* Parses a Kubernetes quantity, such as 2Gi, 500M or 1073741824. */}}
{{- define "zk.quantityBytes" -}}
{{- $text := kindIs "float64" . | ternary (printf "%.0f" (float64 .)) (toString .) -}}
{{- if regexMatch "^[0-9]+([.][0-9]+)?([KMGTP]i|[kMGTP])?$" $text -}}
{{- $unit := regexFind "[A-Za-z]+$" $text -}}
{{- $bytes := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- mulf (trimSuffix $unit $text | float64) (get $bytes $unit) | int64 -}}
{{- end -}}
{{- end -}}

{{/* Parses a JVM heap size, such as 512m or 2G. */}}
{{- define "zk.heapBytes" -}}
{{- $text := lower (toString .) -}}
{{- if regexMatch "^[1-9][0-9]*[kmgt]?$" $text -}}
{{- $unit := regexFind "[a-z]$" $text -}}
{{- mul (trimSuffix $unit $text | int64) (get (dict "" 1 "k" 1024 "m" 1048576 "g" 1073741824 "t" 1099511627776) $unit | int64) -}}
{{- end -}}
{{- end -}}

{{/* Parses a CPU quantity, such as 250m or 0.5, into millicores. */}}
{{- define "zk.millicores" -}}
{{- $text := toString . -}}
{{- if regexMatch "^[0-9]*[.]?[0-9]+m?$" $text -}}
{{- mulf (trimSuffix "m" $text | float64) (hasSuffix "m" $text | ternary 1 1000) | int64 -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if a request is above its limit; takes (list RESOURCES NAME), where NAME is cpu or a resource in bytes. */}}
{{- define "zk.requestExceedsLimit" -}}
{{- $name := last . -}}
{{- $parser := eq $name "cpu" | ternary "zk.millicores" "zk.quantityBytes" -}}
{{- $request := first . | dig "requests" $name "" | include $parser | int64 -}}
{{- $limit := first . | dig "limits" $name "" | include $parser | int64 -}}
{{- if and $limit (gt $request $limit) }}true{{ end -}}
{{- end -}}
