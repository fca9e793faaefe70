{{- include "zk.defaults" . -}}
{{- $certManager := .Values.tls.certManager -}}
{{- $fullname := include "zk.fullname" . -}}
{{- $metadata := include "zk.metadata" (list . dict dict) -}}
{{- $selfSigned := include "zk.issuedName" (list . "self-signed") -}}
{{- if or (include "zk.issues" (list . "quorum")) (and $certManager.issue (not $certManager.client.issuerRef)) }}
---
# Signs the release's CAs.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $selfSigned }}
  {{- $metadata | nindent 2 }}
spec:
  selfSigned: {}
{{- end }}
{{- range $purpose, $options := pick $certManager "client" "quorum" }}
{{- if include "zk.issues" (list $ $purpose) }}
{{- $name := include "zk.issuedName" (list $ $purpose) }}
{{- $ca := include "zk.caName" (list $ $purpose) }}
{{- if not $options.issuerRef }}
---
# Each purpose has its own CA, because any certificate from the quorum CA can impersonate a server.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $ca }}
  {{- $metadata | nindent 2 }}
spec:
  isCA: true
  secretName: {{ $ca }}
  {{- /* Subjects must differ, because some ZooKeeper clients load only one CA per subject from a PEM file.
  A common name has at most 64 characters. */}}
  commonName: {{ trunc 51 $fullname }} {{ $purpose }} CA {{ int $options.caGeneration }}
  subject:
    organizationalUnits: [{{ quote $.Release.Namespace }}]
  duration: 87600h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never } # a new key would cut off clients and peers
  issuerRef: { name: {{ $selfSigned }} }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $ca }}
  {{- $metadata | nindent 2 }}
spec:
  ca: { secretName: {{ $ca }} }
{{- end }}
---
# The servers' {{ $purpose }} TLS certificate.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  {{- $metadata | nindent 2 }}
spec:
  secretName: {{ $name }}
  commonName: {{ eq $purpose "client" | ternary $fullname (print $fullname "-quorum") | quote }}
  dnsNames:
    {{- include "zk.certificateNames" (list $ $purpose) | fromJsonArray | toYaml | nindent 4 }}
  {{- if eq $purpose "client" }}
  ipAddresses: {{ prepend $options.ipAddresses "127.0.0.1" | uniq | toJson }}
  {{- end }}
  usages: [digital signature, key encipherment, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: {{ $options.issuerRef | default (dict "name" $ca) | toJson }}
{{- end }}
{{- end }}
