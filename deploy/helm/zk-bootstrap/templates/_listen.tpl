{{/* Returns "true" if the quorum ports must listen on all addresses because the headless Service has only IPv6. Java would bind a
dual-stack pod's IPv4 address. The user's own choice takes precedence, so the result is also empty if that choice could be in
a source that the chart cannot read. */}}
{{- define "zk.needsAllAddresses" -}}
{{- if and (eq (join "," .Values.service.ipFamilies) "IPv6") (not (toString .Values.service.ipFamilyPolicy | hasSuffix "DualStack")) -}}
{{- $variables := include "zk.variables" . | fromJson -}}
{{- $text := toJson (list $variables .Values.podSpecPatch .Values.extraVolumeMounts) -}}
{{- $hasChosen := regexMatch `(?i)listen_?(on_?)?all_?ips|client_?port_?address|"hostNetwork":true` $text -}}
{{- $mayHaveChosen := or .Values.extraEnvFrom (regexMatch `"envFrom"|ZK_EXTRA_CONFIG(_FILE|":""|","valueFrom")|zoo\.cfg` $text) -}}
{{- if not (or $hasChosen $mayHaveChosen) }}true{{ end -}}
{{- end -}}
{{- end -}}
