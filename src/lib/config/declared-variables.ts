/**
 * Every environment variable of the server. The namespaces take their defaults from here, and
 * `npm run generate` writes docs/reference/settings.md from it.
 */

interface Variable {
  /** The value of a variable that is not set. */
  readonly default?: string | number | boolean;
  /** The default in words, where it is computed or a bare number is hard to read. */
  readonly defaultText?: string;
  /** Markdown, with links that start in docs/reference/. */
  readonly about: string;
}

type Section = Readonly<Record<string, Variable>>;

const http = {
  MILLRACE_HTTP_HOST: {
    default: '127.0.0.1',
    about:
      'Address to listen on. `0.0.0.0` makes Millrace reachable from the network, and `::` also over IPv6.',
  },
  MILLRACE_HTTP_PORT: {
    default: 8080,
    about: 'The port to listen on; `0` means any free one, which Millrace prints at startup.',
  },
  PORT: {
    about:
      'Used if `MILLRACE_HTTP_PORT` is not set. Hosting platforms set it, and also need `MILLRACE_HTTP_HOST=0.0.0.0`: Millrace warns if that is missing.',
  },
  MILLRACE_HTTP_ALLOW_ORIGINS: {
    about:
      'Origins whose pages can use the API, separated by commas: `https://shop.example,http://localhost:5173`. Write each exactly as browsers send it, without a path; `*` is rejected. See [Browsers](../streams/browsers.md).',
  },
  MILLRACE_PORTAL_URL: {
    defaultText: 'that of the request',
    about:
      'The origin in links to [the portal](../webhooks/portal.md#in-production): `https://webhooks.example.com`.',
  },
  MILLRACE_PORTAL_ORIGINS: {
    about:
      'Origins whose pages can embed the portal, separated by commas: `https://app.example.com,https://*.example.com`.',
  },
} as const satisfies Section;

const runtime = {
  MILLRACE_DATA_DIR: {
    default: './.millrace',
    about: 'Directory for the keys and for the files of the embedded Postgres and broker.',
  },
  MILLRACE_DISPOSABLE: {
    default: false,
    about:
      '`millrace/testing` sets it. The embedded broker then does not wait for the disk, so a power failure loses events.',
  },
  MILLRACE_MODULES: {
    default: 'all',
    about:
      'Modules that this process runs: `all`, or some of [their names](../../ARCHITECTURE.md#the-modules), separated by commas.',
  },
  MILLRACE_LOG_LEVEL: {
    default: 'info',
    about: '`silent`, `fatal`, `error`, `warn`, `info`, `debug` or `trace`.',
  },
  MILLRACE_IGNORE_ENV_FILE: {
    default: false,
    about: '`true`: Millrace does not read [`.env`](deployment.md#the-file-env).',
  },
  MILLRACE_DEV: {
    default: false,
    about:
      '[`millrace dev`](../getting-started/installation.md) sets it. Do not set it yourself: `serve` then refuses to start.',
  },
  MILLRACE_DEV_ADVERTISE: {
    about:
      '[`millrace dev --advertise`](command-line.md#services-in-containers) sets it. If you set it yourself, `dev` ignores it, and `serve` refuses to start.',
  },
  MILLRACE_NOTIFICATIONS_TOPIC: {
    default: 'millrace-notifications',
    about:
      'The topic that gets [notifications](../operations/health.md). The first one creates it.',
  },
  MILLRACE_GROUP_STUCK_SECONDS: {
    default: 300,
    about:
      'A [consumer group](../kafka/consumer-groups.md) is stuck if events wait this long without a commit. Under `millrace dev`, the default is 30.',
  },
} as const satisfies Section;

const keys = {
  MILLRACE_ADMIN_KEY: {
    defaultText: 'generated at the first start',
    about: 'The key with all rights: `mr_` and at least 20 letters, digits, `-` or `_`.',
  },
  MILLRACE_ENCRYPTION_KEY: {
    defaultText: 'generated at the first start',
    about:
      '32 bytes, as 64 hexadecimal digits or in base64. Authenticates key records in Kafka and messages between modules, and encrypts secrets. For a [rotation](../operations/encryption-key.md): several, separated by commas; the first writes. [Back it up](deployment.md#generated-keys), and give all processes the same value.',
  },
  MILLRACE_ABANDON_ENCRYPTION_KEY: {
    about:
      'The fingerprint of a [lost encryption key](encryption.md#a-lost-encryption-key), which the present one may replace; several are separated by commas.',
  },
} as const satisfies Section;

