{{/* Translates the values of the chart that migrateFrom names. Each such chart has a table in files/migrate-from, with
these sections:

  selector       its pod selector. A StatefulSet's selector is immutable, so keeping it allows an upgrade in place.
  templated      values that it renders as templates
  switches       for each switch, the values that have no effect while the switch is off
  superseded     values that configure something which this chart handles by itself
  healthChecks   custom probes, which are superseded if they only check that the server responds
  theirDefaults  values that need no translation while they are at that chart's default
  derived        values that the template named by `derive` translates, because no row can
  renamed        its name, and the name in this chart
  choices        its name, and for each of its values, the values to set in this chart
  zooCfg         values that become the zoo.cfg entry of the same name
  defaults       the defaults of this chart's values under migrateFrom
  requests       the resource requests if neither the values nor a running StatefulSet have any
  heap           its default heap size
  exported       its names that parent charts read, and the values to publish under them

Each step removes the values that it handles. Validation rejects the rest, so no value is silently ignored. */}}

{{/* Returns the table as YAML, or nothing if migrateFrom is unset or invalid. */}}
{{- define "zk.translationTable" -}}
{{- with .Files.Get (printf "files/migrate-from/%v.yaml" .Values.migrateFrom) }}{{ tpl . $ }}{{ end -}}
{{- end -}}

{{/* Runs before validation and returns problems. This template and its steps take (list ROOT TABLE). */}}
{{- define "zk.translate" -}}
{{- with last . -}}
{{- $_ := set (first $).resolved "selector" .selector -}}
{{- include "zk.renderTemplatedValues" $ -}}
{{- include "zk.removeInactiveValues" $ -}}
{{- include "zk.setAsideDerivedValues" $ -}}
{{- include "zk.renameValues" $ -}}
{{- include "zk.translateChoices" $ -}}
{{- include "zk.translateZooCfg" $ -}}
{{- end -}}
{{- end -}}

