{{/* The id of the first dedicated controller. Broker ids start at 0. */}}
{{- define "platform.firstControllerId" -}}
9000
{{- end }}

{{- define "platform.voters" -}}
{{- $role := ternary "controller" "broker" .Values.controllers.dedicated }}
{{- $firstId := ternary (include "platform.firstControllerId" .) 0 .Values.controllers.dedicated }}
{{- $voters := list }}
{{- range $index := until (int .Values.controllers.replicas) }}
{{- $voters = append $voters (printf "%d@%s-%s-%d.%s:9093" (add $firstId $index) $.Release.Name $role $index (include "platform.podDomain" $)) }}
{{- end }}
{{- join "," $voters }}
{{- end }}

{{/* The ids of all brokers and controllers. */}}
{{- define "platform.nodeIds" -}}
{{- $ids := until (int .Values.brokers.replicas) }}
{{- if .Values.controllers.dedicated }}
  {{- $firstId := int (include "platform.firstControllerId" .) }}
  {{- $ids = concat $ids (untilStep $firstId (int (add $firstId .Values.controllers.replicas)) 1) }}
{{- end }}
{{- join "," $ids }}
{{- end }}

{{/* The name of a node's pod. Takes root and id. */}}
{{- define "platform.podOfNode" -}}
{{- $index := sub .id (include "platform.firstControllerId" .root) -}}
{{ .root.Release.Name }}-{{ if lt $index 0 }}broker-{{ .id }}{{ else }}controller-{{ $index }}{{ end }}
{{- end }}

{{/* The controllers' addresses during a recovery. They include the chosen node, which may be only a broker. */}}
{{- define "platform.recoveryServers" -}}
{{- $servers := regexReplaceAll "[0-9]+@" (include "platform.voters" .) "" | splitList "," }}
{{- $chosen := include "platform.podOfNode" (dict "root" . "id" (int .Values.recovery.chosen)) }}
{{- append $servers (printf "%s.%s:9093" $chosen (include "platform.podDomain" .)) | uniq | join "," }}
{{- end }}

{{/* The server.properties of one pod. Takes root, role and index. */}}
{{- define "platform.nodeProperties" -}}
{{- $root := .root }}
{{- $values := .root.Values }}
{{- $isBroker := eq .role "broker" }}
{{- $isController := or (not $isBroker) (and (not $values.controllers.dedicated) (lt .index (int $values.controllers.replicas))) }}
{{- $id := ternary .index (add (include "platform.firstControllerId" $root) .index) $isBroker }}
{{- $isRecovering := has ($values.recovery).step (list "recover" "observe" "start") }}
{{- $isController = or $isController (and $isRecovering (eq (int $id) (int $values.recovery.chosen))) }}
{{- $host := printf "%s-%s-%d.%s" $root.Release.Name .role .index (include "platform.podDomain" $root) }}

{{- $roles := list }}
{{- $listeners := list }}
{{- $advertised := list }}
{{- if $isBroker }}
  {{- $roles = list "broker" }}
  {{- $listeners = list "CLIENT://:9092" "INTERNAL://:9091" }}
  {{- $advertised = list (printf "CLIENT://%s:9092" $host) (printf "INTERNAL://%s:9091" $host) }}
{{- end }}
{{- if and $isBroker $values.external.enabled }}
  {{- $port := ternary (add $values.external.firstNodePort .index) 9094 (eq $values.external.type "NodePort") }}
  {{- $listeners = append $listeners "EXTERNAL://:9094" }}
  {{- $advertised = append $advertised (printf "EXTERNAL://%s:%d" (replace "{id}" (toString .index) $values.external.host) $port) }}
{{- end }}
{{- if $isController }}
  {{- $roles = append $roles "controller" }}
  {{- $listeners = append $listeners "CONTROLLER://:9093" }}
  {{- $advertised = append $advertised (printf "CONTROLLER://%s:9093" $host) }}
{{- end }}

{{- $client := include "platform.clientProtocol" $root }}
{{- $internal := ternary "SSL" "PLAINTEXT" $values.tls.enabled }}
{{- $managed := dict
  "platform.cluster.id" (include "platform.clusterId" $root)
  "platform.quorum.initial.nodes" (include "platform.nodeIds" $root)
  "platform.config.change.check.enable" (not $values.allowIncompatibleChanges | toString)
  "node.id" $id
  "process.roles" (join "," $roles)
  "listeners" (join "," $listeners)
  "advertised.listeners" (join "," $advertised)
  "listener.security.protocol.map" (printf "CLIENT:%s,EXTERNAL:%s,INTERNAL:%s,CONTROLLER:%s" $client $client $internal $internal)
  "inter.broker.listener.name" "INTERNAL"
  "controller.listener.names" "CONTROLLER"
  "controller.quorum.voters" (include "platform.voters" $root)
  "log.dirs" "/var/lib/platform/data"
  "platform.http.listener" ":9404" }}
{{- if $values.tls.enabled }}
  {{- $managed = merge $managed (dict
    "ssl.keystore.location" (include "platform.keystore" $root)
    "ssl.truststore.location" (include "platform.truststore" $root)
    "listener.name.internal.ssl.client.auth" "required"
    "listener.name.controller.ssl.client.auth" "required") }}
{{- end }}
{{- if $values.auth.enabled }}
  {{- $managed = merge $managed (dict
    "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    "super.users" (printf "User:%s;User:%s" $values.auth.nodePrincipal $values.auth.adminUser)) }}
{{- end }}
{{- include "platform.rejectManaged" (dict "path" "config" "config" $values.config "managed" $managed) }}
{{- include "platform.rejectManaged" (dict "path" "config" "config" $values.config "managed" (dict "broker.id" "" "log.dir" "" "metadata.log.dir" "")) }}
{{- if $isRecovering }}
  {{- $_ := unset $managed "controller.quorum.voters" }}
  {{- $_ := set $managed "controller.quorum.bootstrap.servers" (include "platform.recoveryServers" $root) }}
{{- end }}

{{- $replicas := int (include "platform.replicationFactor" $root) }}
{{- $minIsr := max 1 (sub $replicas 1) }}
{{- $topicReplicas := get $values.config "default.replication.factor" | default $replicas | int }}
{{- /* A recovered quorum is dynamic, and its controllers then become voters by themselves. */}}
{{- $defaults := dict
  "controller.quorum.auto.join.enable" true
  "default.replication.factor" $replicas
  "min.insync.replicas" (max 1 (min $minIsr (sub $topicReplicas 1)))
  "offsets.topic.replication.factor" $replicas
  "transaction.state.log.replication.factor" $replicas
  "transaction.state.log.min.isr" $minIsr
  "share.coordinator.state.topic.replication.factor" $replicas
  "share.coordinator.state.topic.min.isr" $minIsr }}
{{- if $values.auth.enabled }}
  {{- $_ := set $defaults "sasl.enabled.mechanisms" "SCRAM-SHA-512" }}
{{- end }}
{{- include "platform.properties" (mergeOverwrite $defaults $values.config $managed) | trim }}
{{- end }}
