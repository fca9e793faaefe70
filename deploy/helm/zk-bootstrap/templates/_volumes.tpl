{{/* Defines the data volumes. By default, one volume holds the data and log directories. The names and mount paths are
configurable, so that a release can adopt another chart's volumes. */}}

{{- define "zk.dataMounts" -}}
- name: {{ .Values.persistence.claimName | quote }}
  mountPath: {{ .Values.persistence.mountPath | quote }}
  {{- with .Values.storageSubPath }}
  subPath: {{ . | quote }}
  {{- end }}
{{- if .Values.persistence.logs.enabled }}
- name: {{ .Values.persistence.logs.claimName | quote }}
  mountPath: {{ .Values.persistence.logs.mountPath | quote }}
{{- end }}
{{- end -}}

{{/* Fills in an empty storageClass. An existing StatefulSet keeps its class, because its PVC templates are immutable. */}}
{{- define "zk.resolveStorageClass" -}}
{{- $values := .Values -}}
{{- if not $values.storageClass -}}
{{- with get (include "zk.running" . | fromYaml) "claims" -}}
{{- $spec := (first .).spec -}}
{{- if hasKey $spec "storageClassName" }}{{ $_ := set $values "storageClass" (default "-" $spec.storageClassName) }}{{ end -}}
{{- else -}}
{{- if $values.persistence.useGlobalStorageClass -}}
{{- $_ := set $values "storageClass" (default $values.global.defaultStorageClass $values.global.storageClass) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Renders one PVC template; takes (list ROOT NAME SIZE STORAGE_CLASS). The API server adds apiVersion and kind, and
Argo CD reports a difference if the manifest lacks them. */}}
{{- define "zk.claim" -}}
{{- $values := (first .).Values -}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: {{ index . 1 | quote }}
    {{- with $values.storageLabels }}
    labels:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with $values.storageAnnotations }}
    annotations:
      {{- toYaml . | nindent 6 }}
    {{- end }}
  spec:
    accessModes: [{{ $values.storageAccessMode }}]
    {{- with index . 3 }}
    storageClassName: {{ eq . "-" | ternary "" . | quote }}
    {{- end }}
    resources:
      requests:
        storage: {{ index . 2 }}
{{- end -}}

{{- define "zk.claims" -}}
{{- $values := .Values -}}
{{ include "zk.claim" (list . $values.persistence.claimName $values.storage $values.storageClass) }}
{{- with $values.persistence.logs }}
{{- if .enabled }}
{{ include "zk.claim" (list $ .claimName .storage (default $values.storageClass .storageClass)) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Checks that both data directories are on a volume, and that the two volumes have distinct names and paths. */}}
{{- define "zk.volumeProblems" -}}
{{- $values := .Values -}}
{{- $persistence := $values.persistence -}}
{{- $mounts := list $persistence.mountPath -}}
{{- if $persistence.logs.enabled }}{{ $mounts = append $mounts $persistence.logs.mountPath }}{{ end -}}
{{- range $name, $default := dict "ZK_DATA_DIR" "/var/lib/zookeeper/data" "ZK_DATA_LOG_DIR" "/var/lib/zookeeper/log" }}
{{- $isSet := hasKey $values.settings $name }}
{{- $directory := get $values.settings $name | default $default | toString }}
{{- $isOnVolume := false }}
{{- range $mount := $mounts }}
{{- if or (eq $directory $mount) (hasPrefix (printf "%s/" $mount) $directory) }}{{ $isOnVolume = true }}{{ end }}
{{- end }}
{{- if not $isOnVolume }}
{{- template "zk.problem" (list (printf "%s is %s, which is not on a volume: volumes are mounted at %s; the data would be lost with the pod" ($isSet | ternary (printf "settings.%s" $name) (printf "the default of settings.%s" $name)) $directory (join " and " $mounts)) (printf "set settings.%s to a directory on a volume, such as %s" $name (eq $name "ZK_DATA_DIR" | ternary $persistence.mountPath (last $mounts)))) }}
{{- end }}
{{- end }}
{{- if and $persistence.logs.enabled (eq $persistence.logs.claimName $persistence.claimName) }}
{{- template "zk.problem" (list (printf "persistence.logs.claimName is %s, the same as persistence.claimName" $persistence.claimName) "choose another name, such as datalogdir") }}
{{- end }}
{{- if and $persistence.logs.enabled (not $persistence.enabled) }}
{{- template "zk.problem" (list "persistence.logs.enabled has no effect with persistence.enabled: false" "remove one of them") }}
{{- end }}
{{- if and $persistence.logs.enabled (eq $persistence.logs.mountPath $persistence.mountPath) }}
{{- template "zk.problem" (list (printf "persistence.logs.mountPath is %s, the same as persistence.mountPath" $persistence.mountPath) "choose another path") }}
{{- end }}
{{- if and $persistence.logs.enabled (not (include "zk.quantityBytes" $persistence.logs.storage | int64)) }}
{{- template "zk.problem" (list (printf "persistence.logs.storage: expected a quantity such as 10Gi, got %q" (toString $persistence.logs.storage)) "persistence.logs.storage: 10Gi") }}
{{- end }}
{{- end -}}

