{{- if .Values.serviceMonitor.enabled }}
{{- /* Only the dashboard exports consumer lag. */}}
{{- range $component := ternary (list "pods" "dashboard") (list "pods") .Values.dashboard.enabled }}
{{- $isDashboard := eq $component "dashboard" }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $.Release.Name }}{{ if $isDashboard }}-dashboard{{ end }}
  labels:
    {{- include "platform.labels" $ | nindent 4 }}
    {{- with $.Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "platform.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $component }}
  endpoints:
    - port: {{ ternary "http" "metrics" $isDashboard }}
      interval: {{ quote $.Values.serviceMonitor.interval }}
      {{- with and $isDashboard $.Values.serviceMonitor.dashboardSecretName }}
      basicAuth:
        username: {name: {{ quote . }}, key: username}
        password: {name: {{ quote . }}, key: password}
      {{- end }}
{{- end }}
{{- end }}
