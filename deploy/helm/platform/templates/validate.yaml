{{- /* The rules that involve several values. values.schema.json checks each value alone. */}}
{{- $values := .Values }}
{{- if or (gt (len .Release.Name) 40) (not (regexMatch "^[a-z][-a-z0-9]*$" .Release.Name)) }}
  {{- fail "The release name becomes part of host names. Use at most 40 lowercase letters, digits and hyphens, and start with a letter" }}
{{- end }}
{{- if and (not $values.controllers.dedicated) (gt (int $values.controllers.replicas) (int $values.brokers.replicas)) }}
  {{- fail "controllers.replicas exceeds brokers.replicas, but the controllers run in the brokers' pods. Lower it, or set controllers.dedicated=true" }}
{{- end }}
{{- range $key := list "default.replication.factor" "min.insync.replicas" }}
  {{- if gt (int (get $values.config $key)) (int $values.brokers.replicas) }}
    {{- fail (printf "config sets %s higher than brokers.replicas. Lower it, or add brokers" $key) }}
  {{- end }}
{{- end }}
{{- if and $values.tls.enabled (not $values.tls.secretName) }}
  {{- fail "tls.enabled requires tls.secretName, the Secret with the certificate" }}
{{- end }}

{{- if $values.auth.enabled }}
  {{- if not $values.tls.enabled }}
    {{- fail "auth.enabled requires tls.enabled, because the nodes authenticate to each other with the certificate" }}
  {{- end }}
  {{- if not $values.auth.secretName }}
    {{- fail "auth.enabled requires auth.secretName, the Secret with the passwords" }}
  {{- end }}
  {{- if not $values.auth.nodePrincipal }}
    {{- fail "auth.enabled requires auth.nodePrincipal, the subject of the certificate, such as CN=platform" }}
  {{- end }}
  {{- if and (include "platform.nodePrincipalProblem" .) (not (include "platform.hasCustomAuthorization" .)) }}
    {{- fail (include "platform.nodePrincipalProblem" .) }}
  {{- end }}
  {{- if and $values.dashboard.enabled (not $values.dashboard.usersSecretName) (not (get $values.dashboard.config "dashboard.oidc.issuer")) }}
    {{- fail "With auth.enabled, the dashboard needs sign-in. Set dashboard.usersSecretName, configure OpenID Connect, or set dashboard.enabled=false" }}
  {{- end }}
{{- end }}

