{{/* Validates the values against files/values.schema.json.

Helm would validate against a schema in the chart's root directory, but it would do so before the templates can
translate another chart's values. Its errors also have no fix, and they hide the problems that the templates find. */}}

{{/* Returns the problems, and removes the invalid and null values. */}}
{{- define "zk.validateValues" -}}
{{- include "zk.validateMap" (list . .Values (.Files.Get "files/values.schema.json" | fromJson) "") -}}
{{- end -}}

{{/* Takes (list ROOT MAP SCHEMA PREFIX). PREFIX is the map's path with a trailing dot, or empty at the top level. */}}
{{- define "zk.validateMap" -}}
{{- $root := first . -}}
{{- $map := index . 1 -}}
{{- $schema := index . 2 -}}
{{- $prefix := last . -}}
{{- $properties := default dict $schema.properties -}}
{{- $names := dig "propertyNames" "enum" (keys $properties) $schema -}}
{{- $allowsOnlyNames := or $schema.propertyNames (eq (toJson $schema.additionalProperties) "false") -}}
{{- range $key, $value := $map -}}
{{- $valueSchema := get $properties $key | default $schema.additionalProperties | default dict -}}
{{- if kindIs "invalid" $value -}}
{{- if not (contains "null" (get $valueSchema "type" | toString)) }}{{ $_ := unset $map $key }}{{ end -}}
{{- else if and $allowsOnlyNames (not (has $key $names)) -}}
{{- include "zk.unknownValueProblems" (list $root $prefix $key $value $names) -}}
{{- $_ := unset $map $key -}}
{{- else -}}
{{- with include "zk.valueProblems" (list (print $prefix $key) $value $valueSchema) -}}
{{- . -}}
{{- $_ := unset $map $key -}}
{{- else -}}
{{- if and (kindIs "map" $value) (or $valueSchema.properties $valueSchema.additionalProperties) -}}
{{- include "zk.validateMap" (list $root $value $valueSchema (print $prefix $key ".")) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Checks one value, and the items of a list; takes (list PATH VALUE SCHEMA). */}}
{{- define "zk.valueProblems" -}}
{{- $path := first . -}}
{{- $value := index . 1 -}}
{{- $schema := last . -}}
{{- if include "zk.violatesSchema" (list $value $schema) -}}
{{- $fix := print "correct it, or remove it" (empty $schema.description | ternary "" (print ". " $schema.description)) -}}
{{- $isNumber := has (include "zk.typeOf" $value) (list "integer" "number") -}}
{{- if and $isNumber (not (include "zk.violatesSchema" (list (toJson $value) $schema))) -}}
{{- $fix = print "put it in quotes, or pass it with --set-string; otherwise " $fix -}}
{{- end -}}
{{- template "zk.problem" (list (printf "%s: expected %s, got %s" $path (include "zk.describeSchema" $schema) (include "zk.describeValue" (list $path $value))) $fix) -}}
{{- else if and (kindIs "slice" $value) $schema.items -}}
{{- range $index, $item := $value -}}
{{- include "zk.valueProblems" (list (printf "%s[%d]" $path $index) $item $schema.items) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Returns the JSON Schema type of a value. */}}
{{- define "zk.typeOf" -}}
{{- $types := dict "map" "object" "slice" "array" "string" "string" "bool" "boolean" "invalid" "null" -}}
{{- get $types (kindOf .) | default (eq (float64 .) (floor .) | ternary "integer" "number") -}}
{{- end -}}

{{/* Non-empty if a value violates a keyword of its schema; takes (list VALUE SCHEMA). */}}
{{- define "zk.violatesSchema" -}}
{{- $value := first . -}}
{{- $schema := last . -}}
{{- $type := include "zk.typeOf" $value -}}
{{- $types := kindIs "string" $schema.type | ternary (list $schema.type) (default list $schema.type) -}}
{{- if has "number" $types }}{{ $types = append $types "integer" }}{{ end -}}
{{- if or
  (and $types (not (has $type $types)))
  (and $schema.enum (not (has $value $schema.enum)))
  (and (eq $type "integer") (hasKey $schema "minimum") (lt (float64 $value) $schema.minimum))
  (and (eq $type "integer") (hasKey $schema "maximum") (gt (float64 $value) $schema.maximum))
  (and (eq $type "string") $schema.pattern (not (regexMatch $schema.pattern $value)))
  (and (eq $type "string") $schema.minLength (lt (len $value) (int $schema.minLength)))
  (and (eq $type "string") $schema.maxLength (gt (len $value) (int $schema.maxLength)))
  (and (eq $type "array") $schema.maxItems (gt (len $value) (int $schema.maxItems)))
  (and (eq $type "array") $schema.uniqueItems (ne (len $value) (len (uniq $value))))
-}}
true
{{- end -}}
{{- end -}}

{{/* Describes the values that a schema allows, such as "an integer from 1 to 255". */}}
{{- define "zk.describeSchema" -}}
{{- if .enum -}}
one of {{ without .enum "" | join ", " }}
{{- else if regexMatch "^\\^[a-z]+\\$$" (toString .pattern) -}}
{{- /* The only valid string is one word, such as all. */ -}}
{{- include "zk.describeSchema" (set (omit . "pattern") "type" (without .type "string")) }}, or {{ trimAll "^$" .pattern -}}
{{- else -}}
{{- $nouns := dict "object" "a map" "array" "a list" "string" "a string" "boolean" "true or false" "integer" "an integer" "number" "a number" -}}
{{- $alternatives := list -}}
{{- range kindIs "string" .type | ternary (list .type) .type }}{{ $alternatives = append $alternatives (get $nouns .) }}{{ end -}}
{{- compact $alternatives | join " or " -}}
{{- if hasKey . "maximum" }} from {{ int64 .minimum }} to {{ int64 .maximum }}{{ else if .minimum }} of at least {{ int64 .minimum }}{{ end -}}
{{- with .examples }} such as {{ first . }}{{ else }}{{ with .pattern }} that matches {{ . }}{{ end }}{{ end -}}
{{- with .minLength }} of length {{ . }} or more{{ end -}}
{{- with .maxLength }} of at most {{ . }} characters{{ end -}}
{{- with .maxItems }} of at most {{ . }} items{{ end -}}
{{- if .uniqueItems }} without duplicates{{ end -}}
{{- end -}}
{{- end -}}

{{/* Formats a rejected value; takes (list PATH VALUE). Only the type is shown of a password, and of what could
contain one: a map, or a misplaced string under auth or tls. */}}
{{- define "zk.describeValue" -}}
{{- $value := last . -}}
{{- if or (kindIs "map" $value) (kindIs "slice" $value) (regexMatch "^(auth|tls)([.]\\w+)?$|Passwords?$" (first .)) -}}
{{- include "zk.describeSchema" (dict "type" (include "zk.typeOf" $value)) -}}
{{- else -}}
{{- toJson $value -}}
{{- end -}}
{{- end -}}
