{{/* Resolves the supplied values into the complete, valid values that all other templates read. */}}

{{/* Every template includes this first; only the first call does any work. It replaces .Values with a resolved copy,
because a parent chart reads the original. It also sets .resolved:

  problems          the problems found in the supplied values. Each invalid value is replaced with its default, so that
                    the remaining checks can run and report their problems too.
  warnings          the warnings about the translation, for NOTES.txt
  supplied          the valid, translated values, without the defaults that depend on migrateFrom
  hasOtherNames     whether a value of another chart was rejected
  selector          the pod selector of the chart that migrateFrom names
  sources           for each translated value, its name in that chart
  derived           the values of that chart that a template translates, by path
  restrictsMetrics  whether networkPolicy.metrics applies although a takeover admits every client */}}
{{- define "zk.defaults" -}}
{{- if not (hasKey . "resolved") -}}
{{- /* Before Helm 3.10, `and` and `or` evaluate all of their arguments. */ -}}
{{- if semverCompare "<3.10.0-0" .Capabilities.HelmVersion.Version -}}
{{- fail (include "zk.problem" (list (printf "this chart does not support Helm %s" .Capabilities.HelmVersion.Version) "use Helm 3.14 or later")) -}}
{{- end -}}
{{- $supplied := .Values -}}
{{- $_ := set . "Values" (deepCopy $supplied) -}}
{{- $_ := set . "resolved" (dict "selector" dict "sources" dict "warnings" list) -}}
{{- $translation := include "zk.translationTable" . | fromYaml -}}

{{- include "zk.addDefaults" . -}}
{{- include "zk.resetEarlierDefaults" . -}}
{{- $problems := include "zk.translate" (list . $translation) -}}
{{- $problems = print $problems (include "zk.validateValues" .) -}}
{{- include "zk.addDefaults" . -}}
{{- $_ := set .resolved "supplied" (deepCopy .Values) -}}
{{- include "zk.applyOtherDefaults" (list . $translation) -}}
{{- include "zk.addNativeDefaults" (list .Values (.Files.Get "files/native-defaults.yaml" | fromYaml)) -}}
{{- include "zk.resolveResources" (list . $translation) -}}
{{- $problems = print $problems (include "zk.finishTranslation" (list . $translation $supplied)) -}}
{{- include "zk.resolveStorageClass" . -}}
{{- include "zk.adaptToOpenShift" . -}}
{{- $_ := set .resolved "problems" $problems -}}
{{- end -}}
{{- end -}}

{{/* Fills in the values that are null or missing. They are missing after `helm upgrade --reuse-values`, which renders
these templates with the values.yaml of the installed chart. */}}
{{- define "zk.addDefaults" -}}
{{- $defaults := .Files.Get "files/defaults.yaml" | fromYaml -}}
{{- /* For these values, null means "none". Restoring the default would set a user ID or open a port. */ -}}
{{- $_ := unset $defaults "resources" -}}
{{- if kindIs "map" .Values.security -}}
{{- $_ := set $defaults "security" (omit $defaults.security "runAsUser" "fsGroup") -}}
{{- end -}}
{{- if kindIs "map" .Values.networkPolicy -}}
{{- $_ := unset $defaults.networkPolicy "clients" -}}
{{- /* Values without startupSeconds are older than networkPolicy.metrics, so they cannot have removed it. */ -}}
{{- if hasKey .Values "startupSeconds" }}{{ $_ := unset $defaults.networkPolicy "metrics" }}{{ end -}}
{{- end -}}
{{- include "zk.addMissing" (list .Values $defaults) -}}
{{- end -}}

