{{/* Reports values that the schema does not list: values of other charts, misspellings, and unknown names. */}}

{{/* Takes (list ROOT PREFIX KEY VALUE KNOWN_KEYS). A parent chart passes down keys that only its own templates read,
such as url or port. A subchart therefore accepts a top-level key that looks like no ZooKeeper chart's value. */}}
{{- define "zk.unknownValueProblems" -}}
{{- $root := first . -}}
{{- $prefix := index . 1 -}}
{{- $key := index . 2 -}}
{{- $path := print $prefix $key -}}
{{- $fix := get ($root.Files.Get "files/other-names.yaml" | fromYaml) $path -}}
{{- if $fix -}}
{{- $_ := set $root.resolved "hasOtherNames" true -}}
{{- else -}}
{{- with include "zk.similarName" (list $key (last .)) }}{{ $fix = printf "did you mean %s%s?" $prefix . }}{{ end -}}
{{- end -}}
{{- if or $fix $prefix (not (include "zk.isSubchart" $root)) -}}
{{- if $root.Values.migrateFrom -}}
{{- include "zk.untranslatedProblems" (list $root $path (index . 3) $fix) -}}
{{- else -}}
{{- template "zk.problem" (list (printf "%s is not a value of this chart" $path) ($fix | default (include "zk.removalFix" (list $path (index . 3))))) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Reports each value under PATH that the translation left behind, unless it is blank; takes
(list ROOT PATH VALUE FIX). A more specific fix in files/other-names.yaml takes precedence over FIX, which may be empty. */}}
{{- define "zk.untranslatedProblems" -}}
{{- $root := first . -}}
{{- $path := index . 1 -}}
{{- $value := index . 2 -}}
{{- $fix := get ($root.Files.Get "files/other-names.yaml" | fromYaml) $path | default (last .) -}}
{{- if kindIs "map" $value -}}
{{- range $key, $child := $value -}}
{{- include "zk.untranslatedProblems" (list $root (print $path "." $key) $child $fix) -}}
{{- end -}}
{{- else if not (include "zk.isBlank" $value) -}}
{{- template "zk.problem" (list (printf "%s is set, but this chart cannot apply it" $path) ($fix | default (include "zk.removalFix" (list $path $value)))) -}}
{{- end -}}
{{- end -}}

{{/* Returns the fix for a value that has no specific fix; takes (list PATH VALUE). If the path or a key below it names a
protection, removing the value could turn that protection off. The match is case-sensitive, so accessLog does not name SSL. */}}
{{- define "zk.removalFix" -}}
{{- $names := append (regexFindAll "\"[^\"]*\":" (toJson (last .)) -1) (first .) | join " " -}}
{{- $reference := hasPrefix "settings." (first .) | ternary "docs/settings.md" "the chart's README" -}}
{{- if regexMatch "[Tt]ls|TLS|[Ss]sl|SSL|[Ss]asl|SASL|[Aa]uth([^o]|ori|$)|AUTH|(?i:kerberos|krb5|keytab|jaas|(key|trust)_?store)" $names -}}
removing it may drop TLS or authentication, so first configure that protection as in docs/tls.md;
{{- else -}}
remove it;
{{- end }} {{ $reference }} lists the valid names
{{- end -}}

{{/* Returns the name that differs from a word by at most one typing error, ignoring case, hyphens and underscores; takes
(list WORD NAMES). A typing error is a missing, extra or wrong character, or two swapped characters. */}}
{{- define "zk.similarName" -}}
{{- $word := regexReplaceAll "[^a-z0-9]" (lower (first .)) "" -}}
{{- $patterns := list (print $word ".") -}}
{{- range $index := until (len $word) -}}
{{- $before := substr 0 $index $word -}}
{{- $character := substr $index (add1 $index | int) $word -}}
{{- $after := substr (add1 $index | int) -1 $word -}}
{{- $patterns = append $patterns (print $before "." $character $after) -}}
{{- $patterns = append $patterns (print $before ".?" $after) -}}
{{- if $after }}{{ $patterns = append $patterns (print $before (trunc 1 $after) $character (substr 1 -1 $after)) }}{{ end -}}
{{- end -}}
{{- $pattern := printf "^(%s)$" (join "|" $patterns) -}}
{{- $matches := list -}}
{{- range sortAlpha (last .) -}}
{{- if regexMatch $pattern (lower . | replace "_" "") }}{{ $matches = append $matches . }}{{ end -}}
{{- end -}}
{{- first $matches | default "" -}}
{{- end -}}

{{- define "zk.isSubchart" -}}
{{- if contains "/charts/" .Template.BasePath }}true{{ end -}}
{{- end -}}
