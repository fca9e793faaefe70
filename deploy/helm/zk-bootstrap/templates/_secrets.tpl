{{/* Mounts certificates and credentials from existing Secrets. Certificates may also come from other volume types. */}}

{{/* Lists the volumes for the tls and auth values. Each entry has a volume name, a Secret or another volume source, an
environment variable and, if the variable names a file, the Secret key. Each volume is mounted as a directory, because
Kubernetes never updates a file that is mounted with subPath. */}}
{{- define "zk.secrets" -}}
{{- $tls := .Values.tls -}}
{{- $auth := .Values.auth -}}
{{- $hasNoGroup := and .Values.security.enabled (not .Values.security.fsGroup) -}}
{{- range list
  (dict "volume" "tls" "secret" $tls.client.secretName "source" $tls.client.volume "variable" "ZK_TLS_DIR")
  (dict "volume" "quorum-tls" "secret" $tls.quorum.secretName "source" $tls.quorum.volume "variable" "ZK_QUORUM_TLS_DIR")
  (dict "volume" "tls-passphrase" "secret" $tls.passphrase.secretName "variable" "ZK_TLS_PASSPHRASE_FILE" "key" $tls.passphrase.key)
  (dict "volume" "quorum-password" "secret" $auth.quorum.secretName "variable" "ZK_QUORUM_PASSWORD_FILE" "key" $auth.quorum.key)
  (dict "volume" "quorum-users" "secret" (and $auth.quorum.otherUsersKey $auth.quorum.secretName) "variable" "ZK_QUORUM_OTHER_USERS_FILE" "key" $auth.quorum.otherUsersKey)
  (dict "volume" "client-users" "secret" $auth.users.secretName "variable" "ZK_SASL_USERS_FILE" "key" $auth.users.key)
  (dict "volume" "client-passwords" "secret" (dig "clientAuth" "secretName" "" .resolved) "variable" "ZOO_SERVER_PASSWORDS_FILE" "key" "server-password" "hasNoGroup" $hasNoGroup)
}}
{{- if or .secret (get . "source") }}
- {{ toJson . }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Renders the environment variables for the tls and auth values. */}}
{{- define "zk.secretEnv" -}}
{{- range include "zk.secrets" . | fromYamlArray }}
- { name: {{ .variable }}, value: {{ join "/" (compact (list "/etc/zookeeper" .volume (get . "key"))) }} }
{{- end }}
{{- with .Values.tls.client }}
{{- if or .secretName .volume }}
- { name: ZK_SECURE_CLIENT_PORT, value: {{ int .port | quote }} }
- { name: ZK_CLIENT_TLS, value: {{ .mode }} }
- { name: ZK_TLS_CLIENT_AUTH, value: {{ .auth }} }
{{- end }}
{{- end }}
{{- with .Values.tls.quorum }}
{{- if or .secretName .volume }}
- { name: ZK_QUORUM_TLS, value: {{ .mode }} }
{{- end }}
{{- end }}
{{- with .Values.auth.quorum }}
{{- if .secretName }}
- { name: ZK_QUORUM_USER, value: {{ quote .user }} }
- { name: ZK_QUORUM_SASL, value: {{ .mode }} }
{{- end }}
{{- end }}
{{- with .resolved.clientAuth }}
- { name: ZOO_ENABLE_AUTH, value: "yes" }
- { name: ZOO_SERVER_USERS, value: {{ quote .users }} }
{{- end }}
{{- with .Values.auth.require }}
- { name: ZK_REQUIRE_AUTH, value: {{ join "," . | quote }} }
{{- end }}
{{- with .Values.auth.superUser }}
- { name: ZK_SUPER_USER, value: {{ quote . }} }
{{- end }}
{{- end -}}

{{/* zk.secretMount and zk.secretVolume each take one entry of zk.secrets. */}}
{{- define "zk.secretMount" -}}
- { name: {{ .volume }}, mountPath: /etc/zookeeper/{{ .volume }}, readOnly: true }
{{- end -}}

{{- define "zk.secretVolume" -}}
- name: {{ .volume }}
  {{- if get . "source" }}
  {{- toYaml .source | nindent 2 }}
  {{- else }}
  secret:
    secretName: {{ .secret | quote }}
    {{- if get . "hasNoGroup" }}
    defaultMode: 292 # 0444, because without fsGroup the file belongs to root and its group
    {{- else }}
    defaultMode: 288 # 0440, readable by fsGroup, the server's group
    {{- end }}
    {{- with get . "key" }}
    items: [{ key: {{ . | quote }}, path: {{ . | quote }} }]
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Lists the client ports that are reachable from outside the pod, with the preferred port first. If TLS is required,
the plaintext port listens only on loopback and is omitted. */}}
{{- define "zk.clientPorts" -}}
{{- $client := .Values.tls.client -}}
{{- $hasTls := or $client.secretName $client.volume -}}
{{- if $hasTls }}
- { name: secure-client, port: {{ int $client.port }}, servicePort: {{ int $client.port }} }
{{- end }}
{{- if or (not $hasTls) (eq $client.mode "allow") }}
- { name: client, port: {{ int .Values.clientPort }}, servicePort: {{ default .Values.clientPort .Values.service.port | int }} }
{{- end }}
{{- end -}}

