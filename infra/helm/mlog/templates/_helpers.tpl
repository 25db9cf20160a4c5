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
{{- if and .Release.IsInstall (regexMatch "^[0-9.]+$|:" (toString .Values.external.domain)) -}}
  {{- fail (printf "external.domain is %v, but must be a DNS name: each broker advertises POD.DOMAIN" .Values.external.domain) -}}
{{- end -}}
{{ required "external.domain is required: each broker advertises POD.DOMAIN" .Values.external.domain }}
{{- end -}}

{{/*
The node port of broker 0. It is 0 or empty if the brokers advertise external.port. Existing Services keep their
ports, because clients or a load balancer may depend on them.
*/}}
{{- define "mlog.firstNodePort" -}}
{{- $external := .Values.external -}}
{{- if and $external.enabled (eq $external.type "NodePort") -}}
  {{- $existing := lookup "v1" "Service" .Release.Namespace (printf "%s-0-external" (include "mlog.name" .)) -}}
  {{- if not (has (toString $external.firstNodePort) (list "" "<nil>")) -}}
    {{- if not (regexMatch "^[0-9]+$" (toString $external.firstNodePort)) -}}
      {{- fail (printf "external.firstNodePort is %v, but must be one port number" $external.firstNodePort) -}}
    {{- end -}}
    {{- $external.firstNodePort -}}
  {{- else if eq (dig "spec" "type" "" $existing) "NodePort" -}}
    {{- dig "metadata" "annotations" "mlog/first-node-port" 0 $existing -}}
  {{- else if and (ge (int $external.port) 30000) (le (int $external.port) 32767) -}}
    {{- $external.port -}}
  {{- else -}}
    {{- /* Kubernetes assigns the ports up to 30085 last, so they are most likely free. */ -}}
    30040
  {{- end -}}
{{- end -}}
{{- end -}}

{{/*
The value affinity, with terms that keep brokers apart. The term for nodes keeps a second broker off a node that has
no zone. Its weight is lower because the spread constraint also counts for nodes.
*/}}
{{- define "mlog.affinity" -}}
{{- $brokers := dict "matchLabels" (include "mlog.selector" . | fromYaml) -}}
{{- $node := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $brokers -}}
{{- $zone := dict "topologyKey" "topology.kubernetes.io/zone" "labelSelector" $brokers -}}
{{- /* The node weighs more than the zone. Otherwise a large node wins over a small, empty node in a used zone. */ -}}
{{- $added := dict "preferredDuringSchedulingIgnoredDuringExecution"
  (list (dict "weight" 100 "podAffinityTerm" $node) (dict "weight" 90 "podAffinityTerm" $zone)) -}}
{{- if .Values.oneBrokerPerNode -}}
  {{- $_ := set $added "requiredDuringSchedulingIgnoredDuringExecution" (list $node) -}}
{{- end -}}
{{- $affinity := .Values.affinity | default dict | deepCopy -}}
{{- $apart := $affinity.podAntiAffinity | default dict -}}
{{- range $kind, $terms := $added -}}
  {{- $_ := set $apart $kind (concat (get $apart $kind | default list) $terms) -}}
{{- end -}}
{{- set $affinity "podAntiAffinity" $apart | toYaml -}}
{{- end -}}

{{/* A setting's value as it was written. YAML turns numbers into floats, and on and off into booleans. */}}
{{- define "mlog.settingValue" -}}
{{- $modes := list "acls" "balance" "clients-on-gossip-port" "console" "http-api" "login" "schema-registry" "tls" "tls-client-certificates" -}}
{{- if kindIs "float64" .value -}}
  {{- /* A float cannot hold the largest long, which is a common way to write "no limit". */ -}}
  {{- toJson .value | replace "9223372036854776000" "9223372036854775807" -}}
{{- else if and (kindIs "bool" .value) (has .name $modes) -}}
  {{- ternary "on" "off" .value -}}
{{- else if kindIs "slice" .value -}}
  {{- join (eq .name "super-users" | ternary ";" ",") .value -}}
{{- else -}}
  {{- .value -}}
{{- end -}}
{{- end -}}

{{/* Labels or annotations. Kubernetes accepts only strings, but --set makes numbers and booleans. */}}
{{- define "mlog.strings" -}}
{{- $strings := dict -}}
{{- range $key, $value := . -}}
  {{- $_ := set $strings $key (has (kindOf $value) (list "bool" "int64" "float64") | ternary (toJson $value) $value) -}}
{{- end -}}
{{- toYaml $strings -}}
{{- end -}}
