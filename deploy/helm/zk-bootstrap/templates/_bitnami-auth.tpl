{{/* Translates Bitnami's client authentication: auth.client.*, or auth.* before version 10 of that chart. The servers get
the users and the key server-password of the same Secret as before, and pair the two lists themselves.

These templates return any problems, and set in .resolved:

  clientAuth   the users and the name of their Secret, if authentication is enabled
  authSecrets  the data of each Secret that client-auth-secret.yaml renders, by name */}}

{{- define "zk.bitnami.auth" -}}
{{- $derived := .resolved.derived -}}
{{- $prefix := get $derived "auth.client.enabled" | empty | ternary "auth." "auth.client." -}}
{{- $auth := dict "prefix" $prefix -}}
{{- range $key := list "enabled" "serverUsers" "serverPasswords" "clientPassword" "existingSecret" -}}
{{- $_ := set $auth $key (get $derived (print $prefix $key)) -}}
{{- end -}}
{{- $hadAuth := include "zk.bitnami.runsWithAuth" . -}}
{{- if or $auth.enabled $hadAuth }}{{ include "zk.bitnami.keepSecrets" (list . $auth) }}{{ end -}}
{{- if not $auth.enabled -}}
{{- $hasOtherUsers := or .Values.auth.users.secretName (contains "java.security.auth.login.config" (toJson (list .Values.settings .Values.extraEnv))) -}}
{{- if and $hadAuth (not $hasOtherUsers) -}}
{{- template "zk.problem" (list "the running servers have client authentication, but the values configure no users; clients would get NoAuth" (printf "copy the auth values from: helm -n %s get values %s" .Release.Namespace .Release.Name)) -}}
{{- else if hasKey $derived "allowAnonymousLogin" -}}
{{- template "zk.problem" (list "allowAnonymousLogin is false, but no users are configured" "set auth.client.enabled and auth.client.serverUsers, or remove it, which admits anonymous clients") -}}
{{- end -}}
{{- else if .Values.auth.users.secretName -}}
{{- template "zk.problem" (list (printf "%senabled and auth.users.secretName both configure the users" $prefix) "remove one of them") -}}
{{- else if not $auth.serverUsers -}}
{{- template "zk.problem" (list (printf "%senabled is true, but %sserverUsers is empty" $prefix $prefix) (printf "set %sserverUsers to the users, separated by commas" $prefix)) -}}
{{- else -}}
{{- include "zk.bitnami.passwords" (list . $auth) -}}
{{- include "zk.bitnami.rootAcl" (list . $auth) -}}
{{- end -}}
{{- end -}}

{{/* Non-empty if the StatefulSet still comes from Bitnami's chart, and has client authentication. */}}
{{- define "zk.bitnami.runsWithAuth" -}}
{{- $env := dict -}}
{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace (include "zk.fullname" .) | dig "spec" "template" "spec" "containers" list -}}
{{- range .env }}{{ $_ := set $env .name (get . "value") }}{{ end -}}
{{- end -}}
{{- if and (eq (get $env "ZOO_ENABLE_AUTH") "yes") (not (hasKey $env "ZK_REPLICAS")) }}true{{ end -}}
{{- end -}}

{{/* Helm deletes an object that the previous revision rendered and this one does not. The previous chart's Secret may be the
only copy of a generated password, so this chart renders it again; takes (list ROOT AUTH).
Sets AUTH.ownSecret to its name, which depends on the version of that chart. */}}
{{- define "zk.bitnami.keepSecrets" -}}
{{- $root := first . -}}
{{- $auth := last . -}}
{{- $fullname := include "zk.fullname" $root -}}
{{- $_ := set $auth "ownSecret" (printf "%s-%s" $fullname (eq $auth.prefix "auth." | ternary "auth" "client-auth")) -}}
{{- $kept := dict -}}
{{- range $name := list $fullname (print $fullname "-auth") (print $fullname "-client-auth") -}}
{{- $secret := lookup "v1" "Secret" $root.Release.Namespace $name -}}
{{- $isOfRelease := include "zk.belongsToRelease" (list $root $secret) -}}
{{- /* A parent chart or extraDeploy may render a Secret of the same name, and continues to. */ -}}
{{- $mayBeOthers := and (or (include "zk.isSubchart" $root) $root.Values.extraObjects) (ne (dig "metadata" "labels" "app.kubernetes.io/component" "" $secret) "zookeeper") -}}
{{- if and $isOfRelease (eq (dig "metadata" "name" "" $secret) $name) (dig "data" "server-password" "" $secret) (not $mayBeOthers) -}}
{{- $_ := set $kept $name $secret.data -}}
{{- $_ := set $auth "ownSecret" $name -}}
{{- end -}}
{{- end -}}
{{- $_ := set $root.resolved "authSecrets" $kept -}}
{{- end -}}

{{/* Non-empty if Helm created an object for this release; takes (list ROOT OBJECT). */}}
{{- define "zk.belongsToRelease" -}}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" (last .)) (first .).Release.Name }}true{{ end -}}
{{- end -}}

{{/* Chooses the Secret, and rejects the values unless the passwords are certain to outlive the upgrade; takes
(list ROOT AUTH). */}}
{{- define "zk.bitnami.passwords" -}}
{{- $root := first . -}}
{{- $auth := last . -}}
{{- $name := default $auth.ownSecret $auth.existingSecret -}}
{{- $_ := set $root.resolved "clientAuth" (dict "users" $auth.serverUsers "secretName" $name) -}}
{{- $secret := lookup "v1" "Secret" $root.Release.Namespace $name -}}
{{- if $auth.existingSecret -}}
{{- if or $auth.serverPasswords $auth.clientPassword -}}
{{- include "zk.warn" (list $root (printf "the passwords in the values have no effect, because %sexistingSecret is set." $auth.prefix)) -}}
{{- end -}}
{{- else if $auth.serverPasswords -}}
{{- include "zk.bitnami.suppliedPasswords" (list $root $auth $secret) -}}
{{- end -}}

