{{/* Checks that neither a drain nor a rolling update may stop so many servers that the ensemble loses its quorum. */}}

{{- define "zk.disruptionProblems" -}}
{{- $budget := .Values.podDisruptionBudget -}}
{{- if and $budget.enabled (not (kindIs "invalid" .Values.minAvailable)) (not (kindIs "invalid" $budget.maxUnavailable)) }}
{{- template "zk.problem" (list "minAvailable cannot be combined with podDisruptionBudget.maxUnavailable" "remove one of them") }}
{{- end }}
{{- include "zk.maxUnavailableProblems" (list .Values "updateStrategy.rollingUpdate.maxUnavailable") }}
{{- end -}}

{{- define "zk.inadvisableBudget" -}}
{{- $values := .Values -}}
{{- $servers := int $values.servers -}}
{{- $majority := add 1 (div (sub $servers $values.observers) 2) | int -}}
{{- $budget := $values.podDisruptionBudget -}}
{{- $removeFix := "remove it: a drain then evicts one server at a time" -}}
{{- if and $budget.enabled (not (kindIs "invalid" $values.minAvailable)) (kindIs "invalid" $budget.maxUnavailable) }}
{{- $min := include "zk.podCount" (list $values.minAvailable $servers) | int }}
{{- if ge $min $servers }}
{{- template "zk.problem" (list (printf "minAvailable is %v, and there are %d servers; no node with a server could be drained" $values.minAvailable $servers) $removeFix) }}
{{- else if and (gt $servers 1) (lt $min $majority) }}
{{- template "zk.problem" (list (printf "minAvailable is %v, less than the majority of %d; drains could break the quorum" $values.minAvailable $majority) $removeFix) }}
{{- end }}
{{- end }}
{{- include "zk.maxUnavailableProblems" (list $values "podDisruptionBudget.maxUnavailable") }}
{{- end -}}

{{/* Takes (list VALUES PATH). An autoscaler can shrink the ensemble. Even a single server must be allowed to restart. */}}
{{- define "zk.maxUnavailableProblems" -}}
{{- $values := first . -}}
{{- $path := last . -}}
{{- $smallestSize := $values.autoscaling.enabled | ternary (min $values.servers $values.autoscaling.minReplicas) $values.servers | int }}
{{- $tolerated := div (sub $smallestSize $values.observers | add -1) 2 | max 1 }}
{{- range include "zk.valueAt" (list $values $path) | fromJsonArray }}
{{- if gt (include "zk.podCount" (list . $smallestSize) | int) $tolerated }}
{{- template "zk.problem" (list (printf "%s is %v; with %d servers, stopping more than %d could break the quorum" $path . $smallestSize $tolerated) (printf "set it to %d, or remove it" $tolerated)) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Converts a number or a percentage of pods to a number, rounding up; takes (list AMOUNT SERVERS). */}}
{{- define "zk.podCount" -}}
{{- $amount := first . | toString -}}
{{- hasSuffix "%" $amount | ternary (divf (mul (trimSuffix "%" $amount) (last .)) 100 | ceil) $amount | int -}}
{{- end -}}
