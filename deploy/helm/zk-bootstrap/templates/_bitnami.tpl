{{/* Translates the Bitnami values that depend on each other, and so cannot be rows of files/migrate-from/bitnami.yaml.
Each template reads them from .resolved.derived, changes .Values and returns any problems. */}}

{{- define "zk.bitnami" -}}
{{- include "zk.bitnami.image" . -}}
{{- include "zk.bitnami.volumes" . -}}
{{- include "zk.bitnami.user" . -}}
{{- include "zk.bitnami.heap" . -}}
{{- include "zk.bitnami.commands" . -}}
{{- include "zk.bitnami.scheduling" . -}}
{{- include "zk.bitnami.network" . -}}
{{- include "zk.bitnami.tls" . -}}
{{- include "zk.bitnami.auth" . -}}
{{- end -}}

{{- define "zk.bitnami.image" -}}
{{- with get .resolved.derived "image.registry" -}}
{{- if include "zk.hasRegistry" $.Values.image.repository -}}
{{- template "zk.problem" (list "image.registry is set, but image.repository already includes a registry" "set image.registry: \"\"") -}}
{{- else -}}
{{- $_ := set $.Values.image "repository" (printf "%s/%s" . $.Values.image.repository) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Transaction logs are in the data directory, unless dataLogDir puts them at the root of a second volume. */}}
{{- define "zk.bitnami.volumes" -}}
{{- $persistence := .Values.persistence -}}
{{- if and .resolved.derived.dataLogDir $persistence.enabled }}{{ $_ := set $persistence.logs "enabled" true }}{{ end -}}
{{- if not $persistence.logs.enabled -}}
{{- include "zk.addMissing" (list .Values.settings (dict "ZK_DATA_LOG_DIR" "/var/lib/zookeeper/data")) -}}
{{- end -}}
{{- /* In Bitnami's chart, the global storage class takes precedence. */ -}}
{{- if and .Values.global.storageClass $persistence.useGlobalStorageClass (hasKey .resolved.sources "storageClass") }}{{ $_ := set .Values "storageClass" "" }}{{ end -}}
{{- range .Values.extraVolumeMounts -}}
{{- if regexMatch "^(/bitnami/zookeeper|/opt/bitnami/zookeeper/(conf|lib))(/|$)" (toString .mountPath) -}}
{{- template "zk.problem" (list (printf "extraVolumeMounts has %s, a path that only Bitnami's image reads" .mountPath) "mount it elsewhere and refer to it in settings; the data volume is at /var/lib/zookeeper") -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Without a security context, Bitnami's pods run as the image's user, 1001, unless OpenShift assigns one. This image
starts as root, which runAsNonRoot forbids, so everywhere else the pod must name that user. */}}
{{- define "zk.bitnami.user" -}}
{{- $isOff := dict -}}
{{- range $path, $value := .resolved.derived }}{{ $_ := set $isOff $path (not $value) }}{{ end -}}
{{- if and (or (get $isOff "containerSecurityContext.enabled") (get $isOff "securityContext.enabled")) (include "zk.isOpenShift" .) (include "zk.isDefault" (list . "security.runAsUser")) -}}
{{- $_ := unset .Values.security "runAsUser" -}}
{{- end -}}
{{- if and (get $isOff "securityContext.enabled") (include "zk.isDefault" (list . "security.fsGroup")) -}}
{{- $_ := unset .Values.security "fsGroup" -}}
{{- end -}}
{{- end -}}

