{{/* Applies podSpecPatch and jobs.podSpecPatch. */}}

{{/* Takes (list OBJECT_YAML POD_SPEC_PATH PATCH), and returns YAML. */}}
{{- define "zk.patchPodSpec" -}}
{{- if last . -}}
{{- $object := first . | fromYaml -}}
{{- $spec := $object -}}
{{- range index . 1 | splitList "." }}{{ $spec = get $spec . }}{{ end -}}
{{- include "zk.patchMap" (list $spec (last .)) -}}
{{- toYaml $object -}}
{{- else -}}
{{- first . -}}
{{- end -}}
{{- end -}}

{{/* Takes (list MAP PATCH). Maps are merged, lists of named items such as containers are merged by name, null removes a
field, and any other value replaces it. */}}
{{- define "zk.patchMap" -}}
{{- $map := first . -}}
{{- range $key, $patch := last . -}}
{{- $current := get $map $key -}}
{{- if kindIs "invalid" $patch -}}
{{- $_ := unset $map $key -}}
{{- else if and (kindIs "map" $patch) (kindIs "map" $current) -}}
{{- include "zk.patchMap" (list $current $patch) -}}
{{- else if and (include "zk.hasNamedItems" $patch) (include "zk.hasNamedItems" $current) -}}
{{- range $item := $patch }}{{ include "zk.patchNamedItem" (list $map $key $item) }}{{ end -}}
{{- else -}}
{{- $_ := set $map $key $patch -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Patches or appends one item of the list MAP[KEY]; takes (list MAP KEY ITEM). Mounts are identified by their path,
because one volume can be mounted several times. */}}
{{- define "zk.patchNamedItem" -}}
{{- $map := first . -}}
{{- $key := index . 1 -}}
{{- $patch := last . -}}
{{- $identifier := eq $key "volumeMounts" | ternary "mountPath" "name" -}}
{{- $isNew := true -}}
{{- range $item := get $map $key -}}
{{- if deepEqual (get $item $identifier) (get $patch $identifier) -}}
{{- include "zk.patchMap" (list $item $patch) -}}
{{- $isNew = false -}}
{{- end -}}
{{- end -}}
{{- if $isNew }}{{ $_ := set $map $key (append (get $map $key) $patch) }}{{ end -}}
{{- end -}}

{{/* Non-empty for a list of one or more maps that all have a name. */}}
{{- define "zk.hasNamedItems" -}}
{{- $allNamed := and (kindIs "slice" .) (not (empty .)) -}}
{{- if $allNamed }}{{ range . }}{{ $allNamed = and $allNamed (kindIs "map" .) (hasKey . "name") }}{{ end }}{{ end -}}
{{- if $allNamed }}true{{ end -}}
{{- end -}}
