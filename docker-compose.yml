# Millrace with a Kafka and a Postgres of its own, on one machine. How to run it and
# upgrade it: docs/operations/docker-compose.md. Needs POSTGRES_PASSWORD, from the environment or a file `.env`.
name: millrace

services:
  kafka: &kafka
    image: apache/kafka:4.3.1
    environment:
      # The image builds Kafka's configuration from these alone; what is not here is Kafka's default.
      CLUSTER_ID: mH3pT9sYQ0uWc5vXJ7kLzA
      KAFKA_NODE_ID: '1'
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      # Containers reach it as kafka:9092; programs on this machine, through the published port, as
      # 127.0.0.1:9092. Each is told the address that it can use.
      KAFKA_LISTENERS: INTERNAL://:9092,HOST://:19092,CONTROLLER://localhost:9093
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:9092,HOST://127.0.0.1:9092
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      # With no other broker's copy, a write is safe from a power failure only once it is on disk.
      KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '1'
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false'
      # By default a new group waits 3 s for more members, which only delays the start.
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0'
      # One broker cannot keep the three copies that Kafka's own topics have by default.
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1'
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '1'
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '1'
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: '1'
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: '1'
    ports:
      - 127.0.0.1:9092:19092
    volumes:
      - kafka-data:/var/lib/kafka/data
    healthcheck:
      test:
        - CMD-SHELL
        - KAFKA_HEAP_OPTS=-Xmx128m /opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server localhost:9092 > /dev/null
      # Each check starts a JVM; nothing waits for it once Kafka is up.
      interval: 60s
      timeout: 15s
      start_period: 90s
      start_interval: 5s
    stop_grace_period: 60s
    restart: unless-stopped
    logging:
      driver: local

  postgres: &postgres
    image: postgres:18.6-trixie
    environment:
      POSTGRES_USER: millrace
      POSTGRES_DB: millrace
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD, see docs/operations/docker-compose.md}
    volumes:
      # Since 18 the image keeps each major version in a folder of its own below this one.
      - postgres-data:/var/lib/postgresql
    healthcheck:
      # By TCP: while the image makes the database, its server answers on the socket only.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=millrace, --dbname=millrace]
      interval: 10s
      timeout: 5s
      start_period: 60s
      start_interval: 1s
    stop_grace_period: 60s
    shm_size: 128mb
    restart: unless-stopped
    logging:
      driver: local

  millrace: &millrace
    build: .
    environment: &settings
      DATABASE_URL: postgres://millrace:${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD, see docs/operations/docker-compose.md}@postgres:5432/millrace
      KAFKA_BROKERS: kafka:9092
      # Empty: made at the first start, and kept in the volume.
      MILLRACE_ADMIN_KEY: ${MILLRACE_ADMIN_KEY:-}
      MILLRACE_ENCRYPTION_KEY: ${MILLRACE_ENCRYPTION_KEY:-}
      MILLRACE_ABANDON_ENCRYPTION_KEY: ${MILLRACE_ABANDON_ENCRYPTION_KEY:-}
      MILLRACE_ABANDON_DATABASE: ${MILLRACE_ABANDON_DATABASE:-}
      MILLRACE_ABANDON_KAFKA: ${MILLRACE_ABANDON_KAFKA:-}
      MILLRACE_KAFKA_RESTORED: ${MILLRACE_KAFKA_RESTORED:-}
      MILLRACE_DATABASE_RESTORED: ${MILLRACE_DATABASE_RESTORED:-}
      MILLRACE_LOG_LEVEL: ${MILLRACE_LOG_LEVEL:-}
      MILLRACE_ATTEMPTS: ${MILLRACE_ATTEMPTS:-}
      MILLRACE_ATTEMPTS_SECONDS: ${MILLRACE_ATTEMPTS_SECONDS:-}
      MILLRACE_ATTEMPTS_BYTES: ${MILLRACE_ATTEMPTS_BYTES:-}
      MILLRACE_AUDIT_SECONDS: ${MILLRACE_AUDIT_SECONDS:-}
      MILLRACE_AUDIT_ENTRIES: ${MILLRACE_AUDIT_ENTRIES:-}
      MILLRACE_HTTP_ALLOW_ORIGINS: ${MILLRACE_HTTP_ALLOW_ORIGINS:-}
      MILLRACE_PORTAL_URL: ${MILLRACE_PORTAL_URL:-}
      MILLRACE_PORTAL_ORIGINS: ${MILLRACE_PORTAL_ORIGINS:-}
      MILLRACE_CONSOLE_URL: ${MILLRACE_CONSOLE_URL:-}
      MILLRACE_OIDC_ISSUER: ${MILLRACE_OIDC_ISSUER:-}
      MILLRACE_OIDC_CLIENT_ID: ${MILLRACE_OIDC_CLIENT_ID:-}
      MILLRACE_OIDC_CLIENT_SECRET: ${MILLRACE_OIDC_CLIENT_SECRET:-}
      MILLRACE_OIDC_ROLES: ${MILLRACE_OIDC_ROLES:-}
      MILLRACE_OIDC_SCOPES: ${MILLRACE_OIDC_SCOPES:-}
      MILLRACE_NOTIFICATIONS_TOPIC: ${MILLRACE_NOTIFICATIONS_TOPIC:-}
      MILLRACE_WEBHOOK_ALLOW_CIDRS: ${MILLRACE_WEBHOOK_ALLOW_CIDRS:-}
      MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS: ${MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS:-}
      MILLRACE_WEBHOOK_PROXY_URL: ${MILLRACE_WEBHOOK_PROXY_URL:-}
      MILLRACE_WEBHOOK_DISABLE_AFTER_SECONDS: ${MILLRACE_WEBHOOK_DISABLE_AFTER_SECONDS:-}
      MILLRACE_FILES_ALLOW_CIDRS: ${MILLRACE_FILES_ALLOW_CIDRS:-}
      SCHEMA_REGISTRY_URL: ${SCHEMA_REGISTRY_URL:-}
      SCHEMA_REGISTRY_USERNAME: ${SCHEMA_REGISTRY_USERNAME:-}
      SCHEMA_REGISTRY_PASSWORD: ${SCHEMA_REGISTRY_PASSWORD:-}
      SCHEMA_REGISTRY_TOKEN: ${SCHEMA_REGISTRY_TOKEN:-}
    depends_on:
      kafka:
        condition: service_healthy
      postgres:
        condition: service_healthy
    ports:
      - 127.0.0.1:8080:8080
    volumes:
      - millrace-data:/var/lib/millrace
    healthcheck:
      test:
        - CMD
        - node
        - -e
        - "fetch('http://127.0.0.1:8080/readyz').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"
      interval: 10s
      timeout: 5s
      # For long migrations. The first success ends it.
      start_period: 6h
      start_interval: 2s
    init: true
    # Longer than the 25 s that draining may take.
    stop_grace_period: 30s
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    logging:
      driver: local

  # The profile `split` replaces the service above with a container per module, behind nginx:
  # `docker compose up gateway`. The modules share its volume, and so its keys.
  # `npm run generate` writes these services and the gateway's `depends_on`.
  access: &module
    <<: *millrace
    profiles: [split]
    ports: []
    environment: { <<: *settings, MILLRACE_MODULES: access }
  catalog:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: catalog }
  ingest:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: ingest }
  scheduler:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: scheduler }
  sources:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: sources }
  subscriptions:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: subscriptions }
  streams:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: streams }
  queues:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: queues }
  sqs:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: sqs }
  webhooks:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: webhooks }
  batches:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: batches }
  activity:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: activity }
  cluster:
    <<: *module
    environment: { <<: *settings, MILLRACE_MODULES: cluster }

  gateway:
    image: nginx:1.28.0-alpine
    profiles: [split]
    configs:
      - source: gateway
        target: /etc/nginx/conf.d/default.conf
    depends_on:
      access: { condition: service_healthy }
      catalog: { condition: service_healthy }
      ingest: { condition: service_healthy }
      scheduler: { condition: service_healthy }
      sources: { condition: service_healthy }
      subscriptions: { condition: service_healthy }
      streams: { condition: service_healthy }
      queues: { condition: service_healthy }
      sqs: { condition: service_healthy }
      webhooks: { condition: service_healthy }
      batches: { condition: service_healthy }
      activity: { condition: service_healthy }
      cluster: { condition: service_healthy }
    ports:
      - 127.0.0.1:8090:8080
    healthcheck:
      test: [CMD, wget, -q, --spider, 'http://127.0.0.1:8080/livez']
      interval: 10s
      timeout: 5s
    restart: unless-stopped
    logging:
      driver: local

  # The profile `cluster` is a second installation, on three brokers: see docs/kafka/lose-a-broker.md.
  # `docker compose up cluster-millrace` starts it. A database belongs to one Kafka, so it shares
  # no server, volume or port with the services above.
  kafka-1: &broker
    <<: *kafka
    profiles: [cluster]
    environment: &broker-settings
      CLUSTER_ID: q7Rk2NfVTmS4xB8dLw5ZcQ
      KAFKA_NODE_ID: '1'
      # Each node is also a controller. Two of the three are a majority.
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_LISTENERS: INTERNAL://:9092,HOST://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-1:9092,HOST://127.0.0.1:9191
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false'
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0'
      # Each partition has three copies, and a write needs two. So one broker may fail.
      KAFKA_DEFAULT_REPLICATION_FACTOR: '3'
      KAFKA_MIN_INSYNC_REPLICAS: '2'
      # A busy laptop must neither cause elections nor end the node that starts first.
      KAFKA_CONTROLLER_QUORUM_FETCH_TIMEOUT_MS: '6000'
      KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS: '300000'
      KAFKA_HEAP_OPTS: -Xmx512m
    ports:
      - 127.0.0.1:9191:19092
    volumes:
      - kafka-1-data:/var/lib/kafka/data
  kafka-2:
    <<: *broker
    environment:
      <<: *broker-settings
      KAFKA_NODE_ID: '2'
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-2:9092,HOST://127.0.0.1:9192
    ports:
      - 127.0.0.1:9192:19092
    volumes:
      - kafka-2-data:/var/lib/kafka/data
  kafka-3:
    <<: *broker
    environment:
      <<: *broker-settings
      KAFKA_NODE_ID: '3'
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-3:9092,HOST://127.0.0.1:9193
    ports:
      - 127.0.0.1:9193:19092
    volumes:
      - kafka-3-data:/var/lib/kafka/data

  cluster-postgres:
    <<: *postgres
    profiles: [cluster]
    volumes:
      - cluster-postgres-data:/var/lib/postgresql

  cluster-millrace:
    <<: *millrace
    profiles: [cluster]
    environment:
      <<: *settings
      DATABASE_URL: postgres://millrace:${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD, see docs/operations/docker-compose.md}@cluster-postgres:5432/millrace
      KAFKA_BROKERS: kafka-1:9092,kafka-2:9092,kafka-3:9092
    depends_on:
      # Kafka cannot create a topic with three copies before it knows three brokers.
      kafka-1: { condition: service_healthy }
      kafka-2: { condition: service_healthy }
      kafka-3: { condition: service_healthy }
      cluster-postgres: { condition: service_healthy }
    ports:
      - 127.0.0.1:8180:8080
    volumes:
      - cluster-millrace-data:/var/lib/millrace

configs:
  gateway:
    file: ./deploy/helm/millrace/gateway.conf

volumes:
  kafka-data:
  postgres-data:
  millrace-data:
  kafka-1-data:
  kafka-2-data:
  kafka-3-data:
  cluster-postgres-data:
  cluster-millrace-data:
