{{/* Builds the image reference and the list of pull secrets. */}}

{{- define "zk.image" -}}
{{- $repository := .Values.image.repository -}}
{{- with .Values.global.imageRegistry -}}
{{- $path := splitList "/" $repository -}}
{{- if include "zk.hasRegistry" $repository }}{{ $path = rest $path }}{{ end -}}
{{- $repository = printf "%s/%s" (trimSuffix "/" .) (join "/" $path) -}}
{{- end -}}
{{- $tag := default (empty .Values.image.digest | ternary .Chart.AppVersion "") .Values.image.tag -}}
{{ $repository }}{{ with $tag }}:{{ . }}{{ end }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
{{- end -}}

{{/* Non-empty if a repository name starts with a registry host. */}}
{{- define "zk.hasRegistry" -}}
{{- if regexMatch "^([^/]*[.:][^/]*|localhost)/" . }}true{{ end -}}
{{- end -}}

{{/* Another product's image lacks the commands that the pods run. Its name is easy to miss in a parent chart's values. */}}
{{- define "zk.imageProblems" -}}
{{- $image := .Values.image -}}
{{- $isOtherProduct := regexMatch "(^|/)((bitnami[a-z]*|signoz|soldevelo)/zookeeper|cp-zookeeper|k8szk|kubernetes-zookeeper)$" $image.repository -}}
{{- $isOfficialImage := regexMatch "^(docker[.]io/)?(library/)?zookeeper$" $image.repository -}}
{{- $isValidReference := regexMatch "^[^:@]+(:[^:@]+)?(@[^:@]+:[0-9a-f]{32,})?$" (include "zk.image" . | base) -}}
{{- if or $isOtherProduct (and $isOfficialImage .Values.migrateFrom) }}
{{- template "zk.problem" (list (printf "image.repository is %s, which is not a zk-bootstrap image" $image.repository) "set image.repository and image.tag to your zk-bootstrap image; see docs/images.md") }}
{{- else if and (regexMatch ":[^/]*$" $image.repository) (not $isValidReference) }}
{{- template "zk.problem" (list (printf "image.repository includes a tag or digest, which results in the invalid image %s" (include "zk.image" .)) "move it to image.tag or image.digest") }}
{{- else if regexMatch "-debian-[0-9]+-r[0-9]+$" $image.tag }}
{{- template "zk.problem" (list (printf "image.tag is %s, a tag of Bitnami's image" $image.tag) "set image.repository and image.tag to your zk-bootstrap image; see docs/images.md") }}
{{- end }}
{{- end -}}

{{- define "zk.imagePullSecrets" -}}
{{- $secrets := list -}}
{{- range concat .Values.imagePullSecrets (default list .Values.global.imagePullSecrets) -}}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) -}}
{{- end -}}
{{- with uniq $secrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}
