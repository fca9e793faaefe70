{{/* Resolves the supplied values into the complete, valid values that all other templates read.

Helm merges values.yaml into the user's values before rendering, so a template cannot tell which of the two set a value.
A default that depends on migrateFrom must yield to the user's value, and therefore stays out of values.yaml:

  common defaults  files/defaults.yaml         a copy of values.yaml; applies to every release
  other defaults   files/migrate-from/*.yaml   the defaults of the chart that migrateFrom names
  native defaults  files/native-defaults.yaml  this chart's own defaults for the same values

values.yaml has null for such a value, or the placeholder "default" where null means "none". */}}

{{/* Every template includes this first; only the first call does any work. It replaces .Values with a resolved copy,
because a parent chart reads the original. It also sets .resolved:

  problems          the problems found in the supplied values
  warnings          the warnings about the translation, for NOTES.txt
  commonDefaults    the parsed files/defaults.yaml
  nativeDefaults    the parsed files/native-defaults.yaml
  supplied          the valid, translated values, with only the common defaults
  hasOtherNames     whether a value of another chart was rejected
  selector          the pod selector of the chart that migrateFrom names
  sources           for each translated value, its name in that chart
  derived           the values of that chart that a template translates, by path
  restrictsMetrics  whether networkPolicy.metrics applies although a takeover admits every client */}}
{{- define "zk.defaults" -}}
{{- if not (hasKey . "resolved") -}}
  {{- include "zk.requireSupportedHelm" . -}}
  {{- $original := .Values -}}
  {{- $_ := set . "Values" (deepCopy $original) -}}
  {{- $_ := set . "resolved" (dict "selector" dict "sources" dict "warnings" list) -}}
  {{- $_ := set .resolved "commonDefaults" (.Files.Get "files/defaults.yaml" | fromYaml) -}}
  {{- $_ := set .resolved "nativeDefaults" (.Files.Get "files/native-defaults.yaml" | fromYaml) -}}
  {{- $translation := include "zk.translationTable" . | fromYaml -}}

  {{- /* 1. Convert the values of another chart. */ -}}
  {{- include "zk.addCommonDefaults" . -}}
  {{- $reuseProblems := include "zk.reusedDefaultProblems" . -}}
  {{- $translationProblems := include "zk.translate" (list . $translation) -}}

  {{- /* 2. Replace each invalid value with its default, so that the remaining checks can report their problems too. */ -}}
  {{- $schemaProblems := include "zk.validateValues" . -}}
  {{- include "zk.addCommonDefaults" . -}}
  {{- $_ := set .resolved "supplied" (deepCopy .Values) -}}
  {{- include "zk.mountIssuedSecrets" . -}}

  {{- /* 3. Add what depends on migrateFrom. */ -}}
  {{- include "zk.applyOtherDefaults" (list . $translation) -}}
  {{- include "zk.addNativeDefaults" . -}}
  {{- include "zk.resolveResources" (list . $translation) -}}
  {{- $takeoverProblems := include "zk.finishTranslation" (list . $translation $original) -}}

  {{- /* 4. Adapt to the cluster. */ -}}
  {{- include "zk.resolveStorageClass" . -}}
  {{- include "zk.adaptToOpenShift" . -}}
  {{- include "zk.keepIdOffset" . -}}

  {{- $_ := set .resolved "problems" (print $reuseProblems $translationProblems $schemaProblems $takeoverProblems) -}}
{{- end -}}
{{- end -}}

{{/* The templates rely on `and` and `or` to short-circuit, which they do from Helm 3.10. */}}
{{- define "zk.requireSupportedHelm" -}}
{{- $version := .Capabilities.HelmVersion.Version -}}
{{- if semverCompare "<3.10.0-0" $version -}}
  {{- fail (include "zk.problem" (list (printf "this chart does not support Helm %s" $version) "use Helm 3.14 or later")) -}}
{{- end -}}
{{- end -}}

