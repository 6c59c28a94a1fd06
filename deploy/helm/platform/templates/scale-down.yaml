{{- /*
Rejects an upgrade that would remove a broker with replicas. Argo CD runs this hook before each sync.
If Helm can see the installed ConfigMap, the hook is rendered only when that has the file of a further broker.
*/}}
{{- $replicas := int .Values.brokers.replicas }}
{{- $current := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-broker" .Release.Name) }}
{{- $mayShrink := or (not $current) (dig "data" (printf "%s-broker-%d.properties" .Release.Name $replicas) "" $current) }}
{{- if and $mayShrink (not .Values.brokers.skipScaleDownCheck) (not (include "platform.isStopped" .)) }}
{{- $script := printf "exec platform brokers can-remove %d --and-above %s" $replicas (include "platform.adminOptions" .) }}
{{- if not $current }}
  {{- /* Without a pod to remove, the sync must not depend on the cluster, which may be new or down. */}}
  {{- $host := printf "%s-broker-%d.%s" .Release.Name $replicas (include "platform.podDomain" .) }}
  {{- $script = printf "getent hosts %s || exit 0\n%s" $host $script }}
{{- end }}
{{ include "platform.job" (dict
  "root" .
  "name" "scale-down"
  "role" "scale-down"
  "component" (pick .Values.brokers "nodeSelector" "tolerations" "podLabels" "podAnnotations")
  "script" $script
  "isOptional" true
  "annotations" (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")
  "backoffLimit" 0) }}
{{- end }}