const signIn = {
  MILLRACE_CONSOLE_URL: {
    about:
      'Where browsers reach the console, for [sign-in](../operations/single-sign-on.md): `https://millrace.example.com`. Set it and the next four together.',
  },
  MILLRACE_OIDC_ISSUER: { about: 'The issuer of your OpenID Connect provider.' },
  MILLRACE_OIDC_CLIENT_ID: { about: "Millrace's id at that provider." },
  MILLRACE_OIDC_CLIENT_SECRET: { about: "Millrace's client secret at that provider." },
  MILLRACE_OIDC_ROLES: {
    about: 'The [rules that give roles](../operations/single-sign-on.md#assign-roles), in JSON.',
  },
  MILLRACE_OIDC_SCOPES: {
    defaultText: 'derived from the rules',
    about: 'The scopes that Millrace asks the provider for, separated by spaces.',
  },
} as const satisfies Section;

const storage = {
  MILLRACE_DISK_RESERVE_BYTES: {
    defaultText: '512 MB, at most a quarter of the disk',
    about:
      'Free space in the data directory at which the embedded broker [refuses events](recovery.md#a-full-disk). 0: it fills the disk.',
  },
  MILLRACE_ATTEMPTS: {
    default: true,
    about:
      '`false` switches the [attempt log](../operations/attempt-log.md) and the counters off. All processes need the same value.',
  },
  MILLRACE_ATTEMPTS_SECONDS: {
    default: 604_800,
    defaultText: '7 days',
    about: 'How long `activity` keeps attempts; at least 3600.',
  },
  MILLRACE_ATTEMPTS_BYTES: {
    default: 2_000_000_000,
    about: 'The space for attempts in Postgres, with indexes; at least 10000000.',
  },
  MILLRACE_RESULTS_BYTES: {
    default: 256_000_000,
    about:
      "The space for one tenant's [results](../jobs/results.md) in Postgres; at least 1000000.",
  },
  MILLRACE_FAILURES_BYTES: {
    default: 20_000_000_000,
    about:
      'The [space for retries and dead letters](limits.md#the-space-for-failures) in Postgres, for queues and again for webhooks; at least 1000000.',
  },
  MILLRACE_FAILURES_SECONDS: {
    defaultText: 'no limit',
    about:
      '[How long dead letters and failed scheduled events stay](../operations/personal-data.md#limit-how-long-data-stays) at most; up to ten years.',
  },
  MILLRACE_AUDIT_SECONDS: {
    default: 31_536_000,
    defaultText: '365 days',
    about: 'How long `activity` keeps the [audit log](../operations/audit-log.md); at least 86400.',
  },
  MILLRACE_AUDIT_ENTRIES: {
    default: 250_000,
    about:
      'The most entries of [the audit log](../operations/audit-log.md), at about 1 kB each; at least 100.',
  },
} as const satisfies Section;

const destinations = {
  MILLRACE_WEBHOOK_ALLOW_CIDRS: {
    about:
      'Private networks that webhooks without a tenant may reach, as CIDR blocks separated by commas: `10.1.0.0/16,fd00::/8`.',
  },
  MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS: {
    about:
      'The same for webhooks with a tenant. A customer can send requests to these networks, and read the start of each error response.',
  },
  MILLRACE_WEBHOOK_PROXY_URL: {
    about:
      'An [egress proxy](../webhooks/network.md) for all connections of webhooks: `http://user:password@proxy:3128`, or `https://…`. Only the module `webhooks` needs it.',
  },
  MILLRACE_WEBHOOK_DISABLE_AFTER_SECONDS: {
    default: 432_000,
    defaultText: '5 days',
    about:
      'An endpoint that has failed for this long is [disabled](../webhooks/circuit-breaker.md); at least 3600, or `0` for never.',
  },
  MILLRACE_FILES_DIR: {
    about:
      'The directory below which [`file:` destinations](batches.md#directories) lie. Without it, they are refused. The modules `subscriptions` and `batches` need the same value.',
  },
  MILLRACE_FILES_ALLOW_CIDRS: {
    about:
      'Private networks in which [S3 stores](../batches/s3.md) may be, as CIDR blocks. This does not allow webhooks to reach them. The modules `subscriptions` and `batches` need the same value.',
  },
} as const satisfies Section;

