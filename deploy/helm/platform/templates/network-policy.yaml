{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "platform.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "platform.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "platform.selector" . | nindent 14 }}
    - ports: [{port: 9092}, {port: 8080}, {port: 8081}, {port: 8082}, {port: 8083}, {port: 8088}]
      {{- with $policy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if .Values.external.enabled }}
    - ports: [{port: 9094}]
    {{- end }}
    {{- with $policy.monitoring }}
    - ports: [{port: 9404}, {port: 8080}]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
