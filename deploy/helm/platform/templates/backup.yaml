{{- $backup := .Values.backup | default dict }}
{{- $restore := .Values.restore | default dict }}
{{- $location := list ($backup.destination | default "/backups/cluster") }}
{{- with $backup.s3Endpoint }}
  {{- $location = concat $location (list "--s3-endpoint" .) }}
{{- end }}
{{- with $backup.s3Region }}
  {{- $location = concat $location (list "--s3-region" .) }}
{{- end }}
{{- $location = include "platform.shellWords" $location }}
{{- $admin := include "platform.adminOptions" . }}
{{- $pod := dict "root" . "component" $backup "claimName" $backup.claimName "claimPath" "/backups" }}

{{- if $backup.enabled }}
{{- $options := concat (list "--keep" ($backup.keep | default 14 | int)) ($backup.args | default list) }}
{{- $script := printf "platform backup create%s%s %s" $location (include "platform.shellWords" $options) $admin }}
{{- if dig "verify" true $backup }}
  {{- $script = printf "%s\nplatform backup verify%s" $script $location }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-backup
  labels: {{- include "platform.labels" . | nindent 4 }}
spec:
  schedule: {{ $backup.schedule | default "0 2 * * *" | quote }}
  # A bucket is not locked during a run.
  concurrencyPolicy: Forbid
  # A run could prune the backup that is being restored.
  suspend: {{ or $restore.enabled (include "platform.isStopped" .) | empty | not }}
  jobTemplate:
    metadata:
      labels:
        {{- include "platform.labels" . | nindent 8 }}
        app.kubernetes.io/component: backup
    spec:
      backoffLimit: 2
      template:
        {{- include "platform.jobTemplate" (merge (dict "role" "backup" "script" $script) $pod) | nindent 8 }}
{{- end }}

{{- if and $restore.enabled (not (include "platform.isStopped" .)) }}
{{- $options := $restore.args | default list }}
{{- range $restore.topics }}
  {{- $options = concat $options (list "--topic" .) }}
{{- end }}
{{- $lines := list }}
{{- /* A restore lowers the replication factor to the number of running brokers, so it waits for all of them. */}}
{{- range $id := until (int .Values.brokers.replicas) }}
  {{- $url := printf "http://%s-broker-%d.%s:9404/health/ready" $.Release.Name $id (include "platform.podDomain" $) }}
  {{- $lines = append $lines (printf "until curl -fsS -m 5 --noproxy '*' -o /dev/null %s; do sleep 2; done" $url) }}
{{- end }}
{{- $command := printf "exec platform backup restore%s%s %s" $location (include "platform.shellWords" $options) $admin }}
{{- $job := dict "name" "restore" "role" "restore" "backoffLimit" 2 "script" (append $lines $command | join "\n") }}
---
{{ include "platform.job" (merge $job $pod) }}
{{- end }}
