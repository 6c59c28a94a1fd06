{{- define "platform.usersTemplate" -}}
metadata:
  {{- include "platform.podMetadata" (dict "root" . "role" "users" "component" .Values.brokers "annotations" (dict)) | nindent 2 }}
spec:
  restartPolicy: OnFailure
  {{- include "platform.pod" (dict "root" . "component" (pick .Values.brokers "nodeSelector" "tolerations")) | nindent 2 }}
  containers:
    {{- range $index, $user := prepend .Values.auth.users .Values.auth.adminUser | uniq }}
    - name: user-{{ $index }}
      {{- include "platform.container" $ | nindent 6 }}
      args:
        - users
        - set
        - {{ quote $user }}
        - --password-file=/etc/platform/users/{{ $user }}
        - --bootstrap-server={{ include "platform.bootstrapHost" $ }}:9091
        - --command-config=/etc/platform/config/admin.properties
      resources:
        requests: {cpu: 10m, memory: 64Mi}
        limits: {memory: 256Mi}
      volumeMounts:
        {{- include "platform.mounts" $ | nindent 8 }}
        - {name: users, mountPath: /etc/platform/users, readOnly: true}
    {{- end }}
  volumes:
    {{- include "platform.volumes" (dict "root" . "configMap" (printf "%s-broker" .Release.Name)) | nindent 4 }}
    - name: users
      secret: {secretName: {{ quote .Values.auth.secretName }}, defaultMode: 288}
{{- end }}

{{- if and .Values.auth.enabled (not (include "platform.isStopped" .)) }}
{{- $template := include "platform.usersTemplate" . }}
# Sets the SCRAM passwords after each installation and upgrade. It retries until the brokers are ready.
apiVersion: batch/v1
kind: Job
metadata:
  # The template is immutable, and the revision is always 1 under `helm template`.
  name: {{ .Release.Name }}-users-{{ print .Release.Revision $template | sha256sum | trunc 8 }}
  labels:
    {{- include "platform.labels" . | nindent 4 }}
    app.kubernetes.io/component: users
spec:
  backoffLimit: 100
  template: {{- $template | nindent 4 }}
{{- end }}
