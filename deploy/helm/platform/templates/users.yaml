{{- if .Values.auth.enabled }}
# Sets the SCRAM passwords after each installation and upgrade. It retries until the brokers are ready.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-users-{{ .Release.Revision }}
  labels: {{- include "platform.labels" . | nindent 4 }}
spec:
  backoffLimit: 100
  template:
    metadata:
      {{- include "platform.podMetadata" (dict "root" . "role" "users" "component" .Values.brokers "annotations" (dict)) | nindent 6 }}
    spec:
      restartPolicy: OnFailure
      {{- include "platform.pod" (dict "root" . "component" (pick .Values.brokers "nodeSelector" "tolerations")) | nindent 6 }}
      containers:
        {{- range $index, $user := prepend .Values.auth.users .Values.auth.adminUser | uniq }}
        - name: user-{{ $index }}
          {{- include "platform.container" $ | nindent 10 }}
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
            {{- include "platform.mounts" $ | nindent 12 }}
            - {name: users, mountPath: /etc/platform/users, readOnly: true}
        {{- end }}
      volumes:
        {{- include "platform.volumes" (dict "root" . "configMap" (printf "%s-broker" .Release.Name)) | nindent 8 }}
        - name: users
          secret: {secretName: {{ quote .Values.auth.secretName }}, defaultMode: 288}
{{- end }}
