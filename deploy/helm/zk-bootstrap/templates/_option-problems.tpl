{{/* Validates the optional features: reports reserved names, and options that have no effect without another option. */}}

{{- define "zk.optionProblems" -}}
{{- $values := .Values -}}
{{- $servers := int $values.servers -}}

{{- range $name := list "serviceMonitor" "prometheusRule" "dashboard" }}
{{- if and (get $values.metrics $name).enabled (not $values.metrics.enabled) }}
{{- template "zk.problem" (list (printf "metrics.%s.enabled needs metrics.enabled; otherwise there is nothing to scrape" $name) "set metrics.enabled: true") }}
{{- end }}
{{- end }}

{{- with $values.join.servers }}
{{- if eq (include "zk.membership" $) "static" }}
{{- template "zk.problem" (list "join.servers needs dynamic membership" "set membership: dynamic; after a completed move, remove join.servers") }}
{{- end }}
{{- if $values.restore.from }}
{{- template "zk.problem" (list "join.servers and restore.from both specify the data for empty volumes" "remove restore.from; after a completed move, remove join.servers instead") }}
{{- end }}
{{- range regexFindAll "[^\\s,]+" (join " " .) -1 }}
{{- if not (regexMatch ":[0-9]+:[0-9]+" .) }}
{{- template "zk.problem" (list (printf "%q in join.servers is not a server line" .) "copy the source's lines, each server.ID=HOST:SERVER_PORT:ELECTION_PORT") }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $values.restore.toTime (not $values.restore.from) }}
{{- template "zk.problem" (list "restore.toTime has no effect without restore.from" "set restore.from, or remove restore.toTime") }}
{{- end }}

{{- with $values.backup }}
{{- if and .enabled (not .destination) (not .claimName) }}
{{- template "zk.problem" (list "backup.enabled needs backup.destination or backup.claimName, which store the backups" "backup.destination: s3://BUCKET/PREFIX, or create a PersistentVolumeClaim in the namespace of the release, and name it") }}
{{- end }}
{{- if and .destination .claimName }}
{{- template "zk.problem" (list "backup.destination and backup.claimName are both set, but the job writes to only one of them" "set backup.claimName to the empty string; the PVC and its backups stay") }}
{{- end }}
{{- if and .secretName (not .destination) }}
{{- template "zk.problem" (list "backup.secretName has no effect without backup.destination" "backup.destination: s3://BUCKET/PREFIX") }}
{{- end }}
{{- if and .serviceAccount.name .serviceAccount.annotations }}
{{- template "zk.problem" (list "backup.serviceAccount.annotations has no effect on the existing account in backup.serviceAccount.name" "annotate that account yourself, or remove the name") }}
{{- end }}
{{- if and (or .enabled .destination) (ge (int .ordinal) $servers) }}
{{- template "zk.problem" (list (printf "backup.ordinal is %d, but the ordinals of %d servers end with %d" (int .ordinal) $servers (sub $servers 1)) "backup.ordinal: 0") }}
{{- end }}
{{- end }}

{{- if and $values.service.loadBalancerSourceRanges (ne $values.service.type "LoadBalancer") }}
{{- template "zk.problem" (list (printf "service.loadBalancerSourceRanges has no effect with service.type: %s" $values.service.type) "set service.type: LoadBalancer, or remove the ranges") }}
{{- end }}
{{- with $values.podServices }}
{{- if and .enabled .nodePorts (eq .type "ClusterIP") }}
{{- template "zk.problem" (list "podServices.nodePorts has no effect with podServices.type: ClusterIP" "remove it, or set podServices.type: NodePort") }}
{{- end }}
{{- $nodePorts := append .nodePorts $values.service.nodePort | compact | toStrings }}
{{- if and .enabled (ne (len $nodePorts) (len (uniq $nodePorts))) }}
{{- template "zk.problem" (list "podServices.nodePorts repeats a port, or contains service.nodePort" "give each Service its own node port") }}
{{- end }}
{{- end }}
{{- if and $values.service.nodePort (eq $values.service.type "ClusterIP") }}
{{- template "zk.problem" (list "service.nodePort has no effect with service.type: ClusterIP" "remove it, or set service.type: NodePort") }}
{{- end }}
{{- if and $values.service.externalTrafficPolicy (eq $values.service.type "ClusterIP") }}
{{- template "zk.problem" (list "service.externalTrafficPolicy cannot be combined with service.type: ClusterIP, which has no external address" "remove it, or set service.type: LoadBalancer") }}
{{- end }}

{{- range $values.topologySpreadConstraints }}
{{- if and (eq (get . "topologyKey") "topology.kubernetes.io/zone") (ne $values.zoneSpread "none") }}
{{- template "zk.problem" (list (printf "topologySpreadConstraints has one for topology.kubernetes.io/zone, as zoneSpread: %s has" $values.zoneSpread) "set zoneSpread: none") }}
{{- end }}
{{- end }}

{{- $chartPodLabels := include "zk.ownPodLabels" . | fromYaml }}
{{- $chartLabels := include "zk.ownLabels" . | fromYaml }}
{{- range $valueName, $reservedLabels := dict "podLabels" $chartPodLabels "commonLabels" $chartLabels }}
{{- range $name, $_ := get $values $valueName }}
{{- if hasKey $reservedLabels $name }}
{{- template "zk.problem" (list (printf "%s.%s is a label that the chart sets itself" $valueName $name) "remove it, or choose another name; nameOverride changes the label app") }}
{{- end }}
{{- end }}
{{- end }}

{{- $secretVolumes := list }}
{{- range include "zk.secrets" . | fromYamlArray }}{{ $secretVolumes = append $secretVolumes .volume }}{{ end }}
{{- range $valueName, $reservedNames := dict
  "initContainers" (list "zookeeper")
  "sidecars" (list "zookeeper")
  "extraVolumes" (concat (list $values.persistence.claimName $values.persistence.logs.claimName "conf" "logs" "tmp" "api-access") $secretVolumes)
}}
{{- range get $values $valueName }}
{{- if has (get . "name") $reservedNames }}
{{- template "zk.problem" (list (printf "%s has the name %s, which the chart uses itself" $valueName (get . "name")) "choose another name") }}
{{- end }}
{{- end }}
{{- end }}

{{- if and $values.serviceAccount.annotations (not (include "zk.createsAccount" .)) }}
{{- template "zk.problem" (list "serviceAccount.annotations has no effect without serviceAccount.create" "set serviceAccount.create: true, or annotate the account yourself") }}
{{- end }}
{{- end -}}
