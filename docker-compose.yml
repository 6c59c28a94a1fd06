# Three nodes that are broker and controller, the HTTP APIs, Kafka Connect, a SQL server and the dashboard, from one image.
# docker compose up --build

x-kafka: &kafka
  build: .
  image: platform:latest
  command: ["broker"]
  restart: unless-stopped
  healthcheck:
    test: ["CMD", "platform", "topics", "list", "--bootstrap-server", "localhost:19092"]
    interval: 10s
    timeout: 5s
    retries: 12

x-kafka-environment: &kafka-environment
  CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  KAFKA_AUTO_CREATE_TOPICS_ENABLE: "true"
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_LOG_DIRS: /var/lib/platform
  # /metrics for Prometheus, and what happened and why for the dashboard
  KAFKA_PLATFORM_HTTP_LISTENER: 0.0.0.0:9404

services:
  kafka-1:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:19092,PLAINTEXT_HOST://localhost:9092
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka-1:/var/lib/platform"]

  kafka-2:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9094
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:19092,PLAINTEXT_HOST://localhost:9094
    ports: ["127.0.0.1:9094:9094"]
    volumes: ["kafka-2:/var/lib/platform"]

  kafka-3:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9096
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:19092,PLAINTEXT_HOST://localhost:9096
    ports: ["127.0.0.1:9096:9096"]
    volumes: ["kafka-3:/var/lib/platform"]

  api:
    image: platform:latest
    depends_on: [kafka-1, kafka-2, kafka-3]
    restart: unless-stopped
    command:
      - api
      - --bootstrap-servers=kafka-1:19092,kafka-2:19092,kafka-3:19092
      - --host=0.0.0.0
    ports: ["127.0.0.1:8081:8081", "127.0.0.1:8082:8082"]
    healthcheck:
      test: ["CMD", "curl", "-fsS", "http://localhost:8082/health/ready"]
      interval: 10s
      timeout: 5s
      retries: 12

  connect:
    image: platform:latest
    depends_on: [kafka-1, kafka-2, kafka-3]
    restart: unless-stopped
    stop_grace_period: 40s
    command: ["connect"]
    environment:
      CONNECT_BOOTSTRAP_SERVERS: kafka-1:19092,kafka-2:19092,kafka-3:19092
      CONNECT_GROUP_ID: connect
      CONNECT_CONFIG_STORAGE_TOPIC: connect-configs
      CONNECT_OFFSET_STORAGE_TOPIC: connect-offsets
      CONNECT_STATUS_STORAGE_TOPIC: connect-status
      # Wait for all three brokers instead of creating the topics with fewer replicas.
      CONNECT_CONFIG_STORAGE_REPLICATION_FACTOR: 3
      CONNECT_OFFSET_STORAGE_REPLICATION_FACTOR: 3
      CONNECT_STATUS_STORAGE_REPLICATION_FACTOR: 3
      CONNECT_KEY_CONVERTER: org.apache.kafka.connect.json.JsonConverter
      CONNECT_VALUE_CONVERTER: org.apache.kafka.connect.json.JsonConverter
      CONNECT_REST_ADVERTISED_HOST_NAME: connect
    ports: ["127.0.0.1:8083:8083"]
    healthcheck:
      test: ["CMD", "curl", "-fsS", "http://localhost:8083/health"]
      interval: 10s
      timeout: 5s
      retries: 12

  sql:
    image: platform:latest
    depends_on: [kafka-1, kafka-2, kafka-3]
    restart: unless-stopped
    command:
      - sql-server
      - --bootstrap-servers=kafka-1:19092,kafka-2:19092,kafka-3:19092
      - --schema-registry-url=http://api:8081
      - --connect-url=http://connect:8083
      - --sql-state-dir=/var/lib/platform
      - --host=0.0.0.0
      - --advertised-host=sql
    ports: ["127.0.0.1:8088:8088"]
    volumes: ["sql:/var/lib/platform"]
    healthcheck:
      test: ["CMD", "curl", "-fsS", "http://localhost:8088/health"]
      interval: 10s
      timeout: 5s
      retries: 12

  dashboard:
    image: platform:latest
    depends_on: [kafka-1, kafka-2, kafka-3]
    restart: unless-stopped
    command:
      - dashboard
      - --bootstrap-servers=kafka-1:19092,kafka-2:19092,kafka-3:19092
      - --schema-registry-url=http://api:8081
      - --connect-url=http://connect:8083
      - --sql-url=http://sql:8088
      - --rest-proxy-url=http://api:8082
      - --console-topic=_dashboard
      - --host=0.0.0.0
    ports: ["127.0.0.1:8080:8080"]
    healthcheck:
      test: ["CMD", "curl", "-fsS", "http://localhost:8080/health/ready"]
      interval: 10s
      timeout: 5s
      retries: 12

volumes:
  kafka-1:
  kafka-2:
  kafka-3:
  sql:
