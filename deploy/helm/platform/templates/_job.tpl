{{/*
The pod template of a Job that runs the CLI. Takes root, role, component, and args or a shell script.
It can also take configMap, isOptional, and the claimName to mount at claimPath.
*/}}
{{- define "platform.jobTemplate" -}}
{{- $configMap := .configMap | default (printf "%s-broker" .root.Release.Name) -}}
metadata:
  {{- include "platform.podMetadata" (dict "root" .root "role" .role "component" .component "annotations" (dict))
    | nindent 2 }}
spec:
  # Unlike OnFailure, this keeps the logs of a failed Job.
  restartPolicy: Never
  {{- include "platform.pod" . | nindent 2 }}
  containers:
    - name: {{ .role }}
      {{- include "platform.container" .root | nindent 6 }}
      {{- if .script }}
      command: [sh, -ec]
      {{- end }}
      args: {{ .args | default (list .script) | toJson }}
      {{- with .component.env }}
      env: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- $resources := dict "requests" (dict "cpu" "100m" "memory" "512Mi") "limits" (dict "memory" "512Mi") }}
      resources: {{ .component.resources | default $resources | toJson }}
      volumeMounts:
        {{- include "platform.mounts" .root | nindent 8 }}
        {{- if .claimName }}
        - {name: data, mountPath: {{ .claimPath }}}
        {{- end }}
        {{- with .component.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    {{- include "platform.volumes" (dict "root" .root "configMap" $configMap "isOptional" .isOptional) | nindent 4 }}
    {{- with .claimName }}
    - name: data
      persistentVolumeClaim: {claimName: {{ quote . }}}
    {{- end }}
    {{- with .component.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/*
A Job. Takes the arguments of platform.jobTemplate, name and backoffLimit, and optionally annotations.
Its template is immutable, so its name ends with a hash of the template.
*/}}
{{- define "platform.job" -}}
{{- $template := include "platform.jobTemplate" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .root.Release.Name }}-{{ .name }}-{{ sha256sum $template | trunc 8 }}
  labels:
    {{- include "platform.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .role }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  backoffLimit: {{ .backoffLimit }}
  template: {{- $template | nindent 4 }}
{{- end }}

{{/* The options with which the CLI connects as a super user. */}}
{{- define "platform.adminOptions" -}}
-b {{ include "platform.bootstrapHost" . }}:9091 --command-config /etc/platform/config/admin.properties
{{- end }}

{{/* Quotes a list of arguments for the shell. toJson keeps large numbers out of scientific notation. */}}
{{- define "platform.shellWords" -}}
{{- range . }} '{{ kindIs "string" . | ternary . (toJson .) | replace "'" `'\''` }}'{{ end }}
{{- end }}