const postgres = {
  DATABASE_URL: {
    defaultText: 'embedded',
    about:
      '`postgres://user:password@host:5432/database`. Options for [TLS](../operations/postgres.md#tls) can follow.',
  },
  MILLRACE_DATABASE_CONNECTIONS: {
    defaultText: "half of Postgres's, 10 to 48",
    about:
      'The [connections](../operations/postgres.md#connections) that all modules together may open; at least 10.',
  },
  MILLRACE_ABANDON_DATABASE: {
    about: 'The code that gives up [a lost database](recovery.md#a-lost-database).',
  },
  MILLRACE_DATABASE_RESTORED: {
    about:
      'A new name declares that [Postgres was restored on purpose](../operations/failover.md#restoring-a-snapshot-on-purpose).',
  },
} as const satisfies Section;

const kafka = {
  KAFKA_BROKERS: {
    defaultText: 'embedded',
    about: '`host:port` of one or more brokers, separated by commas; the default port is 9092.',
  },
  KAFKA_SSL: {
    default: false,
    about: '`true`: TLS, with the certificate authorities that Node trusts.',
  },
  KAFKA_SSL_CA_FILE: {
    defaultText: 'those that Node trusts',
    about: "A PEM file with the only authorities that may issue the brokers' certificates.",
  },
  KAFKA_SSL_CERT_FILE: {
    about: "Millrace's client certificate, followed by its intermediate certificates.",
  },
  KAFKA_SSL_KEY_FILE: {
    about: 'The private key of the client certificate; it may be the same file.',
  },
  KAFKA_SSL_KEY_PASSWORD: { about: 'The password of an encrypted key.' },
  KAFKA_SASL_MECHANISM: {
    about:
      '`plain`, `scram-sha-256`, `scram-sha-512`, `oauthbearer` or `aws-msk-iam`: see [Authentication](../kafka/authentication.md).',
  },
  KAFKA_SASL_USERNAME: { about: 'The user, for `plain` and SCRAM.' },
  KAFKA_SASL_PASSWORD: { about: 'The password, for `plain` and SCRAM.' },
  KAFKA_OAUTH_TOKEN_URL: { about: 'The token endpoint; required for `oauthbearer`.' },
  KAFKA_OAUTH_CLIENT_ID: { about: 'Required for `oauthbearer`.' },
  KAFKA_OAUTH_CLIENT_SECRET: { about: 'Required for `oauthbearer`.' },
  KAFKA_OAUTH_CLIENT_AUTHENTICATION: {
    default: 'basic',
    about:
      "`basic` sends the id and secret in HTTP Basic authentication, `body` in the request's body.",
  },
  KAFKA_OAUTH_SCOPE: { about: 'Scopes, separated by spaces.' },
  KAFKA_OAUTH_AUDIENCE: { about: 'The `audience` of the token request.' },
  KAFKA_OAUTH_EXTENSIONS: { about: 'SASL extensions for the broker, as `name=value,name=value`.' },
  KAFKA_OAUTH_ALLOW_PLAINTEXT: {
    default: false,
    about: '`true` allows http, and brokers without TLS on other machines, as in a service mesh.',
  },
  KAFKA_AWS_REGION: { defaultText: "the first broker's", about: 'The region, for `aws-msk-iam`.' },
  MILLRACE_KAFKA_PORT: {
    default: 9092,
    about: 'Port of the embedded broker on 127.0.0.1; `0` means any free one.',
  },
  MILLRACE_KAFKA_LOGIN: {
    default: true,
    about:
      "`false` opens that port without [a login](deployment.md#the-embedded-brokers-login), which gives each user of this machine the admin key's power.",
  },
  MILLRACE_KAFKA_LISTEN: {
    about:
      '`host:port` of a second listener of the embedded broker, for [clients in other containers](deployment.md#kafka-clients-in-other-containers).',
  },
  MILLRACE_KAFKA_ADVERTISE: {
    defaultText: '`MILLRACE_KAFKA_LISTEN`',
    about: '`host:port` at which these clients reach it.',
  },
  MILLRACE_KAFKA_USERS_FILE: {
    about:
      'A file with names and passwords for both listeners. The second one requires it. Each user has as much power as the admin key.',
  },
  MILLRACE_KAFKA_PREFIX: {
    default: 'millrace.',
    about:
      'Prefix of internal topics and consumer groups. Two installations on one cluster need different ones.',
  },
  MILLRACE_KAFKA_COMMANDS: {
    default: true,
    about:
      '`false`: no commands over Kafka, and no domain events that only your programs read. That [saves 26 topics](kafka-cluster.md#millraces-own-topics).',
  },
  MILLRACE_ABANDON_KAFKA: {
    about: 'The code that gives up [a lost Kafka](recovery.md#a-lost-kafka).',
  },
  MILLRACE_KAFKA_RESTORED: {
    about: 'A new name declares that [Kafka was restored](recovery.md#restoring-kafka).',
  },
} as const satisfies Section;

