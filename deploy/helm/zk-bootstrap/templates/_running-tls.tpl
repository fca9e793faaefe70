{{/* Keeps an upgrade that turns on client TLS from cutting off the clients. The rollout check cannot do this, because
its rejection leaves a failed release. */}}

{{/* Returns what can configure the servers of a pod spec, as text: the commands, a NAME=VALUE line for each variable, and
the entries of the ConfigMaps and Secrets that the pod uses. Takes (list ROOT POD_SPEC). The text can contain passwords,
so it must never be rendered. */}}
{{- define "zk.podConfiguration" -}}
{{- $namespace := (first .).Release.Namespace -}}
{{- $spec := last . -}}
{{- $sources := default list $spec.volumes -}}
{{- range $spec.volumes }}{{ $sources = concat $sources (dig "projected" "sources" list .) }}{{ end -}}
{{- range concat (default list $spec.initContainers) (default list $spec.containers) }}
{{ join " " .command }} {{ join " " .args }}
{{- $sources = concat $sources (default list .envFrom) }}
{{- range .env }}
{{ .name }}={{ empty .valueFrom | ternary (get . "value") "unknown" }}
{{- with .valueFrom }}{{ $sources = append $sources . }}{{ end }}
{{- end }}
{{- end }}
{{- range $sources }}
{{- with or .configMap .configMapRef .configMapKeyRef }}
{{- range $key, $value := (lookup "v1" "ConfigMap" $namespace .name).data }}
{{ $key }}={{ $value }}
{{- end }}
{{- end }}
{{- with or .secret .secretRef .secretKeyRef }}
{{- range $key, $value := (lookup "v1" "Secret" $namespace (or .secretName .name)).data }}
{{ $key }}={{ b64dec $value }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Non-empty if the live release has TLS for a purpose, client or quorum, under any image; takes (list ROOT PURPOSE).
Pod 0 is replaced last, so it still has TLS after an upgrade has removed it from the StatefulSet by mistake. */}}
{{- define "zk.runsWithTls" -}}
{{- $root := first . -}}
{{- $switches := dict
  "client" "ZK_TLS_DIR|SECURE_CLIENT_PORT|ZOO_TLS_CLIENT_ENABLE|CLIENT_PORT_UNIFICATION|secureClientPort|client[._]portUnification|ssl[._]keyStore[._]location"
  "quorum" "ZK_QUORUM_TLS_DIR|ZOO_TLS_QUORUM_ENABLE|SSL_QUORUM|sslQuorum"
-}}
{{- $isOn := printf "(?im)^[^#\\n]*(%s)[ \\t]*[=:]" (get $switches (last .)) -}}
{{- $isOff := printf "(?im)(%s)[ \\t]*[=:][ \\t]*((false|no|0)\\b|$)" (get $switches (last .)) -}}
{{- $hasTls := false -}}
{{- $spec := include "zk.runningPodSpec" $root | fromYaml -}}
{{- /* The variables come first, so that an upgrade of a release with this chart's TLS reads no other object. */ -}}
{{- range (include "zk.runningContainer" $root | fromYaml).env -}}
{{- if eq .name (eq (last $) "client" | ternary "ZK_TLS_DIR" "ZK_QUORUM_TLS_DIR") }}{{ $hasTls = true }}{{ end -}}
{{- end -}}
{{- if not $hasTls -}}
{{- $pod := lookup "v1" "Pod" $root.Release.Namespace (print (include "zk.fullname" $root) "-0") -}}
{{- $text := print (include "zk.podConfiguration" (list $root $spec)) (include "zk.podConfiguration" (list $root (default dict $pod.spec))) -}}
{{- $hasTls = regexReplaceAll $isOff $text "" | regexMatch $isOn -}}
{{- end -}}
{{- if $hasTls }}true{{ end -}}
{{- end -}}

{{/* The Services drop the plaintext port immediately, while no pod serves TLS yet. */}}
{{- define "zk.newTlsProblems" -}}
{{- $client := .Values.tls.client -}}
{{- $quorum := .Values.tls.quorum -}}
{{- if and (or $client.secretName $client.volume) (eq $client.mode "require") (include "zk.running" . | fromYaml).readyReplicas (not (include "zk.runsWithTls" (list . "client"))) }}
{{- $prefix := include "zk.valuePrefix" . }}
{{- $modes := print $prefix "tls.client.mode=allow" }}
{{- if and (or $quorum.secretName $quorum.volume) (not (include "zk.runsWithTls" (list . "quorum"))) }}
{{- $modes = print $modes " and " $prefix "tls.quorum.mode=accept" }}
{{- end }}
{{- template "zk.problem" (list (printf "tls.client.mode is require, but the StatefulSet %s serves its clients without TLS; the Services would drop the plaintext port immediately and cut them off" (include "zk.fullname" .)) (printf "set %s, and then continue with docs/tls.md#enable-tls-on-a-running-ensemble" $modes)) }}
{{- end }}
{{- end -}}
