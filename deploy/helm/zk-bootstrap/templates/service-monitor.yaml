{{- include "zk.defaults" . -}}
{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "zk.fullname" $ | quote }}
  {{- with .namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  {{- include "zk.metadata" (list $ .labels dict) | nindent 2 }}
spec:
  {{- if .namespace }}
  namespaceSelector:
    matchNames: [{{ $.Release.Namespace | quote }}]
  {{- end }}
  selector:
    matchLabels:
      {{- include "zk.selector" $ | nindent 6 }}
  endpoints:
    - port: metrics # only the headless Service has this port, so each server is scraped once
      interval: {{ .interval }}
      {{- with .scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      {{- if .honorLabels }}
      honorLabels: true
      {{- end }}
      {{- with .relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
