{{- include "zk.defaults" . -}}
{{- if .Values.networkPolicy.enabled -}}
# Restricts access to the servers, if the network plugin enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "zk.fullname" . | quote }}
  {{- include "zk.metadata" (list . dict dict) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "zk.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: # only the servers need the quorum and election ports
        - podSelector:
            matchLabels:
              {{- include "zk.selector" . | nindent 14 }}
        {{- with .Values.networkPolicy.members }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - port: {{ int .Values.clientPort }}
        - port: {{ int .Values.serverPort }}
        - port: {{ int .Values.leaderElectionPort }}
        {{- with .Values.tls.client }}
        {{- if or .secretName .volume }}
        - port: {{ int .port }}
        {{- end }}
        {{- end }}
    {{- $restrictsMetrics := or (not .Values.networkPolicy.allowExternal) .resolved.restrictsMetrics }}
    {{- if .Values.networkPolicy.allowExternal }}
    - ports: # any source
        {{- range include "zk.clientPorts" . | fromYamlArray }}
        - port: {{ .port }}
        {{- end }}
        {{- if and .Values.metrics.enabled (not $restrictsMetrics) }}
        - port: {{ int .Values.metrics.port }}
        {{- end }}
    {{- else }}
    {{- $clients := default list .Values.networkPolicy.clients }}
    {{- range concat .Values.service.loadBalancerSourceRanges (ternary .Values.podServices.sourceRanges list .Values.podServices.enabled) | uniq }}
    {{- $clients = append $clients (dict "ipBlock" (dict "cidr" .)) }}
    {{- end }}
    {{- with $clients }}
    - from: # clients
        {{- toYaml . | nindent 8 }}
      ports:
        {{- range include "zk.clientPorts" $ | fromYamlArray }}
        - port: {{ .port }}
        {{- end }}
    {{- end }}
    {{- if and .Values.networkPolicy.clients (not (has (dict "podSelector" dict) $clients)) }}
    - from: # helm test
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ quote .Release.Name }}
              app.kubernetes.io/component: test
      ports:
        - port: {{ or .Values.tls.client.secretName .Values.tls.client.volume | empty | ternary .Values.clientPort .Values.tls.client.port | int }}
    {{- end }}
    {{- end }}
    {{- if and .Values.metrics.enabled $restrictsMetrics }}
    {{- with .Values.networkPolicy.metrics }}
    - from: # Prometheus
        {{- toYaml . | nindent 8 }}
      ports:
        - port: {{ int $.Values.metrics.port }}
    {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
