# As docker-compose.yml, encrypted and closed to strangers: nodes know each other by certificates, clients log in by name.
# docker compose -f docker-compose.secure.yml up --build
# The first user:
# docker compose -f docker-compose.secure.yml exec kafka-1 platform users set alice -b localhost:19092 --command-config /certificates/admin.properties
#
# The profile "server" is a separate cluster of three production hosts with all services (docs/operations/production.md):
# docker compose -f docker-compose.secure.yml up --build host-1 host-2 host-3
# docker compose -f docker-compose.secure.yml exec host-1 platform doctor --command-config /certificates/admin.properties
# Its Kafka clients must run in the compose network.

x-host: &host
  image: platform:latest
  profiles: ["server"]
  restart: unless-stopped
  stop_grace_period: 90s
  depends_on:
    site: { condition: service_completed_successfully }
  healthcheck:
    test: ["CMD", "curl", "-fsS", "--cacert", "/certificates/ca.pem", "https://localhost:8082/health/ready"]
    interval: 10s
    timeout: 5s
    retries: 12

x-kafka: &kafka
  image: platform:latest
  command: ["broker"]
  restart: unless-stopped
  depends_on:
    certificates: { condition: service_completed_successfully }
  healthcheck:
    test: ["CMD", "platform", "topics", "list", "--bootstrap-server", "localhost:19092", "--command-config", "/certificates/admin.properties"]
    interval: 10s
    timeout: 5s
    retries: 12

x-kafka-environment: &kafka-environment
  CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:SSL,CONTROLLER:SSL,CLIENT:SASL_SSL
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_SSL_TRUSTSTORE_LOCATION: /certificates/ca.pem
  KAFKA_SSL_CLIENT_AUTH: required
  KAFKA_SASL_ENABLED_MECHANISMS: SCRAM-SHA-256,SCRAM-SHA-512
  KAFKA_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  KAFKA_SUPER_USERS: User:CN=kafka-1;User:CN=kafka-2;User:CN=kafka-3;User:CN=connect;User:CN=sql;User:CN=admin
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_LOG_DIRS: /var/lib/platform

