# docs/operations/kubernetes.md explains these values.

image:
  # Build the image from the repository's Dockerfile, and push it to your registry.
  repository: platform
  tag: latest
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# 22 characters, as printed by `platform storage random-uuid`. By default it is derived from the namespace and the release name.
clusterId: ""
clusterDomain: cluster.local

# Configs of all brokers and controllers, such as `num.partitions: 6`. On the command line: --set 'config.num\.partitions=6'.
config: {}

brokers:
  replicas: 3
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
  # A Secret with the two PEM files below.
  secretName: ""
  # The private key and the certificate chain in one file.
  keystoreKey: tls-combined.pem
  caKey: ca.crt

# SCRAM-SHA-512 and ACLs. Requires TLS.
auth:
  enabled: false
  # The subject of the certificate, such as CN=platform. The nodes authenticate to each other with it.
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

# Scrapes the brokers and controllers. Requires the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
