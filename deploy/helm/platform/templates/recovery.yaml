{{- /* Runs `platform quorum recover` on the volumes of stopped nodes. */}}
{{- $recovery := .Values.recovery | default dict }}
{{- $options := dict "inspect" (list) "recover" (list "--execute") "observe" (list "--as-observer" "--execute") }}
{{- if hasKey $options ($recovery.step | default "") }}
{{- range $survivor := $recovery.survivors }}
{{- $id := int $survivor }}
{{- $isChosen := eq $id (int (dig "chosen" -1 $recovery)) }}
{{- if has $recovery.step (list "inspect" (ternary "recover" "observe" $isChosen)) }}
{{- $pod := include "platform.podOfNode" (dict "root" $ "id" $id) }}
{{- $role := ternary "broker" "controller" (lt $id (int (include "platform.firstControllerId" $))) }}
{{- $command := list "quorum" "recover" "-c" (printf "/etc/platform/config/%s.properties" $pod) }}
---
{{ include "platform.job" (dict
  "root" $
  "name" (printf "%s-%d" $recovery.step $id)
  "role" $recovery.step
  "component" (omit (get $.Values (printf "%ss" $role)) "podLabels")
  "args" (concat $command (get $options $recovery.step))
  "configMap" (printf "%s-%s" $.Release.Name $role)
  "claimName" (printf "data-%s" $pod)
  "claimPath" "/var/lib/platform"
  "backoffLimit" 4) }}
{{- end }}
{{- end }}
{{- end }}
