{{- include "zk.defaults" . -}}
# helm test verifies that the ensemble has a quorum, and that a client can read and write through each server.
{{ include "zk.patchJob" (list . (include "zk.testPod" .) "spec" "test") }}

{{- define "zk.testPod" -}}
{{- $hasTls := or .Values.tls.client.secretName .Values.tls.client.volume -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "zk.fullname" . }}-test
  labels:
    {{- include "zk.jobLabels" (list . "test") | nindent 4 }}
  annotations:
    {{- include "zk.jobAnnotations" (list . "test") | fromYaml | mergeOverwrite (deepCopy .Values.commonAnnotations) | toYaml | nindent 4 }}
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 300
  enableServiceLinks: false
  automountServiceAccountToken: false
  {{- with .Values.serviceAccount.name }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- include "zk.jobPlacement" (list . 2) }}
  securityContext:
    runAsNonRoot: true
    {{- with .Values.security.runAsUser | default (.Values.security.enabled | empty | ternary 1000 0) }}
    runAsUser: {{ int64 . }}
    {{- end }}
    {{- if $hasTls }}
    {{- with .Values.security.fsGroup }}
    fsGroup: {{ int64 . }} # lets the test read the mounted Secrets
    {{- end }}
    {{- end }}
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: {{ include "zk.image" . }}
      imagePullPolicy: {{ default .Values.image.pullPolicy .Values.imagePullPolicy }}
      command:
        - bash
        - -ec
        - |
          {{- if .Values.istio }}
          # The pod completes only after its Istio sidecar, if it has one, has exited.
          stop_sidecar() (exec 3<>/dev/tcp/127.0.0.1/15020 && printf 'POST /quitquitquit HTTP/1.0\r\nContent-Length: 0\r\n\r\n' >&3 && read -rt 5 <&3)
          trap 'stop_sidecar 2>/dev/null || true' EXIT
          {{- end }}
          {{- if $hasTls }}
          # Use the servers' certificate as the client certificate.
          cd /etc/zookeeper/tls
          tls=(--tls --cert tls.crt --key tls.key)
          [ -e tls.crt ] || tls=(--tls --cert tls-combined.pem)
          [ ! -e ca.crt ] || tls+=(--ca ca.crt)
          {{- with .Values.tls.passphrase }}
          {{- if .secretName }}
          tls+=(--passphrase-file /etc/zookeeper/tls-passphrase/{{ .key }})
          {{- end }}
          {{- end }}
          domain=$(sed -n 's/^search \([^ ]*\).*/\1/p' /etc/resolv.conf) # the certificates contain fully qualified names
          servers={{ include "zk.addresses" (list . ".$domain" .Values.tls.client.port) }}
          {{- else }}
          servers={{ include "zk.servers" . }}
          {{- end }}
          {{- $options := empty $hasTls | ternary "" "\"${tls[@]}\" " }}
          zk-ok {{ $options }}--ready --host $servers --wait 120
          {{- if include "zk.admitsTest" . }}
          write() { result=$(zk-ok {{ $options }}--host $server --session --write "$@"); }
          is_denied() { [[ $result == *NO_AUTH* ]]; }
          for server in ${servers//,/ }; do
            if write || { ! is_denied && write --wait 30; }; then echo "$result"
            elif is_denied; then echo "ok: $server opens a session; skipped the write, because an ACL denies it to this client"
            else echo "$result"; exit 1
            fi
          done
          {{- else }}
          echo 'skipped the write, because the test has no credentials for a session'
          for server in ${servers//,/ }; do zk-ok {{ $options }}--host $server --ready --wait 30; done
          {{- end }}
      resources:
        {{- include "zk.jobResources" (list . "50m" "64Mi") | trim | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      {{- if $hasTls }}
      volumeMounts:
        {{- range include "zk.secrets" . | fromYamlArray }}
        {{- if hasPrefix "tls" .volume }}
        {{- include "zk.secretMount" . | nindent 8 }}
        {{- end }}
        {{- end }}
  volumes:
    {{- range include "zk.secrets" . | fromYamlArray }}
    {{- if hasPrefix "tls" .volume }}
    {{- include "zk.secretVolume" . | nindent 4 }}
    {{- end }}
    {{- end }}
      {{- end }}
{{- end }}
