{{/* `helm upgrade --reuse-values` keeps the previous chart's defaults, so a value that 0.2.0 lacks can be nil. */}}

{{/* The selector of all pods of the release. */}}
{{- define "platform.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "platform.labels" -}}
{{ include "platform.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* The domain of the release's Services, and that of its pods. */}}
{{- define "platform.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "platform.podDomain" -}}
{{ .Release.Name }}-pods.{{ include "platform.domain" . }}
{{- end }}

{{- define "platform.bootstrapHost" -}}
{{ .Release.Name }}-bootstrap.{{ include "platform.domain" . }}
{{- end }}

{{/* Not random, so that `helm template` is repeatable and a new installation accepts the volumes of the previous one. */}}
{{- define "platform.clusterId" -}}
{{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 21 | printf "%sA") }}
{{- end }}

{{- define "platform.replicationFactor" -}}
{{ min 3 .Values.brokers.replicas }}
{{- end }}

{{/* Not empty if the brokers and controllers must not run. */}}
{{- define "platform.isStopped" -}}
{{ if or .Values.stopped (has (.Values.recovery).step (list "inspect" "recover" "observe")) }}true{{ end }}
{{- end }}

{{/* Without a key, this is the directory with tls.crt and tls.key. */}}
{{- define "platform.keystore" -}}
/etc/platform/tls/{{ .Values.tls.keystoreKey }}
{{- end }}

{{- define "platform.truststore" -}}
/etc/platform/{{ if .Values.tls.caSecretName }}ca{{ else }}tls{{ end }}/{{ .Values.tls.caKey }}
{{- end }}

{{- define "platform.clientProtocol" -}}
{{ if .Values.auth.enabled }}SASL_SSL{{ else if .Values.tls.enabled }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{/* Writes a map as a properties file. toJson keeps large numbers out of scientific notation. */}}
{{- define "platform.properties" -}}
{{- range $key, $value := . }}
{{- if and (kindIs "float64" $value) (ge (maxf $value (mulf $value -1)) 9007199254740992.0) }}
{{- fail (printf "Helm cannot read the number of the config %s exactly. Put it in quotes" $key) }}
{{- end }}
{{- /* YAML reads an unquoted `off` as false. No other config has such a value. */}}
{{- if and (eq $key "platform.balancer.mode") (kindIs "bool" $value) (not $value) }}
{{- $value = "off" }}
{{- end }}
{{ $key }}={{ if kindIs "string" $value }}{{ $value | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" }}{{ else }}{{ toJson $value }}{{ end }}
{{- end }}
{{- end }}

{{/* Fails if a user's config sets a key that the chart derives. Takes path, config and managed. */}}
{{- define "platform.rejectManaged" -}}
{{- range $key, $_ := .config }}
{{- if hasKey $.managed $key }}
{{- fail (printf "%s must not set %s, because the chart derives it from other values. Remove it" $.path $key) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The metadata of a pod. Takes root, role, component, and the chart's own annotations. */}}
{{- define "platform.podMetadata" -}}
{{- $own := include "platform.selector" .root | fromYaml }}
{{- $_ := set $own "app.kubernetes.io/component" .role -}}
labels: {{- merge $own (.component.podLabels | default dict) | toYaml | nindent 2 }}
annotations: {{- merge .annotations (.component.podAnnotations | default dict) | toYaml | nindent 2 }}
{{- end }}

{{/* The fields that all pods share. Takes root, and the component's values as component. */}}
{{- define "platform.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ int .root.Values.terminationGracePeriodSeconds }}
{{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" }}
{{- $_ := set $context "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if not .root.Values.assignedUser }}
  {{- $context = merge $context (dict "runAsUser" 1654 "runAsGroup" 1654 "fsGroup" 1654) }}
{{- end }}
{{- range $key, $value := .root.Values.podSecurityContext }}
  {{- $_ := set $context $key $value }}
{{- end }}
securityContext: {{ toJson $context }}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "affinity" "priorityClassName" "serviceAccountName" }}
{{- with get $.component $field }}
{{ $field }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "platform.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "platform.mounts" -}}
- {name: config, mountPath: /etc/platform/config, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- if .Values.tls.enabled }}
- {name: tls, mountPath: /etc/platform/tls, readOnly: true}
{{- if .Values.tls.caSecretName }}
- {name: tls-ca, mountPath: /etc/platform/ca, readOnly: true}
{{- end }}
{{- end }}
{{- end }}

{{/* The volumes of platform.mounts. Takes root, configMap, and isOptional for a hook that may precede them. */}}
{{- define "platform.volumes" -}}
{{- $optional := ternary "" ", optional: true" (not .isOptional) -}}
- name: config
  configMap: {name: {{ .configMap }}{{ $optional }}}
- name: tmp
  emptyDir: {}
{{- if .root.Values.tls.enabled }}
- name: tls
  secret: {secretName: {{ quote .root.Values.tls.secretName }}, defaultMode: 288{{ $optional }}}
{{- with .root.Values.tls.caSecretName }}
- name: tls-ca
  secret: {secretName: {{ quote . }}, defaultMode: 288{{ $optional }}}
{{- end }}
{{- end }}
{{- end }}
