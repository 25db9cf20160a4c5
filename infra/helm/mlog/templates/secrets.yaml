{{- /* Generated secrets are created once. They outlive the release, as the volumes do. */ -}}
{{- with .Values.security }}
{{- /* A list from the API server is never an empty map, even if it has no items or its namespace is missing. */}}
{{- if and .enabled (not (and .existingSecret .existingTlsSecret)) }}
{{- if not (lookup "v1" "Secret" $.Release.Namespace "") }}
{{- fail "the chart is rendered without access to the cluster, so each rendering would replace the cluster key and the CA: create both Secrets as docs/operations/kubernetes.md describes, and set security.existingSecret and security.existingTlsSecret. For a dry run, use --dry-run=server" }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.security.enabled (not .Values.security.existingSecret) }}
{{- $stored := (lookup "v1" "Secret" .Release.Namespace (include "mlog.secret" .)).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "mlog.secret" . }}
  labels: {{- include "mlog.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- range list "cluster-key" "admin-password" "metrics-token" }}
  {{ . }}: {{ get $stored . | default (randAlphaNum 43 | b64enc) | quote }}
  {{- end }}
{{- end }}
{{- if and .Values.security.enabled (not .Values.security.existingTlsSecret) }}
{{- $name := include "mlog.name" . }}
{{- $storedCa := (lookup "v1" "Secret" .Release.Namespace (printf "%s-ca" $name)).data | default dict }}
{{- $ca := dict }}
{{- if $storedCa }}
{{- $ca = buildCustomCert (get $storedCa "tls.crt") (get $storedCa "tls.key") }}
{{- else }}
{{- $ca = genCA (printf "%s CA" $name) 3650 }}
{{- end }}
{{- $names := concat (list "localhost" (printf "*.%s" (include "mlog.podDomain" .))) (splitList "," (include "mlog.serviceNames" .)) }}
{{- if .Values.external.enabled }}
{{- $names = append $names (printf "*.%s" (include "mlog.externalDomain" .)) }}
{{- end }}
{{- /* Every upgrade renews the certificate. Brokers reload it without a restart. */}}
{{- $certificate := genSignedCert $name (list "127.0.0.1") $names (int .Values.security.certificateDays) $ca }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-ca
  labels: {{- include "mlog.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  tls.crt: {{ $ca.Cert | b64enc }}
  tls.key: {{ $ca.Key | b64enc }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "mlog.tlsSecret" . }}
  labels: {{- include "mlog.labels" . | nindent 4 }}
data:
  ca.crt: {{ $ca.Cert | b64enc }}
  tls.crt: {{ $certificate.Cert | b64enc }}
  tls.key: {{ $certificate.Key | b64enc }}
{{- end }}