{{- if $values.external.enabled }}
  {{- if not $values.external.host }}
    {{- fail "external.enabled requires external.host, the name that clients use, such as kafka-{id}.example.com" }}
  {{- end }}
  {{- if and (eq $values.external.type "NodePort") (gt (add $values.external.firstNodePort $values.brokers.replicas) 32768) }}
    {{- fail "The last broker's node port would exceed 32767. Lower external.firstNodePort" }}
  {{- end }}
  {{- if and (eq $values.external.type "LoadBalancer") (not (contains "{id}" $values.external.host)) }}
    {{- fail "external.host must contain {id}, because each broker has its own load balancer" }}
  {{- end }}
{{- end }}
{{- if and $values.serviceMonitor.enabled (not (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1")) }}
  {{- fail "serviceMonitor.enabled requires the API monitoring.coreos.com/v1. Install the Prometheus Operator first" }}
{{- end }}

{{- $policy := $values.networkPolicy | default dict }}
{{- if and $policy.enabled $values.serviceMonitor.enabled (not $policy.monitoring) }}
  {{- fail "The NetworkPolicy would block Prometheus. Select its pods in networkPolicy.monitoring" }}
{{- end }}

{{- $backup := $values.backup | default dict }}
{{- if or $backup.enabled ($values.restore).enabled }}
  {{- if not (or $backup.destination $backup.claimName) }}
    {{- fail "A backup or restore needs a location. Set backup.destination to an s3:// URL, or set backup.claimName" }}
  {{- end }}
  {{- if and (hasPrefix "/" ($backup.destination | default "")) (not $backup.claimName) (not $backup.volumeMounts) }}
    {{- fail "backup.destination is a directory, but the pod has no volume for it. Set backup.claimName" }}
  {{- end }}
  {{- if hasPrefix "/" ($backup.destination | default "") }}
    {{- $mounts := ternary (list) (list "/backups") (not $backup.claimName) }}
    {{- range $backup.volumeMounts }}
      {{- $mounts = append $mounts (printf "/%v" .mountPath | clean) }}
    {{- end }}
    {{- $isMounted := false }}
    {{- range $mounts }}
      {{- $isMounted = or $isMounted (hasPrefix (printf "%s/" .) (printf "%s/" (clean $backup.destination))) }}
    {{- end }}
    {{- if not $isMounted }}
      {{- $problem := printf "backup.destination %s is not on a volume, so it cannot keep data" $backup.destination }}
      {{- fail (printf "%s. Use a directory under %s" $problem (join " or " $mounts)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $backup.enabled $backup.schedule }}
  {{- $fields := `[-0-9A-Za-z*?,/]+(\s+[-0-9A-Za-z*?,/]+){4}` }}
  {{- $macros := `@(yearly|annually|monthly|weekly|daily|midnight|hourly|every \S+)` }}
  {{- if not (regexMatch (printf `^(\s*%s\s*|%s)$` $fields $macros) $backup.schedule) }}
    {{- $problem := printf "backup.schedule '%s' is not a cron schedule" $backup.schedule }}
    {{- fail (printf "%s. Use five fields, such as '0 2 * * *', or a macro, such as @daily" $problem) }}
  {{- end }}
{{- end }}

{{- $restore := $values.restore | default dict }}
{{- $lists := dict "backup.args" $backup.args "restore.args" $restore.args "restore.topics" $restore.topics }}
{{- range $path, $words := $lists }}
  {{- range $words }}
    {{- if and (kindIs "float64" .) (ge (maxf . (mulf . -1)) 9007199254740992.0) }}
      {{- fail (printf "Helm cannot read a number in %s exactly, because it is too large. Put it in quotes" $path) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $restore.enabled (not $restore.topics) }}
  {{- range $restore.args }}
    {{- if regexMatch "^--topic($|[=:])" (toString .) }}
      {{- $problem := "restore.args contains --topic, but restore.topics is empty" }}
      {{- $effect := "the chart would stop the HTTP APIs, the dashboard, Connect and SQL" }}
      {{- fail (printf "%s, so %s. List the topics in restore.topics instead" $problem $effect) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- range $name := include "platform.activeComponents" . | splitList "," }}
  {{- $resources := (get $values $name | default dict).resources }}
  {{- $limit := (($resources).limits).memory }}
  {{- $request := (($resources).requests).memory }}
  {{- $path := printf "%s.resources.limits.memory" $name }}
  {{- if include "platform.isMillibytes" $limit }}
    {{- $problem := printf "%s is %s, which is too small, because m means thousandths of a byte" $path $limit }}
    {{- fail (printf "%s. Use %sMi" $problem (trimSuffix "m" $limit)) }}
  {{- end }}
  {{- $limitBytes := include "platform.bytes" $limit }}
  {{- if and $limitBytes (lt (float64 $limitBytes) (include "platform.bytes" $request | float64)) }}
    {{- $problem := printf "%s %s is below the request %s" $path (toJson $limit) (toJson $request) }}
    {{- $remedy := printf "Raise the limit, or lower %s.resources.requests.memory" $name }}
    {{- fail (printf "%s, so Kubernetes would reject the pods. %s" $problem $remedy) }}
  {{- end }}
{{- end }}

{{- $recovery := $values.recovery | default dict }}
{{- if $recovery.step }}
  {{- $survivors := list }}
  {{- range $recovery.survivors }}
    {{- $survivors = append $survivors (int .) }}
    {{- if not (has (int . | toString) (include "platform.nodeIds" $ | splitList ",")) }}
      {{- fail (printf "recovery.survivors lists %d, but the node ids are %s" (int .) (include "platform.nodeIds" $)) }}
    {{- end }}
  {{- end }}
  {{- if not $survivors }}
    {{- fail "recovery.step requires recovery.survivors, the ids of the nodes that still have their volumes" }}
  {{- end }}
  {{- if and (ne $recovery.step "inspect") (not (has (int (dig "chosen" -1 $recovery)) $survivors)) }}
    {{- fail "This recovery.step requires recovery.chosen, the survivor with the latest metadata log" }}
  {{- end }}
{{- end }}

{{- /*
The nodes enforce the next rules themselves (ADR 40), because `lookup` is empty under `helm template`.
`helm upgrade` can report a violation earlier, before it restarts the services or deletes the controllers.
*/}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-broker" .Release.Name) }}
{{- with and (not $values.allowIncompatibleChanges) $installed }}
  {{- if ne (dig "data" "voters" "" .) (include "platform.voters" $) }}
    {{- fail "controllers.replicas, controllers.dedicated and clusterDomain cannot change after the installation. Restore their values" }}
  {{- end }}
  {{- if ne (dig "data" "cluster-id" "" .) (include "platform.clusterId" $) }}
    {{- fail "clusterId cannot change after the installation. Restore its value" }}
  {{- end }}
  {{- $protocol := include "platform.clientProtocol" $ }}
  {{- if ne (dig "data" "security-protocol" $protocol .) $protocol }}
    {{- fail "tls.enabled and auth.enabled cannot change after the installation, because updated nodes could not reach the others. Restore their values" }}
  {{- end }}
{{- end }}

{{- /* Kubernetes would reject the StatefulSet after Helm has already changed the ConfigMaps. */}}
{{- range $role := list "broker" "controller" }}
  {{- $name := printf "%s-%s" $.Release.Name $role }}
  {{- $storage := toJson (get $values (printf "%ss" $role)).storage }}
  {{- if ne (dig "metadata" "annotations" "platform/storage" $storage (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name)) $storage }}
    {{- $steps := printf "enlarge each PersistentVolumeClaim, run 'kubectl delete statefulset %s --cascade=orphan', and upgrade again" $name }}
    {{- fail (printf "%ss.storage cannot change while the StatefulSet exists. To grow the volumes, %s" $role $steps) }}
  {{- end }}
{{- end }}