services:
  certificates:
    build: .
    image: platform:latest
    command: ["certificates", "create", "--directory", "/certificates", "kafka-1", "kafka-2", "kafka-3", "connect", "sql", "admin"]
    volumes: ["certificates:/certificates"]

  kafka-1:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: INTERNAL://:19092,CONTROLLER://:9093,CLIENT://:9092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-1:19092,CLIENT://localhost:9092
      KAFKA_SSL_KEYSTORE_LOCATION: /certificates/kafka-1.pem
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka-1:/var/lib/platform", "certificates:/certificates:ro"]

  kafka-2:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: INTERNAL://:19092,CONTROLLER://:9093,CLIENT://:9094
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-2:19092,CLIENT://localhost:9094
      KAFKA_SSL_KEYSTORE_LOCATION: /certificates/kafka-2.pem
    ports: ["127.0.0.1:9094:9094"]
    volumes: ["kafka-2:/var/lib/platform", "certificates:/certificates:ro"]

  kafka-3:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: INTERNAL://:19092,CONTROLLER://:9093,CLIENT://:9096
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-3:19092,CLIENT://localhost:9096
      KAFKA_SSL_KEYSTORE_LOCATION: /certificates/kafka-3.pem
    ports: ["127.0.0.1:9096:9096"]
    volumes: ["kafka-3:/var/lib/platform", "certificates:/certificates:ro"]

  # Callers need a certificate: curl --cacert ca.pem --cert admin.pem https://localhost:8083/connectors
  connect:
    image: platform:latest
    depends_on: [kafka-1, kafka-2, kafka-3]
    restart: unless-stopped
    command: ["connect"]
    environment:
      CONNECT_BOOTSTRAP_SERVERS: kafka-1:19092,kafka-2:19092,kafka-3:19092
      CONNECT_GROUP_ID: connect
      CONNECT_CONFIG_STORAGE_TOPIC: connect-configs
      CONNECT_OFFSET_STORAGE_TOPIC: connect-offsets
      CONNECT_STATUS_STORAGE_TOPIC: connect-status
      CONNECT_CONFIG_STORAGE_REPLICATION_FACTOR: 3
      CONNECT_OFFSET_STORAGE_REPLICATION_FACTOR: 3
      CONNECT_STATUS_STORAGE_REPLICATION_FACTOR: 3
      CONNECT_KEY_CONVERTER: org.apache.kafka.connect.json.JsonConverter
      CONNECT_VALUE_CONVERTER: org.apache.kafka.connect.json.JsonConverter
      CONNECT_REST_ADVERTISED_HOST_NAME: connect
      CONNECT_LISTENERS: https://:8083
      CONNECT_SSL_CLIENT_AUTH: required
      CONNECT_SECURITY_PROTOCOL: SSL
      CONNECT_SSL_KEYSTORE_LOCATION: /certificates/connect.pem
      CONNECT_SSL_TRUSTSTORE_LOCATION: /certificates/ca.pem
      CONNECT_PRODUCER_SECURITY_PROTOCOL: SSL
      CONNECT_PRODUCER_SSL_KEYSTORE_LOCATION: /certificates/connect.pem
      CONNECT_PRODUCER_SSL_TRUSTSTORE_LOCATION: /certificates/ca.pem
      CONNECT_CONSUMER_SECURITY_PROTOCOL: SSL
      CONNECT_CONSUMER_SSL_KEYSTORE_LOCATION: /certificates/connect.pem
      CONNECT_CONSUMER_SSL_TRUSTSTORE_LOCATION: /certificates/ca.pem
      CONNECT_ADMIN_SECURITY_PROTOCOL: SSL
      CONNECT_ADMIN_SSL_KEYSTORE_LOCATION: /certificates/connect.pem
      CONNECT_ADMIN_SSL_TRUSTSTORE_LOCATION: /certificates/ca.pem
    ports: ["127.0.0.1:8083:8083"]
    volumes: ["certificates:/certificates:ro"]
    healthcheck:
      test: ["CMD", "curl", "-fsS", "--cacert", "/certificates/ca.pem", "--cert", "/certificates/connect.pem", "https://localhost:8083/health"]
      interval: 10s
      timeout: 5s
      retries: 12

  # Callers need a certificate, and then act as User:CN=sql: curl --cacert ca.pem --cert admin.pem https://localhost:8088/info
  sql:
    image: platform:latest
    depends_on: [kafka-1, kafka-2, kafka-3]
    restart: unless-stopped
    command: ["sql-server"]
    environment:
      PLATFORM_BOOTSTRAP_SERVERS: kafka-1:19092,kafka-2:19092,kafka-3:19092
      PLATFORM_COMMAND_CONFIG: /certificates/sql.properties
      PLATFORM_HOST: 0.0.0.0
      PLATFORM_ADVERTISED_HOST: sql
      PLATFORM_SQL_STATE_DIR: /var/lib/platform
      PLATFORM_SSL_CLIENT_AUTHENTICATION: REQUIRED
      PLATFORM_SSL_KEYSTORE_LOCATION: /certificates/sql.pem
      PLATFORM_SSL_TRUSTSTORE_LOCATION: /certificates/ca.pem
      PLATFORM_CONNECT_URL: https://connect:8083
      PLATFORM_CONNECT_SSL_KEYSTORE_LOCATION: /certificates/sql.pem
      PLATFORM_CONNECT_SSL_TRUSTSTORE_LOCATION: /certificates/ca.pem
    ports: ["127.0.0.1:8088:8088"]
    volumes: ["sql:/var/lib/platform", "certificates:/certificates:ro"]
    healthcheck:
      test: ["CMD", "curl", "-fsS", "--cacert", "/certificates/ca.pem", "--cert", "/certificates/sql.pem", "https://localhost:8088/health"]
      interval: 10s
      timeout: 5s
      retries: 12

  site:
    build: .
    image: platform:latest
    profiles: ["server"]
    command: ["cluster", "init", "host-1", "host-2", "host-3", "--out", "/certificates", "--if-not-exists"]
    volumes: ["site:/certificates"]

  host-1:
    <<: *host
    command: ["server", "/certificates/host-1.bundle", "--data-dir", "/var/lib/platform"]
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:8081:8081", "127.0.0.1:8082:8082", "127.0.0.1:8083:8083", "127.0.0.1:8088:8088"]
    volumes: ["host-1:/var/lib/platform", "site:/certificates:ro"]

  host-2:
    <<: *host
    command: ["server", "/certificates/host-2.bundle", "--data-dir", "/var/lib/platform"]
    volumes: ["host-2:/var/lib/platform", "site:/certificates:ro"]

  host-3:
    <<: *host
    command: ["server", "/certificates/host-3.bundle", "--data-dir", "/var/lib/platform"]
    volumes: ["host-3:/var/lib/platform", "site:/certificates:ro"]

volumes:
  site:
  host-1:
  host-2:
  host-3:
  certificates:
  kafka-1:
  kafka-2:
  kafka-3:
  sql:
