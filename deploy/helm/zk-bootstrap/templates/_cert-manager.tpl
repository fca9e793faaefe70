{{/* Resolves and validates tls.certManager, from which certificates.yaml renders cert-manager's objects. */}}

{{/* Non-empty if the chart requests the certificate for a purpose, client or quorum; takes (list ROOT PURPOSE). */}}
{{- define "zk.issues" -}}
{{- if has (first .).Values.tls.certManager.issue (list (last .) "both") }}true{{ end -}}
{{- end -}}

{{/* Takes (list ROOT SUFFIX). cert-manager overwrites an existing Secret, so the infix keeps every name apart from the
names in deploy/kubernetes/cert-manager. */}}
{{- define "zk.issuedName" -}}
{{- include "zk.fullname" (first .) }}-issued-{{ last . -}}
{{- end -}}

{{/* The name of a CA's Certificate, Secret and Issuer; takes (list ROOT PURPOSE). */}}
{{- define "zk.caName" -}}
{{- $generation := (get (first .).Values.tls.certManager (last .)).caGeneration -}}
{{- include "zk.issuedName" . }}-ca-{{ int $generation -}}
{{- end -}}

{{/* Mounts the issued Secrets, unless the values name another source. A new CA cuts off clients and peers, so a release
must be able to keep its certificates while the new ones are issued. */}}
{{- define "zk.mountIssuedSecrets" -}}
{{- range $purpose, $tls := pick .Values.tls "client" "quorum" -}}
{{- if and (include "zk.issues" (list $ $purpose)) (not $tls.secretName) (not $tls.volume) -}}
{{- $_ := set $tls "secretName" (include "zk.issuedName" (list $ $purpose)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Returns a certificate's DNS names as a JSON list; takes (list ROOT PURPOSE). */}}
{{- define "zk.certificateNames" -}}
{{- $root := first . -}}
{{- $purpose := last . -}}
{{- $fullname := include "zk.fullname" $root -}}
{{- $hosts := list (print "*." (include "zk.headless" $root)) -}}
{{- $names := list -}}
{{- if eq $purpose "client" -}}
{{- $hosts = concat (list $fullname (include "zk.headless" $root)) $hosts -}}
{{- /* A wildcard for the pods' Services would cover every Service in the namespace. A reissued certificate arrives
about two minutes after a new pod, so the ordinals are covered in advance, eight at a time. */ -}}
{{- range until (div (include "zk.replicas" $root) 8 | add1 | mul 8 | int) -}}
{{- $hosts = append $hosts (printf "%s-%d-client" $fullname .) -}}
{{- end -}}
{{- $names = list "localhost" -}}
{{- end -}}
{{- $namespace := $root.Release.Namespace -}}
{{- $domain := $root.Values.clusterDomain | trimSuffix "." | default $root.resolved.commonDefaults.clusterDomain -}}
{{- range $hosts -}}
{{- $names = concat $names (list . (printf "%s.%s" . $namespace) (printf "%s.%s.svc" . $namespace) (printf "%s.%s.svc.%s" . $namespace $domain)) -}}
{{- end -}}
{{- concat $names (get $root.Values.tls.certManager $purpose).dnsNames | uniq | toJson -}}
{{- end -}}

{{- define "zk.certManagerProblems" -}}
{{- $certManager := .Values.tls.certManager -}}
{{- range $purpose, $options := pick $certManager "client" "quorum" }}
{{- range $name, $_ := $options }}
{{- $path := printf "tls.certManager.%s.%s" $purpose $name }}
{{- if not (or (include "zk.issues" (list $ $purpose)) (include "zk.isDefault" (list $ $path))) }}
{{- template "zk.problem" (list (printf "%s has no effect, because the chart requests no %s certificate" $path $purpose) (printf "set tls.certManager.issue: %s, or remove %s" (empty $certManager.issue | ternary $purpose "both") $path)) }}
{{- end }}
{{- end }}
{{- end }}
{{- with $certManager.client }}
{{- if and .issuerRef (not .issuerRef.name) }}
{{- template "zk.problem" (list "tls.certManager.client.issuerRef has no name" "set its name to that of your Issuer or ClusterIssuer") }}
{{- end }}
{{- if and .issuerRef (ne (int .caGeneration) 1) }}
{{- template "zk.problem" (list "tls.certManager.client.caGeneration has no effect with issuerRef, because the chart then creates no client CA" "remove one of them") }}
{{- end }}
{{- end }}
{{- end -}}
