{{- /* The services are StatefulSets because their instances forward requests to each other by host name, which the certificate must cover. */}}
{{- $services := dict
  "api" (dict "command" "api" "ports" (dict "registry" 8081 "rest" 8082) "probed" "rest" "ready" "/health/ready")
  "dashboard" (dict "command" "dashboard" "ports" (dict "http" 8080) "probed" "http" "ready" "/health/ready")
  "connect" (dict "command" "connect" "ports" (dict "http" 8083) "probed" "http" "ready" "/health")
  "sql" (dict "command" "sql-server" "ports" (dict "http" 8088) "probed" "http" "ready" "/health") }}
{{- /* The services would create their internal topics, which a restore of the cluster must not find. */}}
{{- $isRestoring := and (.Values.restore).enabled (not .Values.restore.topics) }}
{{- range $role, $service := $services }}
{{- $component := get $.Values $role }}
{{- if $component.enabled }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $selector := printf "%s\napp.kubernetes.io/component: %s" (include "platform.selector" $) $role }}
{{- $files := include "platform.serviceFiles" (dict "root" $ "name" $role) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "platform.labels" $ | nindent 4 }}
data: {{- $files | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "platform.labels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $role }}
spec:
  selector: {{- $selector | nindent 4 }}
  ports:
    {{- range $portName, $port := $service.ports }}
    - {name: {{ $portName }}, port: {{ $port }}}
    {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "platform.labels" $ | nindent 4 }}
spec:
  serviceName: {{ $.Release.Name }}-pods
  replicas: {{ if $isRestoring }}0{{ else }}{{ $component.replicas | default 1 | int }}{{ end }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      {{- $annotations := dict "checksum/config" (sha256sum $files) }}
      {{- include "platform.podMetadata" (dict "root" $ "role" $role "component" $component "annotations" $annotations) | nindent 6 }}
    spec:
      {{- include "platform.pod" (dict "root" $ "component" $component) | nindent 6 }}
      containers:
        - name: {{ $role }}
          {{- include "platform.container" $ | nindent 10 }}
          args: [{{ $service.command }}, /etc/platform/config/service.properties]
          env:
            {{- include "platform.serviceEnv" (dict "root" $ "name" $role) | nindent 12 }}
            {{- with $component.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- range $portName, $port := $service.ports }}
            - {name: {{ $portName }}, containerPort: {{ $port }}}
            {{- end }}
          # No liveness probe: a service waits for the brokers, and a restart would not bring them back.
          readinessProbe:
            httpGet:
              path: {{ $service.ready }}
              port: {{ $service.probed }}
              scheme: {{ ternary "HTTPS" "HTTP" (and $.Values.tls.enabled (ne $role "dashboard")) }}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml $component.resources | nindent 12 }}
          volumeMounts:
            {{- include "platform.mounts" $ | nindent 12 }}
            {{- if $component.usersSecretName }}
            - {name: users, mountPath: /etc/platform/dashboard, readOnly: true}
            {{- end }}
            {{- with $component.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- include "platform.volumes" (dict "root" $ "configMap" $name) | nindent 8 }}
        {{- with $component.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with $component.usersSecretName }}
        - name: users
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
{{- end }}
{{- end }}
