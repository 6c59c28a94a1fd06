# docs/operations/kubernetes.md explains these values.

image:
  # Build the image from the repository's Dockerfile, and push it to your registry.
  repository: platform
  # Empty selects the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# 22 characters, as printed by `platform storage random-uuid`. By default it is derived from the namespace and the release name.
clusterId: ""
clusterDomain: cluster.local
# The HTTP APIs and SQL also listen on IPv6. All other pods do so wherever IPv6 is available.
ipv6: false

# Overrides fields of every pod's securityContext, such as runAsUser, runAsGroup and fsGroup, which are 1654.
podSecurityContext: {}
# Omits those three ids, for a cluster that assigns them, such as OpenShift.
assignedUser: false

# Configs of all brokers and controllers, such as `num.partitions: 6`. On the command line: --set 'config.num\.partitions=6'.
config: {}

brokers:
  replicas: 3
  # Allows lowering `replicas` although a removed broker still hosts partitions.
  skipScaleDownCheck: false
  storage:
    size: 20Gi
    # Empty selects the default storage class.
    className: ""
  # The heap and the request buffers scale with the memory limit.
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  # Every component accepts the following values.
  env: []
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  # An existing ServiceAccount, for example with a cloud identity for S3.
  serviceAccountName: ""
  # Additional files, such as Connect plugins or a keytab.
  volumes: []
  volumeMounts: []

# `dedicated` and `replicas` cannot change after the installation.
controllers:
  # false: the first brokers are also the controllers. true: the controllers run in their own pods.
  dedicated: false
  replicas: 3
  # The remaining values apply only to dedicated controllers.
  storage:
    size: 5Gi
    className: ""
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

# Time for a controlled shutdown before Kubernetes kills a pod.
terminationGracePeriodSeconds: 120

podDisruptionBudget:
  enabled: true

rack:
  # Requires an even spread of the nodes over the zones, and sets broker.rack to the pod's zone label.
  enabled: false
  label: topology.kubernetes.io/zone

# One Service per broker, for clients outside Kubernetes.
external:
  enabled: false
  # LoadBalancer or NodePort.
  type: LoadBalancer
  # The host that a broker advertises. {id} stands for its id, as in kafka-{id}.example.com.
  host: ""
  # With NodePort, a broker's port is this number plus its id.
  firstNodePort: 30100
  # Annotations of each Service. {id} is replaced here too.
  annotations: {}

tls:
  enabled: false
  # A Secret with PEM files.
  secretName: ""
  # The file with the private key and the certificate chain. Empty selects the standard tls.crt and tls.key.
  keystoreKey: tls-combined.pem
  caKey: ca.crt
  # The Secret with caKey, if it is not the one above.
  caSecretName: ""

# SCRAM-SHA-512 and ACLs. Requires TLS.
auth:
  enabled: false
  # The subject of the certificate, such as CN=platform, without "User:". The nodes authenticate to each other with it.
  nodePrincipal: ""
  # A Secret with one key per user, whose value is the password.
  secretName: ""
  # A super user. The HTTP APIs, the dashboard, Connect and SQL connect as this user.
  adminUser: admin
  # Further users to create. They have no permissions until you add ACLs.
  users: []

# The REST proxy and the schema registry.
api:
  enabled: true
  replicas: 1
  config: {}
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

dashboard:
  enabled: true
  # A Secret whose key `users` is a file from `platform console-users`. It enables sign-in.
  usersSecretName: ""
  # `console.topic` defaults to _dashboard, which stores the dashboard's state and history. "" turns that off.
  config: {}
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

connect:
  enabled: false
  replicas: 1
  config: {}
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}

sql:
  enabled: false
  replicas: 1
  config: {}
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}

# Scrapes the brokers, the controllers and the dashboard. Requires the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
  # A Secret with the keys `username` and `password` of a dashboard user, if the dashboard requires sign-in.
  dashboardSecretName: ""

# Each host gets an Ingress. `registry`, `rest`, `connect` and `sql` accept the same values as `dashboard`.
ingress:
  className: ""
  dashboard:
    host: ""
    tlsSecretName: ""
    annotations: {}

# Only the release's pods can reach the ports 9091 and 9093. The lists contain NetworkPolicy peers.
networkPolicy:
  enabled: false
  # These can reach port 9092 and the HTTP services. Empty allows all sources.
  clients: []
  # These can reach the metrics ports. Empty allows none.
  monitoring: []

# A CronJob. It also accepts the pod values of `brokers`, such as `env` and `serviceAccountName` for S3.
backup:
  enabled: false
  # Five cron fields, or a macro such as "@daily".
  schedule: "0 2 * * *"
  # An s3:// URL, or a directory under /backups or one of `volumeMounts`. The default is /backups/cluster.
  destination: ""
  # An existing PersistentVolumeClaim, which is mounted at /backups.
  claimName: ""
  s3Endpoint: ""
  s3Region: ""
  keep: 14
  # Reads the whole backup after each run.
  verify: true
  # Further arguments of `platform backup create`.
  args: []
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

# docs/operations/kubernetes-runbook.md explains the remaining values.

# A Job that restores from the location in `backup`. It suspends the CronJob.
restore:
  enabled: false
  # Empty restores the whole cluster, and stops the HTTP APIs, the dashboard, Connect and SQL.
  topics: []
  # Further arguments of `platform backup restore`. Use `topics` instead of --topic.
  args: []

# Stops all brokers and controllers, and keeps their volumes.
stopped: false
# Allows a change of clusterDomain, tls.enabled or auth.enabled. Set `stopped` first.
allowIncompatibleChanges: false

recovery:
  # Empty, or in this order: inspect, recover, observe, start.
  step: ""
  # The ids of the nodes that still have their volumes.
  survivors: []
  # The survivor whose metadata log the cluster continues with.
  chosen: -1
