{{/* Resolves the membership mode, the replica count and the token that a pod needs to detect a scale-down. */}}

{{/* Returns the live StatefulSet's replica counts, immutable fields, ZK_REPLICAS and ZK_MEMBERSHIP as YAML. The result is
empty during an install, and when Helm renders without cluster access, as it does under Argo CD. */}}
{{- define "zk.running" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "zk.fullname" .) -}}
replicas: {{ .spec.replicas }}
readyReplicas: {{ dig "status" "readyReplicas" 0 . }}
retainsAccess: {{ dig "metadata" "annotations" "zk-bootstrap/retains-access" "false" . }}
selector: {{ .spec.selector.matchLabels | toJson }}
podManagementPolicy: {{ .spec.podManagementPolicy }}
claims: {{ get .spec "volumeClaimTemplates" | default list | toJson }}
{{- range .spec.template.spec.containers }}
{{- if eq .name "zookeeper" }}
{{- range .env }}
{{- if has .name (list "ZK_REPLICAS" "ZK_MEMBERSHIP") }}
{{ .name }}: {{ get . "value" | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
{{- end -}}

{{/* Returns static, dynamic or auto. An existing release keeps its mode. A new release uses auto, unless a value
requires static membership. */}}
{{- define "zk.membership" -}}
{{- $running := include "zk.running" . | fromYaml -}}
{{- if .Values.membership -}}
{{- .Values.membership -}}
{{- else if $running -}}
{{- default "static" (get $running "ZK_MEMBERSHIP") -}}
{{- else -}}
{{- include "zk.needsStatic" . | empty | ternary "auto" "static" -}}
{{- end -}}
{{- end -}}

{{/* Returns the name of a value that is incompatible with dynamic membership, or nothing. */}}
{{- define "zk.needsStatic" -}}
{{- if and .Values.auth.require (not (has "digest" .Values.auth.require)) -}}
auth.require
{{- else if hasKey .Values.settings "ZK_GROUPS" -}}
settings.ZK_GROUPS
{{- else if hasKey .Values.settings "ZK_WEIGHTS" -}}
settings.ZK_WEIGHTS
{{- end -}}
{{- end -}}

{{/* Returns ZK_REPLICAS. The variable is part of the pod template, so changing it restarts every pod. With dynamic
membership it therefore keeps its bootstrap value when the ensemble is scaled. */}}
{{- define "zk.bootstrapServers" -}}
{{- $running := include "zk.running" . | fromYaml -}}
{{- if eq (include "zk.membership" .) "static" -}}
{{- int .Values.servers -}}
{{- else -}}
{{- default (default .Values.servers (get $running "ZK_REPLICAS")) .Values.bootstrapServers | int -}}
{{- end -}}
{{- end -}}

{{/* Returns spec.replicas. An upgrade must not override the replica count that an autoscaler has set. */}}
{{- define "zk.replicas" -}}
{{- $running := include "zk.running" . | fromYaml -}}
{{- if and .Values.autoscaling.enabled (hasKey $running "replicas") -}}
{{- int $running.replicas -}}
{{- else -}}
{{- int .Values.servers -}}
{{- end -}}
{{- end -}}

{{/* A dynamic member needs up to 60 seconds to leave. A lower value is raised rather than rejected if the chart chose
the membership mode. */}}
{{- define "zk.gracePeriod" -}}
{{- $seconds := default 30 .Values.terminationGracePeriodSeconds | int -}}
{{- eq (include "zk.membership" .) "static" | ternary $seconds (max $seconds 60) -}}
{{- end -}}

{{/* Mounts the server's token at the standard Kubernetes path. */}}
{{- define "zk.tokenMount" -}}
- { name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
{{- end -}}

{{- define "zk.tokenVolume" -}}
- name: api-access
  projected:
    sources:
      - serviceAccountToken: { path: token, expirationSeconds: 3600 }
      - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
      - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
{{- end -}}

{{- define "zk.membershipProblems" -}}
{{- $values := .Values -}}
{{- $servers := int $values.servers -}}
{{- $membership := include "zk.membership" . -}}
{{- $running := include "zk.running" . | fromYaml -}}
{{- $previousMembership := default "static" (get $running "ZK_MEMBERSHIP") -}}
{{- if eq $membership "static" }}
{{- if $values.bootstrapServers }}
{{- template "zk.problem" (list (printf "bootstrapServers is %d, which has no effect with membership: static" (int $values.bootstrapServers)) "remove it, or set membership: dynamic") }}
{{- end }}
{{- if $values.autoscaling.enabled }}
{{- template "zk.problem" (list "autoscaling.enabled needs membership: dynamic; with a static member list added pods could not join" "set membership: dynamic, and when all pods have it, autoscaling.enabled") }}
{{- end }}
{{- else if and $values.membership $values.terminationGracePeriodSeconds (lt (int $values.terminationGracePeriodSeconds) 60) }}
{{- template "zk.problem" (list (printf "terminationGracePeriodSeconds is %d; with membership: %s a server needs up to 60 seconds to leave the ensemble" (int $values.terminationGracePeriodSeconds) $membership) "remove it, or set it to 60 or more") }}
{{- end }}
{{- with include "zk.needsStatic" . }}
{{- if ne $membership "static" }}
{{- template "zk.problem" (list (printf "%s cannot be combined with membership: %s; the servers would refuse to start" . $membership) (printf "set membership: static, or remove %s" .)) }}
{{- end }}
{{- end }}
{{- if and $running (ne $membership $previousMembership) (ne $servers (int $running.replicas)) }}
{{- template "zk.problem" (list (printf "membership changes from %s to %s, and the number of servers from %d to %d; changing both in one upgrade could lose the quorum" $previousMembership $membership (int $running.replicas) $servers) (printf "first upgrade with servers: %d, and when all pods are replaced and ready, with servers: %d" (int $running.replicas) $servers)) }}
{{- end }}
{{- /* Another chart's StatefulSet has no ZK_REPLICAS. */}}
{{- $staticServers := get $running "ZK_REPLICAS" | default (get $running "replicas") | int }}
{{- if and $staticServers (eq $membership "static") (eq $previousMembership "static") (ne $servers $staticServers) }}
{{- $switchToDynamicFix := printf "upgrade with membership: dynamic and servers: %d, and when all pods are replaced and ready, with servers: %d" $staticServers $servers }}
{{- if lt $servers (sub $staticServers 1) }}
{{- /* The steps to a single server pass through two voters, which only a takeover allows. */}}
{{- $stepwiseFix := or (gt $servers 1) $values.migrateFrom | empty | ternary "" (printf "; or remove one server at a time, servers: %d first" (sub $staticServers 1)) }}
{{- template "zk.problem" (list (printf "the number of servers changes from %d to %d in one step, which is unsafe with a static member list" $staticServers $servers) (print $switchToDynamicFix $stepwiseFix)) }}
{{- else if and (gt $servers $staticServers) (ne $values.updateStrategy.type "OnDelete") }}
{{- template "zk.problem" (list (printf "the number of servers changes from %d to %d with a static member list; the rolling update would stall at its first pod" $staticServers $servers) (printf "%s; or set updateStrategy.type: OnDelete and delete all existing pods together (see docs/scaling.md)" $switchToDynamicFix)) }}
{{- end }}
{{- end }}
{{- with $values.autoscaling }}
{{- if and .enabled (gt (int .minReplicas) (int .maxReplicas)) }}
{{- template "zk.problem" (list (printf "autoscaling.minReplicas is %d, more than autoscaling.maxReplicas, %d" (int .minReplicas) (int .maxReplicas)) "swap them") }}
{{- end }}
{{- end }}
{{- end -}}