{{/* Non-empty if clients must authenticate. The digest scheme does not qualify, because it accepts any credentials. */}}
{{- define "zk.authenticates" -}}
{{- $client := .Values.tls.client -}}
{{- if or
  (and .Values.auth.require (not (has "digest" .Values.auth.require)))
  (and (or $client.secretName $client.volume) (eq $client.mode "require") (eq $client.auth "need"))
  (regexMatch "(?m)^\\s*(enforce\\.auth\\.enabled|sessionRequireClientSASLAuth)\\s*=\\s*true" (get .Values.settings "ZK_EXTRA_CONFIG" | toString))
-}}
true
{{- end -}}
{{- end -}}

{{/* Non-empty if helm test can open a session and write. The test pod has the server certificate but no other
credentials, and Bitnami's authentication restricts the root znode to its users. */}}
{{- define "zk.admitsTest" -}}
{{- if and (not .resolved.clientAuth) (or (not .Values.auth.require) (has "x509" .Values.auth.require)) -}}
true
{{- end -}}
{{- end -}}

{{/* Reports values that have no effect without their Secret, and authentication schemes that no client could use. */}}
{{- define "zk.secretProblems" -}}
{{- $values := .Values -}}
{{- $client := or $values.tls.client.secretName $values.tls.client.volume }}
{{- $quorum := or $values.tls.quorum.secretName $values.tls.quorum.volume }}
{{- range list
  (list "tls.client.secretName or tls.client.volume" $client "tls.client.mode" $values.tls.client.mode "require")
  (list "tls.client.secretName or tls.client.volume" $client "tls.client.auth" $values.tls.client.auth "need")
  (list "tls.client.secretName or tls.client.volume" $client "tls.client.port" (int $values.tls.client.port) 2281)
  (list "tls.quorum.secretName or tls.quorum.volume" $quorum "tls.quorum.mode" $values.tls.quorum.mode "require")
  (list "certificates in tls.client or tls.quorum" (or $client $quorum) "tls.passphrase.secretName" $values.tls.passphrase.secretName "")
  (list "auth.quorum.secretName" $values.auth.quorum.secretName "auth.quorum.mode" $values.auth.quorum.mode "require")
  (list "auth.quorum.secretName" $values.auth.quorum.secretName "auth.quorum.user" $values.auth.quorum.user "zkquorum")
  (list "auth.quorum.secretName" $values.auth.quorum.secretName "auth.quorum.otherUsersKey" $values.auth.quorum.otherUsersKey "")
}}
{{- if and (not (index . 1)) (ne (index . 3 | toString) (index . 4 | toString)) }}
{{- template "zk.problem" (list (printf "%s is %v, which has no effect without %s" (index . 2) (index . 3) (first .)) (printf "set %s, or remove %s" (first .) (index . 2))) }}
{{- end }}
{{- end }}

{{- range $valuePath, $value := dict "tls.client" $values.tls.client "tls.quorum" $values.tls.quorum }}
{{- if and $value.secretName $value.volume }}
{{- template "zk.problem" (list (printf "%s.secretName and %s.volume are both set" $valuePath $valuePath) "keep only one: secretName for a Secret, volume for any other source of the certificates") }}
{{- end }}
{{- with $value.volume }}
{{- if or (gt (len .) 1) (hasKey . "name") }}
{{- template "zk.problem" (list (printf "%s.volume: expected one source of a volume, got %s" $valuePath (keys . | sortAlpha | join ", ")) "set it to what follows the name of a volume in a pod, such as csi: { driver: csi.cert-manager.io, ... }; the chart names and mounts it") }}
{{- end }}
{{- end }}
{{- end }}

{{- $variables := include "zk.variables" . | fromJson }}
{{- $extraConfig := $variables.ZK_EXTRA_CONFIG | default $values.settings.ZK_EXTRA_CONFIG | toString }}
{{- $superUser := splitList ":" $values.auth.superUser | first }}
{{- $requestsCertificate := or (and $client (ne $values.tls.client.auth "none")) (contains "X509AuthenticationProvider" $extraConfig) }}
{{- $hasUsers := or $values.auth.users.secretName .resolved.clientAuth (hasKey $variables "ZK_SASL_USERS_FILE") (contains "SASLAuthenticationProvider" $extraConfig) }}
{{- range $value, $schemes := dict "auth.require" $values.auth.require "auth.superUser" (list $superUser) }}
{{- if and (has "x509" $schemes) (not $requestsCertificate) }}
{{- template "zk.problem" (list (printf "%s has x509, and no client is asked for a certificate" $value) "set tls.client.secretName or tls.client.volume, with tls.client.auth: need or want, or choose another scheme") }}
{{- end }}
{{- if and (has "sasl" $schemes) (not $hasUsers) }}
{{- template "zk.problem" (list (printf "%s has sasl, and no client credentials are configured" $value) "set auth.users.secretName, or choose another scheme") }}
{{- end }}
{{- end }}
{{- end -}}
