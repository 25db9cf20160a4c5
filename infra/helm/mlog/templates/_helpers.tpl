{{/* Short enough for the suffixes of the Services and for the StatefulSet's revision label. */}}
{{- define "mlog.name" -}}
{{- ternary .Release.Name (printf "%s-mlog" .Release.Name) (contains "mlog" .Release.Name) | trunc 44 | trimSuffix "-" -}}
{{- end -}}

{{- define "mlog.selector" -}}
app.kubernetes.io/name: mlog
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "mlog.labels" -}}
{{ include "mlog.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- end -}}

{{/* A pod's DNS name is its own name followed by this domain. */}}
{{- define "mlog.podDomain" -}}
{{ include "mlog.name" . }}-brokers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The names of the Service for clients, separated by commas. */}}
{{- define "mlog.serviceNames" -}}
{{- $name := include "mlog.name" . -}}
{{- $qualified := printf "%s.%s" $name .Release.Namespace -}}
{{ $name }},{{ $qualified }},{{ $qualified }}.svc,{{ $qualified }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "mlog.secret" -}}
{{ .Values.security.existingSecret | default (include "mlog.name" .) }}
{{- end -}}

{{- define "mlog.tlsSecret" -}}
{{ .Values.security.existingTlsSecret | default (printf "%s-tls" (include "mlog.name" .)) }}
{{- end -}}

{{- define "mlog.externalDomain" -}}
{{ required "external.domain is required: each broker advertises POD.DOMAIN" .Values.external.domain }}
{{- end -}}
