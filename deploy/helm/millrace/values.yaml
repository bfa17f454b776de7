# docs/operations/kubernetes.md explains this chart. No cluster has run it yet.

image:
  # Required. No registry has Millrace's image: build the Dockerfile, and push it to yours.
  repository: ''
  # Empty: the chart's appVersion.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# `whole`: each pod runs all modules. `split`: a Deployment per module, behind nginx.
layout: whole

# Environment variables (docs/reference/settings.md).
settings:
  # Required: `host:port`, separated by commas.
  KAFKA_BROKERS: ''
  # For each replica. An upgrade of two runs up to four, and Postgres allows 100 by default.
  MILLRACE_DATABASE_CONNECTIONS: 24
  # Where customers reach /portal and /v1/portal/, and the pages that embed it: docs/webhooks/portal.md.
  # MILLRACE_PORTAL_URL: https://webhooks.example.com
  # MILLRACE_PORTAL_ORIGINS: https://app.example.com
  # Single sign-on for the console: docs/operations/single-sign-on.md.
  # MILLRACE_CONSOLE_URL: https://millrace.example.com
  # MILLRACE_OIDC_ISSUER: https://id.example.com/realms/staff
  # MILLRACE_OIDC_CLIENT_ID: millrace
  # MILLRACE_OIDC_ROLES: '[{"claim":"groups","value":"staff","role":"viewer"}]'
  # Decodes Avro and Protobuf: docs/kafka/schema-registry.md.
  # SCHEMA_REGISTRY_URL: https://registry.example.com
  # SCHEMA_REGISTRY_USERNAME: millrace

# Environment variables from Secrets that you create. The chart creates none.
secrets:
  DATABASE_URL: { name: millrace, key: database-url }
  MILLRACE_ADMIN_KEY: { name: millrace, key: admin-key }
  # One key, or two during a rotation (docs/operations/encryption-key.md).
  MILLRACE_ENCRYPTION_KEY: { name: millrace, key: encryption-key }
  # An egress proxy (docs/webhooks/network.md). Without a password, its URL can be among the settings.
  # MILLRACE_WEBHOOK_PROXY_URL: { name: millrace, key: webhook-proxy-url }
  # SCHEMA_REGISTRY_PASSWORD: { name: millrace, key: registry-password }
  # MILLRACE_OIDC_CLIENT_SECRET: { name: millrace, key: oidc-client-secret }

# For each Deployment of Millrace.
replicas: 2
resources:
  requests: { cpu: 100m, memory: 512Mi }

# For the layout `split`. A module can override `replicas`, `resources`, `settings` and `secrets`.
modules:
  access: {}
  catalog: {}
  ingest: {}
  scheduler: {}
  sources: {}
  subscriptions: {}
  streams: {}
  queues: {}
  sqs: {}
  webhooks: {}
  batches: {}
  activity: {}
  cluster: {}
gateway:
  image: nginx:1.28.0-alpine
  replicas: 2
  resources:
    requests: { cpu: 50m, memory: 64Mi }

# Pods listen on IPv6 and IPv4. Set it to false if the kernel of your nodes has no IPv6.
ipv6: true

service:
  port: 8080

# A pod gets requests once /readyz has passed, and then for as long as this path does. With /readyz
# here, an outage of Postgres takes all pods out of the Service, although they can still publish.
readinessPath: /livez

# 5 s in which the Service drops the pod, 25 s to drain, and a margin.
terminationGracePeriodSeconds: 35

# A budget for each Deployment, which lets one pod go at a time.
podDisruptionBudget:
  enabled: true

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  # An API key for /metrics.
  secret: { name: millrace, key: metrics-key }
  interval: 30s
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}

# The text of a rule file, for a PrometheusRule: --set-file alertRules=deploy/prometheus-alerts.yml
alertRules: ''

# Needs KEDA. Scales your own Deployments of workers by the backlog of their queues.
keda:
  # An API key with the scope `read`.
  secret: { name: millrace, key: keda-key }
  # Such as { deployment: invoice-workers, queue: invoices, maxReplicas: 20, messagesPerWorker: 100 }
  workers: []

# For Millrace's pods. Without a name and `create`, they have the namespace's default account.
serviceAccount:
  create: false
  # With `create`, the default is the name of the Service.
  name: ''
  # Need `create`. Such as eks.amazonaws.com/role-arn, for Amazon MSK and S3.
  annotations: {}

# For Millrace's pods: certificates, such as the file of sslrootcert in DATABASE_URL, or the
# directory of MILLRACE_FILES_DIR.
volumes: []
volumeMounts: []

# For all pods.
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
nodeSelector: {}
tolerations: []
affinity: {}