{{/* Takes (list VALUES DEFAULTS). Unlike `merge`, it keeps false, 0 and "". Label maps are kept as they are. */}}
{{- define "zk.addMissing" -}}
{{- $values := first . -}}
{{- range $key, $default := last . -}}
{{- if kindIs "invalid" (index $values $key) -}}
{{- $_ := set $values $key $default -}}
{{- else if and (kindIs "map" $default) (kindIs "map" (get $values $key)) (ne $key "labels") -}}
{{- include "zk.addMissing" (list (get $values $key) $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Fills in files/native-defaults.yaml; takes (list VALUES DEFAULTS). Where null means "none", values.yaml has the
placeholder "default" instead of null, and only the placeholder is replaced. */}}
{{- define "zk.addNativeDefaults" -}}
{{- $values := first . -}}
{{- $defaults := last . -}}
{{- range $path := list "security.runAsUser" "security.fsGroup" "networkPolicy.clients" "networkPolicy.metrics" -}}
{{- if eq (include "zk.valueAt" (list $values $path)) "[\"default\"]" -}}
{{- include "zk.setAt" (list $values $path (include "zk.valueAt" (list $defaults $path) | fromJsonArray | first)) -}}
{{- end -}}
{{- end -}}
{{- include "zk.addMissing" (list $values (omit $defaults "security" "networkPolicy" "resources")) -}}
{{- end -}}

{{/* Earlier charts had these defaults in values.yaml, and `helm upgrade --reuse-values` carries them over as if the
user had set them. The values of an earlier chart are recognized by three keys that values.yaml now leaves null. A missing
key would not do, because Helm also merges in the current values.yaml of a subchart. */}}
{{- define "zk.resetEarlierDefaults" -}}
{{- $isEarlier := true -}}
{{- range list "imagePullPolicy" "storageSubPath" "zoneSpread" -}}
{{- if kindIs "invalid" (index $.Values .) }}{{ $isEarlier = false }}{{ end -}}
{{- end -}}
{{- if $isEarlier -}}
{{- $earlier := .Files.Get "files/native-defaults.yaml" | fromYaml -}}
{{- $current := .Files.Get "files/defaults.yaml" | fromYaml -}}
{{- $paths := list "persistence.claimName" "persistence.mountPath" "persistence.logs.claimName" "zoneSpread" "security.runAsUser" "security.fsGroup" "networkPolicy.clients" "networkPolicy.metrics" -}}
{{- /* Next to supplied resources, the earlier chart also applied these defaults. A takeover keeps those that it has. */ -}}
{{- $applied := dict -}}
{{- if and .Values.migrateFrom (not (deepEqual .Values.resources $earlier.resources)) -}}
{{- $applied = include "zk.runningResources" . | fromYaml -}}
{{- end -}}
{{- range $path := list "resources.requests.cpu" "resources.requests.memory" "resources.limits.memory" -}}
{{- if ne (include "zk.valueAt" (list $applied $path)) (include "zk.valueAt" (list $earlier $path)) }}{{ $paths = append $paths $path }}{{ end -}}
{{- end -}}
{{- range $path := $paths -}}
{{- if eq (include "zk.valueAt" (list $.Values $path)) (include "zk.valueAt" (list $earlier $path)) -}}
{{- include "zk.setAt" (list $.Values $path (include "zk.valueAt" (list $current $path) | fromJsonArray | first)) -}}
{{- end -}}
{{- end -}}
{{- if .Values.migrateFrom -}}
{{- include "zk.warn" (list . "the values include an earlier chart's defaults, so a value that equals one of them, such as a memory limit of 2Gi, is treated as unset. To apply it, upgrade with only your own values and without --reuse-values.") -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if a value is unset or equals its entry in values.yaml; takes (list ROOT PATH). Helm merges the two before
rendering, so the result is exact only for the values in files/native-defaults.yaml. */}}
{{- define "zk.isDefault" -}}
{{- $root := first . -}}
{{- $values := default $root.Values $root.resolved.supplied -}}
{{- $defaults := $root.Files.Get "files/defaults.yaml" | fromYaml -}}
{{- if eq (include "zk.valueAt" (list $values (last .))) (include "zk.valueAt" (list $defaults (last .))) -}}
true
{{- end -}}
{{- end -}}

{{/* Adds a warning to NOTES.txt; takes (list ROOT TEXT). */}}
{{- define "zk.warn" -}}
{{- $resolved := (first .).resolved -}}
{{- $_ := set $resolved "warnings" (append $resolved.warnings (last .)) -}}
{{- end -}}

{{/* OpenShift assigns user and group IDs, and rejects a pod that chooses its own. */}}
{{- define "zk.adaptToOpenShift" -}}
{{- $mode := .Values.global.compatibility.openshift.adaptSecurityContext -}}
{{- if or (eq $mode "force") (and (eq $mode "auto") (include "zk.isOpenShift" .)) -}}
{{- $_ := set .Values "security" (omit .Values.security "runAsUser" "fsGroup") -}}
{{- end -}}
{{- end -}}

{{- define "zk.isOpenShift" -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}true{{ end -}}
{{- end -}}
