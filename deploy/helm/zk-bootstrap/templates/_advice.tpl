{{/* Finds values that work but are inadvisable. They are errors, except in a takeover: that release already runs with
them, and could not correct them in the same upgrade, so NOTES.txt prints them as warnings. */}}

{{- define "zk.inadvisableValues" -}}
{{- $values := .Values -}}
{{- $servers := int $values.servers -}}
{{- $voters := sub $servers $values.observers | int -}}

{{- if eq $voters 2 }}
{{- $alternative := empty $values.observers | ternary "servers: 1" (printf "observers: %d" (sub $values.observers 1)) }}
{{- template "zk.problem" (list (printf "servers is %d, which results in 2 voters; the ensemble loses its quorum if either fails" $servers) (printf "set %s or servers: %d" $alternative (add $servers 1))) }}
{{- else if gt $voters 7 }}
{{- template "zk.problem" (list (printf "servers is %d, which results in %d voters, more than 7; every write waits for %d of them" $servers $voters (add 1 (div $voters 2))) (printf "set observers: %d, which leaves 5 voters" (sub $servers 5))) }}
{{- end }}

{{- if gt (int64 $values.syncTicks) (default 10 $values.initTicks | int64) }}
{{- template "zk.problem" (list (printf "syncTicks is %d, more than initTicks, %d; both are numbers of ticks, not milliseconds" (int64 $values.syncTicks) (default 10 $values.initTicks | int64)) "use the defaults, initTicks 10 and syncTicks 5") }}
{{- else if gt (mul $values.syncTicks $values.tickTimeMs) 60000 }}
{{- template "zk.problem" (list (printf "syncTicks is %d, with tickTimeMs %d more than a minute; a dead follower would stay in the quorum that long" (int64 $values.syncTicks) (int64 $values.tickTimeMs)) "use the defaults, syncTicks 5 and tickTimeMs 2000") }}
{{- end }}

{{- if and (not $values.persistence.enabled) (gt $servers 1) (not $values.persistence.acceptDataLoss) }}
{{- template "zk.problem" (list (printf "persistence.enabled is false with %d servers; all data is lost if a majority of the pods is deleted" $servers) "remove it, or for an ensemble whose data may be lost set persistence.acceptDataLoss: true") }}
{{- end }}

{{- include "zk.inadvisableBudget" . -}}
{{- end -}}