{{- $rendered := get $root.resolved.authSecrets $name -}}
{{- /* If another template of this release renders the Secret, this upgrade may be about to change it. */ -}}
{{- if or $rendered (and $secret (not (include "zk.belongsToRelease" (list $root $secret)))) -}}
{{- include "zk.bitnami.passwordProblems" (list $auth $name (get ($rendered | default $secret.data | default dict) "server-password" | b64dec)) -}}
{{- else if and (not $secret) (eq $name $auth.ownSecret) -}}
{{- $kubectl := printf "kubectl -n %s" $root.Release.Namespace -}}
{{- $copy := printf "%s-passwords" (include "zk.fullname" $root) -}}
{{- $command := printf "%s get secret %s -o jsonpath='{\"apiVersion: v1\\nkind: Secret\\nmetadata:\\n  name: %s\\ndata: \"}{.data}' | %s create -f -" $kubectl $name $copy $kubectl -}}
{{- template "zk.problem" (list (printf "the passwords are in the Secret %s, which Helm does not find or has no cluster access to read; a deployment that prunes would delete it" $name) (printf "copy it with the command below, and set %sexistingSecret: %s. For a new installation, set %sserverPasswords instead\n    %s" $auth.prefix $copy $auth.prefix $command)) -}}
{{- end -}}
{{- end -}}

{{/* Stores the passwords of the values in the release's Secret; takes (list ROOT AUTH LIVE_SECRET). Recent versions of
Bitnami's chart keep a stored password even if the value changes, so in a takeover the value may be one that no client has. */}}
{{- define "zk.bitnami.suppliedPasswords" -}}
{{- $root := first . -}}
{{- $auth := index . 1 -}}
{{- $secret := last . -}}
{{- $data := deepCopy (default dict $secret.data) -}}
{{- range $value, $key := dict "serverPasswords" "server-password" "clientPassword" "client-password" -}}
{{- with get $auth $value | b64enc -}}
{{- if and (get $data $key) (ne (get $data $key) .) -}}
{{- if not (dig "metadata" "annotations" "zk-bootstrap/adopted" "" $secret) -}}
{{- template "zk.problem" (list (printf "%s%s differs from %s in the Secret %s, which is the one in use" $auth.prefix $value $key $auth.ownSecret) "remove the value to keep the Secret's password; you can change it after the migration") -}}
{{- else if eq $key "server-password" -}}
{{- include "zk.warn" (list $root (printf "the new passwords apply after: kubectl -n %s rollout restart statefulset/%s" $root.Release.Namespace (include "zk.fullname" $root))) -}}
{{- end -}}
{{- end -}}
{{- $_ := set $data $key . -}}
{{- end -}}
{{- end -}}
{{- $_ := set $root.resolved.authSecrets $auth.ownSecret $data -}}
{{- end -}}

{{/* Finds the passwords with which a server would fail to start; takes (list AUTH SECRET_NAME PASSWORDS). */}}
{{- define "zk.bitnami.passwordProblems" -}}
{{- $auth := first . -}}
{{- $source := printf "server-password in the Secret %s" (index . 1) -}}
{{- $passwords := last . | trim -}}
{{- $userCount := regexFindAll "[^;,\\s]+" $auth.serverUsers -1 | len -}}
{{- $passwordCount := regexFindAll "[^;,\\s]+" $passwords -1 | len -}}
{{- if ne $userCount $passwordCount -}}
{{- template "zk.problem" (list (printf "%s: expected one password for each user in %sserverUsers (%d), got %d" $source $auth.prefix $userCount $passwordCount) "list the passwords in the order of the users, separated by commas") -}}
{{- else if regexMatch "[\"\\\\\\n]|\\$\\{" $passwords -}}
{{- template "zk.problem" (list (printf "%s contains a quote, a backslash, a line break or ${" $source) (printf "list the users as NAME:PASSWORD lines in a new Secret, set auth.users.secretName, and set %senabled: false" $auth.prefix)) -}}
{{- end -}}
{{- end -}}

{{/* The servers do not create an ensemble that lacks Bitnami's root ACL, unless they reject anonymous clients. Where it is
certain that they would have to, this reports it before any pod starts. A lookup without cluster access has no items.
Takes (list ROOT AUTH). */}}
{{- define "zk.bitnami.rootAcl" -}}
{{- $root := first . -}}
{{- $values := $root.Values -}}
{{- $claims := lookup "v1" "PersistentVolumeClaim" $root.Release.Namespace "" -}}
{{- $hasData := or (include "zk.running" $root) (lookup "v1" "Pod" $root.Release.Namespace (printf "%s-0" (include "zk.fullname" $root))) (not (hasKey $claims "items")) -}}
{{- range $claims.items }}{{ $hasData = or $hasData (include "zk.isServerClaim" (list $root .metadata)) }}{{ end -}}
{{- $losesData := and (not $values.persistence.enabled) (eq (int $values.servers) 1) -}}
{{- $isProtected := and $values.auth.require (not (has "digest" $values.auth.require)) -}}
{{- if and (or $losesData (not $hasData)) (not $isProtected) (not $values.restore.from) -}}
{{- template "zk.problem" (list (printf "%senabled is true, but the servers would start without data, and so without the root ACL that Bitnami's image sets; anonymous clients could write" (last .).prefix) "set auth.require: [sasl], which rejects anonymous clients") -}}
{{- end -}}
{{- end -}}