{{/* Kubernetes forbids changes to volumeClaimTemplates. Rejecting them here avoids a failed, half-applied revision. */}}
{{- define "zk.claimChangeProblems" -}}
{{- with $running := include "zk.running" . | fromYaml }}
{{- $claims := $.Values.persistence.enabled | ternary (include "zk.claims" $ | fromYamlArray) list }}
{{- $name := include "zk.fullname" $ }}
{{- $kubectl := printf "kubectl -n %s" $.Release.Namespace }}
{{- /* The fix deletes the StatefulSet, so it must pin the values that the chart would otherwise look up there. */}}
{{- $valuePrefix := include "zk.valuePrefix" $ }}
{{- $pinned := printf "%smembership=%s" $valuePrefix (include "zk.membership" $) }}
{{- if ne (include "zk.membership" $) "static" }}
{{- $pinned = printf "%s,%sbootstrapServers=%s,%sservers=%s" $pinned $valuePrefix (include "zk.bootstrapServers" $) $valuePrefix (include "zk.replicas" $) }}
{{- end }}
{{- $recreate := printf "%s and repeat this upgrade with --set %s" (include "zk.deleteStatefulSetStep" $) $pinned }}
{{- $oldNames := list }}{{ range $running.claims }}{{ $oldNames = append $oldNames .metadata.name }}{{ end }}
{{- $newNames := list }}{{ range $claims }}{{ $newNames = append $newNames .metadata.name }}{{ end }}
{{- if not (deepEqual $oldNames $newNames) }}
{{- template "zk.problem" (list (printf "persistence changes the PVC templates from %v to %v; the existing data would not move" $oldNames $newNames) "set migrateFrom if another chart installed the release; otherwise restore the previous persistence values, or restore a backup into a new release") }}
{{- else }}
{{- range $index, $new := $claims }}
{{- $old := index $running.claims $index }}
{{- $prefix := eq $index 0 | ternary "" "persistence.logs." }}
{{- $from := $old.spec.resources.requests.storage }}
{{- $to := $new.spec.resources.requests.storage }}
{{- $fromBytes := include "zk.quantityBytes" $from | int64 }}
{{- $toBytes := include "zk.quantityBytes" $to | int64 }}
{{- if and $toBytes (lt $toBytes $fromBytes) }}
{{- template "zk.problem" (list (printf "%sstorage changes from %v to %v, but a PVC cannot shrink" $prefix $from $to) (printf "set %sstorage: %v" $prefix $from)) }}
{{- else if and $fromBytes (gt $toBytes $fromBytes) }}
{{- $pvcs := list }}
{{- range until (int $running.replicas) }}{{ $pvcs = append $pvcs (printf "%s-%s-%d" $new.metadata.name $name .) }}{{ end }}
{{- template "zk.problem" (list (printf "%sstorage changes from %v to %v, but the PVC template of a StatefulSet is immutable" $prefix $from $to) (printf "expand the PVCs with %s patch pvc %s -p '%s', then %s" $kubectl (join " " $pvcs) (dict "spec" (pick $new.spec "resources") | toJson) $recreate)) }}
{{- end }}
{{- range $valueName, $path := dict
  (print $prefix "storageClass") (list "spec" "storageClassName")
  "storageAccessMode" (list "spec" "accessModes")
  "storageLabels" (list "metadata" "labels")
  "storageAnnotations" (list "metadata" "annotations")
}}
{{- $before := dig (first $path) (last $path) nil $old | toJson }}
{{- $after := dig (first $path) (last $path) nil $new | toJson }}
{{- if ne $before $after }}
{{- template "zk.problem" (list (printf "%s changes from %s to %s for %s, but the PVC template of a StatefulSet is immutable" $valueName $before $after $new.metadata.name) (printf "restore the previous value; or, to apply it to future PVCs only, %s" $recreate)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
