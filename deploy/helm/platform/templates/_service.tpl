{{/* The security configs with which a service connects to the brokers, as YAML. The password comes from the environment. */}}
{{- define "platform.clientConfigs" -}}
security.protocol: {{ include "platform.clientProtocol" . }}
{{- if .Values.tls.enabled }}
ssl.truststore.location: {{ include "platform.truststore" . }}
{{- end }}
{{- if .Values.auth.enabled }}
sasl.mechanism: SCRAM-SHA-512
sasl.username: {{ quote .Values.auth.adminUser }}
{{- end }}
{{- end }}

{{/* The URL of a service. Takes root, name and port. */}}
{{- define "platform.url" -}}
{{ ternary "https" "http" .root.Values.tls.enabled }}://{{ .root.Release.Name }}-{{ .name }}.{{ include "platform.domain" .root }}:{{ .port }}
{{- end }}

{{/* The configs that the chart derives for the HTTP APIs, the dashboard or the SQL server, as YAML. Takes root and name. */}}
{{- define "platform.httpConfigs" -}}
{{- $values := .root.Values -}}
bootstrap.servers: {{ include "platform.bootstrapHost" .root }}:9092
command.config: /etc/platform/config/client.properties
host: {{ if $values.ipv6 }}"::"{{ else }}0.0.0.0{{ end }}
{{- if and (ne .name "dashboard") $values.tls.enabled }}
ssl.keystore.location: {{ include "platform.keystore" .root }}
ssl.truststore.location: {{ include "platform.truststore" .root }}
{{- end }}
{{- if and (ne .name "dashboard") $values.auth.enabled }}
authentication.method: BASIC
{{- end }}
{{- if and (ne .name "api") $values.api.enabled }}
schema.registry.url: {{ include "platform.url" (dict "root" .root "name" "api" "port" 8081) }}
{{- if $values.auth.enabled }}
schema.registry.basic.auth.credentials.source: USER_INFO
{{- end }}
{{- end }}
{{- if and (ne .name "api") $values.connect.enabled }}
connect.url: {{ include "platform.url" (dict "root" .root "name" "connect" "port" 8083) }}
{{- end }}
{{- if and (eq .name "dashboard") $values.api.enabled }}
rest.proxy.url: {{ include "platform.url" (dict "root" .root "name" "api" "port" 8082) }}
{{- end }}
{{- if and (eq .name "dashboard") $values.sql.enabled }}
sql.url: {{ include "platform.url" (dict "root" .root "name" "sql" "port" 8088) }}
{{- end }}
{{- if and (eq .name "dashboard") $values.dashboard.usersSecretName }}
dashboard.users.file: /etc/platform/dashboard/users
{{- end }}
{{- if eq .name "sql" }}
sql.state.dir: /tmp/sql
{{- end }}
{{- end }}

{{/* The configs that the chart derives for a Connect worker, as YAML. */}}
{{- define "platform.connectConfigs" -}}
bootstrap.servers: {{ include "platform.bootstrapHost" . }}:9092
listeners: {{ ternary "https" "http" .Values.tls.enabled }}://:8083
{{- if .Values.tls.enabled }}
listeners.https.ssl.keystore.location: {{ include "platform.keystore" . }}
listeners.https.ssl.truststore.location: {{ include "platform.truststore" . }}
{{- range $prefix := list "" "producer." "consumer." "admin." }}
{{- range $key, $value := include "platform.clientConfigs" $ | fromYaml }}
{{ $prefix }}{{ $key }}: {{ quote $value }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.auth.enabled }}
authentication.method: BASIC
{{- end }}
{{- end }}

{{- define "platform.connectDefaults" -}}
group.id: connect
key.converter: org.apache.kafka.connect.json.JsonConverter
value.converter: org.apache.kafka.connect.json.JsonConverter
{{- range $store, $topic := dict "config" "connect-configs" "offset" "connect-offsets" "status" "connect-status" }}
{{ $store }}.storage.topic: {{ $topic }}
{{ $store }}.storage.replication.factor: {{ include "platform.replicationFactor" $ }}
{{- end }}
{{- end }}

{{/* The files in a service's ConfigMap. Takes root and name. */}}
{{- define "platform.serviceFiles" -}}
{{- $config := (get .root.Values .name).config }}
{{- $defaults := dict }}
{{- $managed := include "platform.httpConfigs" . | fromYaml }}
{{- /* With `clusters`, the default would also create topics in clusters that the chart does not own. */}}
{{- if and (eq .name "dashboard") (not (hasKey $config "clusters")) }}
  {{- $defaults = dict "console.topic" "_dashboard" }}
{{- end }}
{{- if eq .name "connect" }}
  {{- $defaults = include "platform.connectDefaults" .root | fromYaml }}
  {{- $managed = include "platform.connectConfigs" .root | fromYaml }}
{{- end }}
{{- include "platform.rejectManaged" (dict "path" (printf "%s.config" .name) "config" $config "managed" $managed) -}}
service.properties: |
  {{- include "platform.properties" (mergeOverwrite $defaults $config $managed) | trim | nindent 2 }}
client.properties: |
  {{- include "platform.properties" (include "platform.clientConfigs" .root | fromYaml) | trim | nindent 2 }}
  {{- if .root.Values.auth.enabled }}
  config.providers=env
  sasl.password=${env:ADMIN_PASSWORD}
  {{- end }}
{{- end }}

{{/* The environment of a service: its own host name, and the credentials. Takes root and name. */}}
{{- define "platform.serviceEnv" -}}
{{- $values := .root.Values -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
{{- if ne .name "dashboard" }}
- name: {{ ternary "CONNECT_REST_ADVERTISED_HOST_NAME" "PLATFORM_ADVERTISED_HOST" (eq .name "connect") }}
  value: $(POD_NAME).{{ include "platform.podDomain" .root }}
{{- end }}
{{- if $values.tls.enabled }}
{{- /* The services trust the CA when they call each other. OpenSSL still reads the system's CAs from their directory. */}}
- name: SSL_CERT_FILE
  value: {{ include "platform.truststore" .root }}
{{- end }}
{{- if $values.auth.enabled }}
- name: ADMIN_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ quote $values.auth.secretName }}, key: {{ quote $values.auth.adminUser }}}}
{{- if eq .name "connect" }}
{{- range list "" "PRODUCER_" "CONSUMER_" "ADMIN_" }}
- {name: CONNECT_{{ . }}SASL_PASSWORD, value: $(ADMIN_PASSWORD)}
{{- end }}
{{- end }}
{{- range get (dict "sql" (list "SCHEMA_REGISTRY" "CONNECT") "dashboard" (list "SCHEMA_REGISTRY" "CONNECT" "SQL" "REST_PROXY")) .name | default list }}
- {name: PLATFORM_{{ . }}_BASIC_AUTH_USER_INFO, value: "{{ $values.auth.adminUser }}:$(ADMIN_PASSWORD)"}
{{- end }}
{{- end }}
{{- end }}
