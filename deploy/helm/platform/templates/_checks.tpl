{{/*
Helpers of validate.yaml and NOTES.txt. Values that gave a working installation with an earlier chart must still
render, so NOTES.txt warns about them. validate.yaml rejects only new values, and those that could never work.
*/}}

{{/* The bytes of a Kubernetes quantity. Empty if the quantity is missing or has an unknown format. */}}
{{- define "platform.bytes" -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 }}
{{- $units = merge $units (dict "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776) }}
{{- $number := regexFind `^[0-9]*\.?[0-9]+([eE][-+]?[0-9]{1,2})?` (toString .) }}
{{- $unit := trimPrefix $number (toString .) }}
{{- if and $number (hasKey $units $unit) }}
  {{- mulf $number (get $units $unit) }}
{{- end }}
{{- end }}

{{/* Not empty if a memory quantity has the suffix m where Mi was meant. Kubernetes itself prints 1.1Gi with an m. */}}
{{- define "platform.isMillibytes" -}}
{{- $bytes := include "platform.bytes" . | float64 }}
{{- if and (hasSuffix "m" (toString .)) (gt $bytes 0.0) (lt $bytes 1048576.0) }}true{{ end }}
{{- end }}

{{/* The components that have pods, separated by commas. */}}
{{- define "platform.activeComponents" -}}
{{- $names := list "brokers" }}
{{- if .Values.controllers.dedicated }}
  {{- $names = append $names "controllers" }}
{{- end }}
{{- range $name := list "api" "dashboard" "connect" "sql" }}
  {{- if (get $.Values $name).enabled }}
    {{- $names = append $names $name }}
  {{- end }}
{{- end }}
{{- if or (.Values.backup).enabled (.Values.restore).enabled }}
  {{- $names = append $names "backup" }}
{{- end }}
{{- join "," $names }}
{{- end }}

{{/* Not empty if a config or an environment variable may authorize the nodes despite a wrong auth.nodePrincipal. */}}
{{- define "platform.hasCustomAuthorization" -}}
{{- $names := keys (.Values.config | default dict) }}
{{- range concat (.Values.brokers.env | default list) (.Values.controllers.env | default list) }}
  {{- $names = append $names .name }}
{{- end }}
{{- if regexMatch "(?i)allow.everyone|principal|super.users|authorizer" (join "," $names) }}true{{ end }}
{{- end }}

{{/* The message for an auth.nodePrincipal that starts with "User:". Empty for any other. */}}
{{- define "platform.nodePrincipalProblem" -}}
{{- $principal := .Values.auth.nodePrincipal | default "" }}
{{- if and .Values.auth.enabled (hasPrefix "User:" $principal) -}}
auth.nodePrincipal must not start with User:, because the chart adds that prefix to make the nodes super users.
{{- printf " Set it to %s" (trimPrefix "User:" $principal) }}
{{- end }}
{{- end }}
