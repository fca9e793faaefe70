{{- include "zk.defaults" . -}}
{{- $services := .Values.podServices -}}
{{- $isLoadBalancer := eq $services.type "LoadBalancer" -}}
{{- range $ordinal := until (ternary (include "zk.replicas" . | int) 0 $services.enabled) }}
{{- $pod := printf "%s-%d" (include "zk.fullname" $) $ordinal }}
{{- $annotations := dict }}
{{- range $name, $value := $services.annotations }}
{{- /* null removes an annotation. Other values become JSON, because toString would print 1000000 as 1e+06. */}}
{{- if not (kindIs "invalid" $value) }}
{{- $_ := set $annotations $name (kindIs "string" $value | ternary $value (toRawJson $value) | replace "$(POD)" $pod) }}
{{- end }}
{{- end }}
---
# The client Service of one server. It routes only while that server is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}-client
  {{- include "zk.metadata" (list $ dict $annotations) | nindent 2 }}
spec:
  type: {{ $services.type }}
  {{- with include "zk.ipFamilies" $ | trim }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- if $isLoadBalancer }}
  externalTrafficPolicy: Local # preserves the client's address for the NetworkPolicy
  {{- with $services.sourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "zk.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    {{- range $index, $port := include "zk.clientPorts" $ | fromYamlArray }}
    - name: {{ .name }}
      port: {{ .servicePort }}
      {{- if and (eq $index 0) (lt $ordinal (len $services.nodePorts)) }}
      nodePort: {{ index $services.nodePorts $ordinal | int }}
      {{- end }}
      targetPort: {{ .name }}
      {{- if $.Values.istio }}
      appProtocol: tcp
      {{- end }}
    {{- end }}
{{- end }}