{{/* Fills in the values that are null or missing, as new values are after `helm upgrade --reuse-values`. A placeholder
that the user has removed stays removed, because its default would set a limit or a user ID, or open a port. */}}
{{- define "zk.addCommonDefaults" -}}
{{- $defaults := omit (deepCopy .resolved.commonDefaults) "resources" -}}
{{- if kindIs "map" .Values.security -}}
  {{- $_ := unset $defaults.security "runAsUser" -}}
  {{- $_ := unset $defaults.security "fsGroup" -}}
{{- end -}}
{{- if kindIs "map" .Values.networkPolicy -}}
  {{- $_ := unset $defaults.networkPolicy "clients" -}}
  {{- $_ := unset $defaults.networkPolicy "metrics" -}}
{{- end -}}
{{- include "zk.addMissing" (list .Values $defaults) -}}
{{- end -}}

{{/* Charts before 0.1.0 had the native defaults in values.yaml, and --reuse-values carries them through every later upgrade
as if the user had set them. With migrateFrom, they would move the servers to other PVCs and to another user ID. */}}
{{- define "zk.reusedDefaultProblems" -}}
{{- if and .Values.migrateFrom (include "zk.predatesNativeDefaults" .) -}}
  {{- $reused := list -}}
  {{- range $path := list "persistence.claimName" "persistence.mountPath" "persistence.logs.claimName" "security.runAsUser" "security.fsGroup" -}}
    {{- if include "zk.isSameAt" (list $.Values $path $.resolved.nativeDefaults) }}{{ $reused = append $reused $path }}{{ end -}}
  {{- end -}}
  {{- with $reused -}}
    {{- template "zk.problem" (list (printf "the values include the defaults of a chart before 0.1.0 for %s; with migrateFrom, the servers could lose access to their data" (join ", " .)) "upgrade with --reset-then-reuse-values instead of --reuse-values; if your own values are a copy of that chart's values.yaml, keep only those that you changed; if you chose them all, replace imagePullPolicy with image.pullPolicy") -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if the values set three keys that values.yaml set before 0.1.0, and now leaves null. A test for a missing key
would fail in a subchart, where Helm also merges in the current values.yaml. */}}
{{- define "zk.predatesNativeDefaults" -}}
{{- $kinds := list (kindOf .Values.imagePullPolicy) (kindOf .Values.storageSubPath) (kindOf .Values.zoneSpread) -}}
{{- if not (has "invalid" $kinds) }}true{{ end -}}
{{- end -}}

{{/* Replaces the remaining placeholders and nulls. zk.resolveResources handles the resources. */}}
{{- define "zk.addNativeDefaults" -}}
{{- $defaults := deepCopy .resolved.nativeDefaults -}}
{{- range $path := list "security.runAsUser" "security.fsGroup" "networkPolicy.clients" "networkPolicy.metrics" -}}
  {{- if include "zk.isPlaceholder" (list $.Values $path) -}}
    {{- include "zk.copyAt" (list $.Values $path $defaults) -}}
  {{- end -}}
{{- end -}}
{{- include "zk.addMissing" (list .Values (omit $defaults "security" "networkPolicy" "resources")) -}}
{{- end -}}

{{/* Takes (list VALUES DEFAULTS). Unlike `merge`, it keeps false, 0 and "". Label maps are kept as they are. */}}
{{- define "zk.addMissing" -}}
{{- $values := first . -}}
{{- range $key, $default := last . -}}
  {{- $value := index $values $key -}}
  {{- if kindIs "invalid" $value -}}
    {{- $_ := set $values $key $default -}}
  {{- else if and (kindIs "map" $default) (kindIs "map" $value) (ne $key "labels") -}}
    {{- include "zk.addMissing" (list $value $default) -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if a value is the placeholder; takes (list VALUES PATH). */}}
{{- define "zk.isPlaceholder" -}}
{{- if eq (include "zk.valueAt" .) (list "default" | toJson) }}true{{ end -}}
{{- end -}}

{{/* Non-empty if a value equals its entry in values.yaml; takes (list ROOT PATH). For a value with a native default,
that proves that the user did not set it. */}}
{{- define "zk.isDefault" -}}
{{- $root := first . -}}
{{- $values := $root.resolved.supplied | default $root.Values -}}
{{- include "zk.isSameAt" (list $values (last .) $root.resolved.commonDefaults) -}}
{{- end -}}

{{/* Adds a warning to NOTES.txt; takes (list ROOT TEXT). */}}
{{- define "zk.warn" -}}
{{- $resolved := (first .).resolved -}}
{{- $_ := set $resolved "warnings" (append $resolved.warnings (last .)) -}}
{{- end -}}
