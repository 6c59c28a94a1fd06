{{- /* One Ingress per host, because annotations such as the backend protocol apply to a whole Ingress. */}}
{{- $ingress := .Values.ingress | default dict }}
{{- $backends := dict
  "dashboard" (dict "service" "dashboard" "port" "http")
  "registry" (dict "service" "api" "port" "registry")
  "rest" (dict "service" "api" "port" "rest")
  "connect" (dict "service" "connect" "port" "http")
  "sql" (dict "service" "sql" "port" "http") }}
{{- range $name, $backend := $backends }}
{{- $rule := get $ingress $name | default dict }}
{{- if $rule.host }}
{{- if not (get $.Values $backend.service).enabled }}
  {{- fail (printf "ingress.%s.host requires %s.enabled. Enable that service, or remove the host" $name $backend.service) }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
  labels: {{- include "platform.labels" $ | nindent 4 }}
  {{- with $rule.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $rule.tlsSecretName }}
  tls:
    - {hosts: [{{ quote $rule.host }}], secretName: {{ quote . }}}
  {{- end }}
  rules:
    - host: {{ quote $rule.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $.Release.Name }}-{{ $backend.service }}
                port: {name: {{ $backend.port }}}
{{- end }}
{{- end }}
