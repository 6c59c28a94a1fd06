# Gives each pod a stable host name. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-pods
  labels:
    {{- include "platform.labels" . | nindent 4 }}
    app.kubernetes.io/component: pods
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "platform.selector" . | nindent 4 }}
  ports:
    # Without a numeric target, a pod that lacks the port could be left out of DNS.
    - {name: internal, port: 9091}
    - {name: metrics, port: 9404, targetPort: metrics}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-bootstrap
  labels: {{- include "platform.labels" . | nindent 4 }}
spec:
  # Without a quorum no broker is ready, but each one still serves the partitions that it leads.
  publishNotReadyAddresses: true
  selector:
    {{- include "platform.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: internal, port: 9091}
    - {name: client, port: 9092}
{{- if .Values.external.enabled }}
{{- range $id := until (int .Values.brokers.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-external-{{ $id }}
  labels: {{- include "platform.labels" $ | nindent 4 }}
  {{- with $.Values.external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ quote $key }}: {{ replace "{id}" (toString $id) $value | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $.Values.external.type }}
  # A broker leads some partitions while it still catches up on others.
  publishNotReadyAddresses: true
  selector:
    {{- include "platform.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-broker-{{ $id }}
  ports:
    - name: external
      port: 9094
      {{- if eq $.Values.external.type "NodePort" }}
      nodePort: {{ add $.Values.external.firstNodePort $id }}
      {{- end }}
{{- end }}
{{- end }}
