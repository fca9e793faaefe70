{{- include "zk.defaults" . -}}
{{- with .Values.metrics }}
{{- if and .enabled .service.enabled -}}
{{- $port := default .port .service.port | int -}}
{{- $annotations := dict "prometheus.io/scrape" "true" "prometheus.io/port" (int .port | toString) "prometheus.io/path" "/metrics" -}}
# Lets Prometheus discover the servers through Service annotations.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "zk.fullname" $ }}-metrics
  {{- include "zk.metadata" (list $ dict (mergeOverwrite $annotations .service.annotations)) | nindent 2 }}
spec:
  publishNotReadyAddresses: true # the metrics of a server without a quorum matter most
  {{- /* ipFamilies is omitted, because an upgrade cannot change the first family of an existing Service. */}}
  {{- with $.Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  selector:
    {{- include "zk.selector" $ | nindent 4 }}
  ports:
    - name: http-metrics
      port: {{ $port }}
      targetPort: metrics
{{- end }}
{{- end }}