{{/* Runs after validation and returns problems; takes (list ROOT TABLE SUPPLIED_VALUES). */}}
{{- define "zk.finishTranslation" -}}
{{- $root := first . -}}
{{- $supplied := last . -}}
{{- with index . 1 -}}
{{- with .derive }}{{ include . $root }}{{ end -}}
{{- include "zk.keepPreviousHeap" (list $root .) -}}
{{- include "zk.admitAllClientsByDefault" $root -}}
{{- /* Helm renders a subchart before its parent, which then finds these values among the ones it supplied. */ -}}
{{- range $theirs, $ours := .exported -}}
{{- if not (include "zk.valueAt" (list $supplied $theirs) | fromJsonArray) -}}
{{- include "zk.setAt" (list $supplied $theirs (include "zk.valueAt" (list $root.Values $ours) | fromJsonArray | first)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Runs first, because the templates in the values refer to the other chart's names. */}}
{{- define "zk.renderTemplatedValues" -}}
{{- $root := first . -}}
{{- /* A parent chart may define the helpers of the common library chart, but nothing defines the replaced chart's. */ -}}
{{- $missingHelpers := include "zk.isSubchart" $root | empty | ternary "common|zookeeper" "zookeeper" -}}
{{- range $path := (last .).templated -}}
{{- range $value := include "zk.valueAt" (list $root.Values $path) | fromJsonArray -}}
{{- with regexFind (printf "(include|template) +\"(%s)[.][^\"]+\"" $missingHelpers) (toString $value) -}}
{{- template "zk.problem" (list (printf "%s uses %s, a template of the previous chart" $path .) "replace the call with its result") -}}
{{- include "zk.removeAt" (list $root.Values $path) -}}
{{- else -}}
{{- include "zk.setAt" (list $root.Values $path (include "zk.renderStrings" (list $root $value) | fromJsonArray | first)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Renders every string in a value as a template; takes (list ROOT VALUE). Returns a JSON array that holds the result. */}}
{{- define "zk.renderStrings" -}}
{{- $root := first . -}}
{{- $value := last . -}}
{{- $result := $value -}}
{{- if and (kindIs "string" $value) (contains "{{" $value) -}}
{{- $result = tpl $value $root -}}
{{- else if kindIs "slice" $value -}}
{{- $result = list -}}
{{- range $value }}{{ $result = concat $result (include "zk.renderStrings" (list $root .) | fromJsonArray) }}{{ end -}}
{{- else if kindIs "map" $value -}}
{{- $result = dict -}}
{{- range $key, $item := $value -}}
{{- $entry := include "zk.renderStrings" (list $root (list $key $item)) | fromJsonArray | first -}}
{{- $_ := set $result (first $entry) (last $entry) -}}
{{- end -}}
{{- end -}}
{{- list $result | toJson -}}
{{- end -}}

{{/* Removes the values that need no translation. */}}
{{- define "zk.removeInactiveValues" -}}
{{- $values := (first .).Values -}}
{{- $table := last . -}}
{{- $inactive := $table.superseded -}}
{{- range $switch, $dependents := $table.switches -}}
{{- $isOn := dig $switch true $table.theirDefaults -}}
{{- range include "zk.valueAt" (list $values $switch) | fromJsonArray }}{{ $isOn = . }}{{ end -}}
{{- if not $isOn }}{{ $inactive = concat $inactive $dependents }}{{ end -}}
{{- end -}}
{{- range $path := $table.healthChecks -}}
{{- if regexMatch "ruok|srvr|healthcheck|zkServer|tcpSocket" (include "zk.valueAt" (list $values $path)) }}{{ $inactive = append $inactive $path }}{{ end -}}
{{- end -}}
{{- range $path, $default := $table.theirDefaults -}}
{{- if eq (include "zk.valueAt" (list $values $path)) (list $default | toJson) }}{{ $inactive = append $inactive $path }}{{ end -}}
{{- end -}}
{{- range $inactive }}{{ include "zk.removeAt" (list $values .) }}{{ end -}}
{{- end -}}

{{/* Moves the derived values to .resolved.derived, keyed by path, so that validation does not reject them. */}}
{{- define "zk.setAsideDerivedValues" -}}
{{- $root := first . -}}
{{- $derived := dict -}}
{{- range $path, $schema := (last .).derived -}}
{{- range $value := include "zk.valueAt" (list $root.Values $path) | fromJsonArray -}}
{{- with include "zk.valueProblems" (list $path $value $schema) }}{{ . }}{{ else }}{{ $_ := set $derived $path $value }}{{ end -}}
{{- include "zk.removeAt" (list $root.Values $path) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $root.resolved "derived" $derived -}}
{{- end -}}

{{- define "zk.renameValues" -}}
{{- $root := first . -}}
{{- range $theirs, $ours := (last .).renamed -}}
{{- range $value := include "zk.valueAt" (list $root.Values $theirs) | fromJsonArray -}}
{{- include "zk.removeAt" (list $root.Values $theirs) -}}
{{- /* The other charts have no schema, so they also accept a number in quotes. */ -}}
{{- if regexMatch "^\"[0-9]+\"$" (toJson $value) }}{{ $value = atoi $value }}{{ end -}}
{{- if not (include "zk.isBlank" $value) }}{{ include "zk.assign" (list $root $theirs $ours $value) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "zk.translateChoices" -}}
{{- $root := first . -}}
{{- range $theirs, $choices := (last .).choices -}}
{{- range $choice := include "zk.valueAt" (list $root.Values $theirs) | fromJsonArray | toStrings -}}
{{- if hasKey $choices $choice -}}
{{- include "zk.removeAt" (list $root.Values $theirs) -}}
{{- range $ours, $value := get $choices $choice }}{{ include "zk.assign" (list $root $theirs $ours $value) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "zk.translateZooCfg" -}}
{{- $values := (first .).Values -}}
{{- range $key := (last .).zooCfg -}}
{{- range $value := include "zk.valueAt" (list $values $key) | fromJsonArray -}}
{{- $lines := include "zk.valueAt" (list $values "settings.ZK_EXTRA_CONFIG") | fromJsonArray -}}
{{- $lines = append $lines (printf "%s=%s" $key (toJson $value | trimAll "\"")) -}}
{{- include "zk.setAt" (list $values "settings.ZK_EXTRA_CONFIG" (join "\n" $lines)) -}}
{{- $_ := unset $values $key -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "zk.applyOtherDefaults" -}}
{{- $root := first . -}}
{{- range $path, $default := (last .).defaults -}}
{{- if and (not (hasKey $root.resolved.sources $path)) (include "zk.isDefault" (list $root $path)) -}}
{{- include "zk.setAt" (list $root.Values $path $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Sets a translated value; takes (list ROOT THEIR_PATH OUR_PATH VALUE). The two names must not disagree: a parent
chart may read one of them, and this chart would apply the other. */}}
{{- define "zk.assign" -}}
{{- $root := first . -}}
{{- $theirs := index . 1 -}}
{{- $ours := index . 2 -}}
{{- $current := include "zk.valueAt" (list $root.Values $ours) -}}
{{- if or (has $current (list "[]" (list (last .) | toJson))) (include "zk.isDefault" (list $root $ours)) -}}
{{- include "zk.setAt" (list $root.Values $ours (last .)) -}}
{{- $_ := set $root.resolved.sources $ours $theirs -}}
{{- else -}}
{{- $rival := get $root.resolved.sources $ours | default $ours -}}
{{- template "zk.problem" (list (printf "%s and %s configure the same thing, but differ" $theirs $rival) (printf "remove %s, and set only %s" $rival $theirs)) -}}
{{- end -}}
{{- end -}}

{{/* The other charts admit clients from everywhere. Keep that, unless the values say who the clients are. */}}
{{- define "zk.admitAllClientsByDefault" -}}
{{- if and (kindIs "invalid" .Values.networkPolicy.allowExternal) (include "zk.isDefault" (list . "networkPolicy.clients")) -}}
{{- $_ := set .Values.networkPolicy "allowExternal" true -}}
{{- $_ := set .resolved "restrictsMetrics" (and (hasKey .Values.networkPolicy "metrics") (not (include "zk.isDefault" (list . "networkPolicy.metrics")))) -}}
{{- end -}}
{{- end -}}

{{/* Rejects variables of another image. This chart sets ZK_REPLICAS, so the server would ignore them. */}}
{{- define "zk.otherVariableProblems" -}}
{{- if .Values.migrateFrom -}}
{{- range .Values.extraEnv -}}
{{- if regexMatch "^(ZOO_|ALLOW_ANONYMOUS_LOGIN$)" (toString .name) -}}
{{- template "zk.problem" (list (printf "extraEnv has %s, a variable of the previous image that the server would ignore" .name) "remove it, and set its equivalent from the variable reference in docs/compatibility.md") -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
