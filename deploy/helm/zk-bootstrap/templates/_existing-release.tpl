{{/* Checks the values against what an earlier release left in the cluster. Without cluster access, as under
`helm template`, Helm finds nothing and the checks pass. */}}

{{/* Returns the running servers' pod spec as YAML, or nothing if Helm finds none. After a deletion with
--cascade=orphan, only the pods are left. */}}
{{- define "zk.runningPodSpec" -}}
{{- $name := include "zk.fullname" . -}}
{{- $pod := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "template" dict -}}
{{- with or $pod (lookup "v1" "Pod" .Release.Namespace (print $name "-0")) }}{{ toYaml .spec }}{{ end -}}
{{- end -}}

{{/* Returns the running servers' container as YAML, or nothing. */}}
{{- define "zk.runningContainer" -}}
{{- with include "zk.runningPodSpec" . | fromYaml -}}
{{- $server := first .containers -}}
{{- range .containers }}{{ if eq .name "zookeeper" }}{{ $server = . }}{{ end }}{{ end -}}
{{- toYaml $server -}}
{{- end -}}
{{- end -}}

{{/* Keeps the running ZK_ID_OFFSET if the values omit it. The volumes record their server IDs, so a server with another
offset would not start. */}}
{{- define "zk.keepIdOffset" -}}
{{- $isSet := false -}}
{{- range .Values.extraEnv }}{{ if eq (get . "name") "ZK_ID_OFFSET" }}{{ $isSet = true }}{{ end }}{{ end -}}
{{- range get (include "zk.runningContainer" . | fromYaml) "env" | default list -}}
{{- if and (not $isSet) (eq .name "ZK_ID_OFFSET") .value -}}
{{- include "zk.addMissing" (list $.Values.settings (dict .name .value)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The part of a fix that deletes the StatefulSet. Argo CD could otherwise prune the orphaned pods and their PVCs. */}}
{{- define "zk.deleteStatefulSetStep" -}}
pause any GitOps sync (docs/gitops.md#pause-the-sync), run kubectl -n {{ .Release.Namespace }} delete statefulset {{ include "zk.fullname" . }} --cascade=orphan (the pods keep running)
{{- end -}}

{{/* Kubernetes rejects a change of these StatefulSet fields, and would leave the upgrade half applied. */}}
{{- define "zk.immutableFieldProblems" -}}
{{- with $running := include "zk.running" . | fromYaml }}
{{- $name := include "zk.fullname" $ }}
{{- $kubectl := printf "kubectl -n %s" $.Release.Namespace }}
{{- $delete := include "zk.deleteStatefulSetStep" $ }}
{{- $selector := include "zk.selector" $ | fromYaml }}
{{- if not (deepEqual $selector $running.selector) }}
{{- $labels := include "zk.labelSelector" $ | replace "," " " }}
{{- $relabel := printf "%s, then %s label --overwrite pod -l %s %s, and repeat this upgrade" $delete $kubectl (include "zk.formatLabels" $running.selector) $labels }}
{{- template "zk.problem" (list (printf "the StatefulSet %s selects its pods by %s, and a selector is immutable" $name (include "zk.formatLabels" $running.selector)) (printf "set migrateFrom and nameOverride to match the chart that installed it (see docs/migrating.md); or %s" $relabel)) }}
{{- else if ne $running.podManagementPolicy "Parallel" }}
{{- template "zk.problem" (list (printf "the StatefulSet %s has podManagementPolicy: %s, which is immutable; this chart needs Parallel" $name $running.podManagementPolicy) (printf "%s and repeat this upgrade" $delete)) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* A release must not leave an earlier release's PVCs unused. Its servers would start on new volumes, and become ready
without the data. While the StatefulSet exists, zk.claimChangeProblems covers this. */}}
{{- define "zk.ignoredClaimProblems" -}}
{{- if not (or .Values.persistence.ignoreExistingClaims (include "zk.running" .)) }}
{{- $persistence := .Values.persistence }}
{{- $claimNames := compact (list (and $persistence.enabled $persistence.claimName) (and $persistence.logs.enabled $persistence.logs.claimName)) }}
{{- $usedPattern := printf "^(%s)-%s-[0-9]+$" (join "|" $claimNames) (include "zk.fullname" . | regexQuoteMeta) }}
{{- $ignored := list }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- if and (include "zk.isServerClaim" (list $ .metadata)) (not (regexMatch $usedPattern .metadata.name)) }}
{{- $ignored = append $ignored .metadata.name }}
{{- end }}
{{- end }}
{{- with $ignored }}
{{- template "zk.problem" (list (printf "an earlier release left the PVCs %s, which these values do not use; the servers would start without their data" (join ", " .)) "set migrateFrom to the chart that created them, or restore that release's persistence, nameOverride and fullnameOverride values (see docs/migrating.md); to leave the data unused, set persistence.ignoreExistingClaims: true") }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Non-empty if a PVC belonged to a server of this release, under this or another chart; takes (list ROOT METADATA).
Kubernetes names a PVC TEMPLATE-STATEFULSET-ORDINAL and labels it with the StatefulSet's selector. */}}
{{- define "zk.isServerClaim" -}}
{{- $root := first . -}}
{{- $metadata := last . -}}
{{- $labels := default dict $metadata.labels -}}
{{- $hasKnownName := regexMatch (printf "^(data|data-log|datadir|datalogdir)-%s-[0-9]+$" (include "zk.fullname" $root | regexQuoteMeta)) $metadata.name -}}
{{- $isOfRelease := has $root.Release.Name (pick $labels "release" "app.kubernetes.io/instance" | values) -}}
{{- $isOfServer := has (include "zk.name" $root) (pick $labels "app" "app.kubernetes.io/name" | values) -}}
{{- if and (not $metadata.deletionTimestamp) (or $hasKnownName (and $isOfRelease $isOfServer (regexMatch "-[0-9]+$" $metadata.name))) -}}
true
{{- end -}}
{{- end -}}