const registry = {
  SCHEMA_REGISTRY_URL: {
    about:
      "One [schema registry](../kafka/schema-registry.md) with Confluent's API. It may have a path, and `user:password@`.",
  },
  SCHEMA_REGISTRY_USERNAME: {
    about: 'The user or API key for Basic authentication, without percent-encoding.',
  },
  SCHEMA_REGISTRY_PASSWORD: { about: 'Its password or secret, without percent-encoding.' },
  SCHEMA_REGISTRY_TOKEN: {
    about: 'A bearer token instead of a user and password. Millrace does not renew it.',
  },
  SCHEMA_REGISTRY_CA_FILE: {
    defaultText: 'the authorities that Node trusts',
    about: 'A PEM file with the authorities to trust for the registry.',
  },
} as const satisfies Section;

const tracing = {
  OTEL_EXPORTER_OTLP_ENDPOINT: {
    about:
      "The collector's URL, which turns [tracing](../operations/tracing.md) on. Millrace appends `/v1/traces`.",
  },
  OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: {
    about:
      'The same, but used as it is. Every `OTEL_EXPORTER_OTLP_…` variable has such a `TRACES_` form, which takes precedence.',
  },
  OTEL_EXPORTER_OTLP_PROTOCOL: {
    default: 'http/protobuf',
    about: "`http/protobuf` or `http/json`. `grpc` is refused, so use the collector's port 4318.",
  },
  OTEL_EXPORTER_OTLP_HEADERS: {
    about: '`name=value`, separated by commas, with percent-encoded values.',
  },
  OTEL_EXPORTER_OTLP_TRACES_HEADERS: { about: 'More headers, which take precedence.' },
  OTEL_EXPORTER_OTLP_COMPRESSION: { default: 'none', about: '`none` or `gzip`.' },
  OTEL_EXPORTER_OTLP_TIMEOUT: {
    default: 10_000,
    about: 'Milliseconds for one export, with its retries.',
  },
  OTEL_EXPORTER_OTLP_CERTIFICATE: {
    defaultText: 'those that Node trusts',
    about: 'A PEM file with the authority to trust.',
  },
  OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE: {
    about: 'A PEM file with the certificate for mutual TLS.',
  },
  OTEL_EXPORTER_OTLP_CLIENT_KEY: { about: 'A PEM file with its key.' },
  OTEL_TRACES_SAMPLER: {
    default: 'parentbased_always_on',
    about: '`always_on`, `always_off` or `traceidratio`, with or without `parentbased_` before it.',
  },
  OTEL_TRACES_SAMPLER_ARG: { default: '1', about: 'The ratio of `traceidratio`, from 0 to 1.' },
  OTEL_SERVICE_NAME: {
    defaultText: '`service.name` below, else `millrace`',
    about: "The service's name in traces.",
  },
  OTEL_RESOURCE_ATTRIBUTES: { about: 'Attributes of the process, as `name=value,name=value`.' },
  OTEL_BSP_MAX_QUEUE_SIZE: { default: 2_048, about: 'The most spans in memory.' },
  OTEL_BSP_MAX_EXPORT_BATCH_SIZE: { default: 512, about: 'The most spans in one export.' },
  OTEL_BSP_SCHEDULE_DELAY: {
    default: 5_000,
    about: 'Milliseconds until a batch that is not full is sent.',
  },
  OTEL_BSP_EXPORT_TIMEOUT: {
    default: 30_000,
    about: 'Milliseconds until the next export may start.',
  },
  OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT: { default: 256, about: 'Longer attributes are truncated.' },
  OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT: { about: 'The same, and takes precedence.' },
  OTEL_PROPAGATORS: {
    about:
      'If set, it must include `tracecontext`. Millrace passes on no other format, and no baggage.',
  },
  OTEL_SDK_DISABLED: { default: false, about: '`true` turns tracing off.' },
  OTEL_TRACES_EXPORTER: { about: '`otlp`, or `none` to turn tracing off.' },
} as const satisfies Section;

/** The variables under the headings of their page. */
export const variableSections = {
  HTTP: http,
  Process: runtime,
  Keys: keys,
  'Single sign-on': signIn,
  'Storage and retention': storage,
  'Webhooks and files': destinations,
  Postgres: postgres,
  Kafka: kafka,
  'Schema registry': registry,
  Tracing: tracing,
};

/** The variables by name. */
export const declared = {
  ...http,
  ...runtime,
  ...keys,
  ...signIn,
  ...storage,
  ...destinations,
  ...postgres,
  ...kafka,
  ...registry,
  ...tracing,
};