{{/* heapSize is in MiB. Its default, which a copy of Bitnami's values.yaml contains, does not conflict with heap. */}}
{{- define "zk.bitnami.heap" -}}
{{- with .resolved.derived.heapSize -}}
{{- if ne (int .) 1024 }}{{ include "zk.assign" (list $ "heapSize" "heap" (printf "%dm" (int .))) }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* Adds the four-letter commands that probes and startup checks need to a custom whitelist. */}}
{{- define "zk.bitnami.commands" -}}
{{- with .resolved.derived.fourlwCommandsWhitelist -}}
{{- $commands := concat (regexFindAll "[^, ]+" . -1) (list "ruok" "srvr" "mntr" "conf" "envi") | uniq -}}
{{- include "zk.assign" (list $ "fourlwCommandsWhitelist" "settings.ZK_4LW_COMMANDS_WHITELIST" (has "*" $commands | ternary "*" (join ", " $commands))) -}}
{{- end -}}
{{- end -}}

{{/* A custom affinity replaces all presets, and custom spread constraints are the only ones. */}}
{{- define "zk.bitnami.scheduling" -}}
{{- $derived := .resolved.derived -}}
{{- $type := get $derived "nodeAffinityPreset.type" -}}
{{- if .Values.affinity -}}
{{- $isPreset := or (hasKey .resolved.sources "antiAffinity") (include "zk.isDefault" (list . "antiAffinity")) -}}
{{- if $isPreset }}{{ $_ := set .Values "antiAffinity" "none" }}{{ end -}}
{{- else if $type -}}
{{- $expression := dict "key" (get $derived "nodeAffinityPreset.key") "operator" "In" "values" (get $derived "nodeAffinityPreset.values" | toStrings) -}}
{{- $term := dict "matchExpressions" (list $expression) -}}
{{- $required := dict "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" (list $term)) -}}
{{- $preferred := dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 1 "preference" $term)) -}}
{{- $_ := set .Values.affinity "nodeAffinity" (eq $type "hard" | ternary $required $preferred) -}}
{{- end -}}
{{- if and .Values.topologySpreadConstraints (include "zk.isDefault" (list . "zoneSpread")) }}{{ $_ := set .Values "zoneSpread" "none" }}{{ end -}}
{{- end -}}

{{/* With allowExternal: false, Bitnami's policy admits labeled client pods and selected namespaces, on both the client
and the metrics port. */}}
{{- define "zk.bitnami.network" -}}
{{- $policy := .Values.networkPolicy -}}
{{- if eq (toJson $policy.allowExternal) "false" -}}
{{- $peers := list
  (dict "podSelector" (dict "matchLabels" (dict (printf "%s-client" (include "zk.fullname" .)) "true")))
  (dict "podSelector" (dict "matchLabels" (pick (include "zk.jobLabels" (list . "test") | fromYaml) "app.kubernetes.io/instance" "app.kubernetes.io/component")))
-}}
{{- with get .resolved.derived "networkPolicy.ingressNSMatchLabels" -}}
{{- $peer := dict "namespaceSelector" (include "zk.bitnami.labelSelector" . | fromYaml) -}}
{{- with get $.resolved.derived "networkPolicy.ingressNSPodMatchLabels" }}{{ $_ := set $peer "podSelector" (include "zk.bitnami.labelSelector" . | fromYaml) }}{{ end -}}
{{- $peers = append $peers $peer -}}
{{- end -}}
{{- range $name := list "clients" "metrics" -}}
{{- if or (not (hasKey $policy $name)) (include "zk.isDefault" (list $ (print "networkPolicy." $name))) }}{{ $_ := set $policy $name $peers }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Takes a map of labels. Bitnami's chart quotes their values, so they can be booleans or numbers. */}}
{{- define "zk.bitnami.labelSelector" -}}
matchLabels:
  {{- range $name, $value := . }}
  {{ quote $name }}: {{ quote $value }}
  {{- end }}
{{- end -}}

{{/* Both charts have tls.client.auth, with different defaults. Without certificates, Bitnami's is not a mistake. */}}
{{- define "zk.bitnami.tls" -}}
{{- with .Values.tls.client }}{{ if and (eq .auth "none") (not .secretName) (not .volume) }}{{ $_ := set . "auth" "need" }}{{ end }}{{ end -}}
{{- end -}}
