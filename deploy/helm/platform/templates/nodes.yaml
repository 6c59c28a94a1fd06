{{- /*
Combined nodes and additional brokers share one StatefulSet, because two StatefulSets would restart two brokers at once.
Each pod reads its own file from the ConfigMap.
*/}}
{{- range $role := ternary (list "broker" "controller") (list "broker") .Values.controllers.dedicated }}
{{- $component := get $.Values (printf "%ss" $role) }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $selector := printf "%s\napp.kubernetes.io/component: %s" (include "platform.selector" $) $role }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "platform.labels" $ | nindent 4 }}
data:
  cluster-id: {{ include "platform.clusterId" $ | quote }}
  voters: {{ include "platform.voters" $ | quote }}
  security-protocol: {{ include "platform.clientProtocol" $ }}
  {{- range $index := until (int $component.replicas) }}
  {{ $name }}-{{ $index }}.properties: |
    {{- include "platform.nodeProperties" (dict "root" $ "role" $role "index" $index) | nindent 4 }}
  {{- end }}
  # For commands in a pod: --bootstrap-server localhost:9091 --command-config /etc/platform/config/admin.properties
  admin.properties: |
    {{- if $.Values.tls.enabled }}
    security.protocol=SSL
    ssl.keystore.location={{ include "platform.keystore" $ }}
    ssl.truststore.location={{ include "platform.truststore" $ }}
    {{- else }}
    security.protocol=PLAINTEXT
    {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "platform.labels" $ | nindent 4 }}
  # validate.yaml compares it with the values of an upgrade. The API server rewrites the size in the claim template.
  annotations:
    platform/storage: {{ toJson $component.storage | quote }}
spec:
  serviceName: {{ $.Release.Name }}-pods
  replicas: {{ if include "platform.isStopped" $ }}0{{ else }}{{ int $component.replicas }}{{ end }}
  # No node is ready before a majority of the controllers runs. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      # Only the first pod's file counts, without the checks at startup, so that adding a broker restarts no other.
      {{- $properties := include "platform.nodeProperties" (dict "root" $ "role" $role "index" 0) }}
      {{- $checks := `platform\.(quorum\.initial\.nodes|config\.change\.check\.enable)=.*` }}
      {{- $annotations := dict "checksum/config" (regexReplaceAll $checks $properties "" | sha256sum) }}
      {{- include "platform.podMetadata" (dict "root" $ "role" $role "component" $component "annotations" $annotations) | nindent 6 }}
    spec:
      {{- include "platform.pod" (dict "root" $ "component" $component) | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
        {{- if $.Values.rack.enabled }}
        - topologyKey: {{ quote $.Values.rack.label }}
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
        {{- end }}
      containers:
        - name: {{ $role }}
          {{- include "platform.container" $ | nindent 10 }}
          args: [broker, /etc/platform/config/$(POD_NAME).properties]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- if and $.Values.rack.enabled (eq $role "broker") }}
            - name: KAFKA_BROKER_RACK
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ $.Values.rack.label }}']"}}
            {{- end }}
            {{- with $component.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if eq $role "broker" }}
            - {name: internal, containerPort: 9091}
            - {name: client, containerPort: 9092}
            {{- if $.Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
            {{- end }}
            {{- if or (eq $role "controller") (not $.Values.controllers.dedicated) }}
            - {name: controller, containerPort: 9093}
            {{- end }}
            - {name: metrics, containerPort: 9404}
          # A node is live during log recovery, so it needs no startup probe.
          livenessProbe:
            httpGet: {path: /health/live, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/in-sync, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml $component.resources | nindent 12 }}
          volumeMounts:
            {{- include "platform.mounts" $ | nindent 12 }}
            - {name: data, mountPath: /var/lib/platform}
            {{- with $component.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- include "platform.volumes" (dict "root" $ "configMap" $name) | nindent 8 }}
        {{- with $component.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $component.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote $component.storage.size }}}
{{- if $.Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "platform.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $selector | nindent 6 }}
{{- end }}
{{- end }}
