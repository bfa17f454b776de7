/** A registered topic and its schemas, as every module knows them. */
import * as s from '#lib/json/schema.js';
import { cutFields } from '../subscriptions/transform-settings.js';

/** Kafka's rule for topic names: the catalog can adopt any topic. */
export const TOPIC_NAME = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,249}$/;

/** The longest time for which Millrace drops the repeats of an event: seven days. */
export const MAX_DEDUPLICATION_SECONDS = 604_800;

/** Millrace decodes keys and values with a schema registry (`registry`), or only the values. */
export const decodeModes = ['none', 'registry', 'registry-values'] as const;
export type DecodeMode = (typeof decodeModes)[number];

/** Whether a topic, or a request about one, asks for the schema registry. */
export const usesRegistry = ({ decode }: { readonly decode?: DecodeMode | null }): boolean =>
  (decode ?? 'none') !== 'none';

/** What Millrace makes of the CloudEvents headers of a topic's records (ADR 293). */
export const headerModes = ['check', 'trust', 'ignore'] as const;
export type HeaderMode = (typeof headerModes)[number];

/** Whether a topic's events get their attributes from the record alone, and not from its headers. */
export const ignoresHeaders = (topic: { readonly cloudEventsHeaders?: HeaderMode }): boolean =>
  topic.cloudEventsHeaders === 'ignore';

const copiedHeadersSchema = s.object({
  attribute: s.choice(
    ['partitionkey', 'source'],
    "`partitionkey`: it differs from the record's key. `source`: it names another topic.",
  ),
  partition: s.integer(),
  offset: s.integer(),
  foundAt: s.time(),
});
/** A record whose headers seem to be those of another event. */
export type CopiedHeaders = s.Infer<typeof copiedHeadersSchema>;

/** The setting that copies headers of a record into its event. */
export const copiedHeaders = s.nullable(
  copiedHeadersSchema,
  "A warning: this record seems to have another event's headers. A change of `cloudEventsHeaders` clears it. A tenant's key always reads null.",
);

const portalBoundarySchema = s.object({
  kafkaTopicId: s.string(),
  offsets: s.record(s.integer({ minimum: 0 })),
  leaderEpochs: s.record(s.integer()),
});
/** Where a topic ended when `portal` last changed. Customers' endpoints start or stop there. */
export type PortalBoundary = s.Infer<typeof portalBoundarySchema>;

const startSchema = s.object({
  ...portalBoundarySchema.properties,
  time: s.optional(s.integer('When it ended there, in Unix ms. Absent at its beginning.')),
});
/** Where a rule for a topic's records begins. In a mirror, with its other offsets, the time decides. */
export type RuleStart = s.Infer<typeof startSchema>;

/** The setting that cuts an event down before a customer sees it. */
export const customerTransform = s.nullable(
  s.closed(cutFields),
  "Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null.",
);
export type CustomerTransform = s.ObjectOf<typeof cutFields>;

const placeOf = (attribute: string) =>
  s.nullable(
    s.object(
      {
        header: s.optional(s.string('Its exact name.')),
        field: s.optional(s.string('A path into the JSON value, with dots.')),
      },
      { additionalProperties: false, minProperties: 1, maxProperties: 1 },
    ),
    `The header or the field that holds the ${attribute} of records without CloudEvents headers. It applies to records that are written after the change. Null: none, as in a new topic. A tenant's key always reads null.`,
  );

/** The settings that say where a plain record's tenant and type stand. */
export const attributePlaces = { tenantFrom: placeOf('tenant'), typeFrom: placeOf('type') };
export type AttributePlace = NonNullable<s.Infer<typeof attributePlaces.tenantFrom>>;

/** The part of a topic's state that a list may show. */
export const listedTopicSchema = s.object({
  uid: s.string(),
  name: s.string('The topic has the same name in Kafka.'),
  kafkaTopicId: s.string("Kafka's id of this incarnation."),
  partitions: s.integer({ minimum: 1 }),
  managed: s.boolean('False: the topic was adopted, and Millrace changes nothing of it in Kafka.'),
  checkSchemas: s.boolean(),
  enforceSchemas: s.boolean('Includes `checkSchemas`.'),
  requireSchemas: s.boolean('Includes `enforceSchemas`.'),
  requireTenant: s.optional(s.boolean()),
  openToTenants: s.optional(s.boolean()),
  portal: s.optional(s.boolean()),
  portalBoundary: s.optional(s.nullable(portalBoundarySchema)),
  customerTransform: s.optional(customerTransform),
  decode: s.optional(s.choice(decodeModes)),
  cloudEventsHeaders: s.optional(s.choice(headerModes)),
  copiedHeaders: s.optional(copiedHeaders),
  ...s.partial(attributePlaces),
  maxEventBytes: s.integer({ minimum: 1, description: 'Of key, headers and data together.' }),
  deduplicationSeconds: s.optional(s.integer('How long a repeated event is dropped; 0: never.')),
  retentionSeconds: s.optional(s.integer('How long Kafka keeps events; -1: forever.')),
  retentionBytes: s.optional(s.integer('How many bytes Kafka keeps per partition; -1: all.')),
  createdAt: s.time(),
});

/** A topic of the catalog. */
export const topicStateSchema = s.object({
  ...listedTopicSchema.properties,
  attributesSince: s.optional(
    s.nullable(
      s.object(s.partial({ tenant: startSchema, type: startSchema, data: startSchema })),
      'Where the topic ended when `tenantFrom` and `typeFrom` last changed. `data`: when either was first set.',
    ),
  ),
  schemasSince: s.optional(
    s.nullable(
      s.object(
        s.partial({
          check: startSchema,
          enforce: startSchema,
          require: startSchema,
          deleted: s.array(
            s.object({ uid: s.string(), type: s.string(), end: startSchema }),
            'The schemas that were deleted since. Their earlier records are not judged.',
          ),
        }),
      ),
      'Where the topic ended when each use of its schemas began. Readers judge only later records.',
    ),
  ),
  sampledAttributes: s.optional(
    s.nullable(
      s.object({ tenant: s.boolean(), type: s.boolean() }),
      'Whether any sampled plain record had these. Null: no sample had a plain record.',
    ),
  ),
});
export type TopicState = s.Infer<typeof topicStateSchema>;

/**
 * How a topic uses its schemas. `check` counts faults, `enforce` also rejects events that do not
 * match their schema, and `require` also rejects events whose type has none.
 */
export const schemaCheckings = ['off', 'check', 'enforce', 'require'] as const;
export type SchemaChecking = (typeof schemaCheckings)[number];

/** The settings of a topic that select its `SchemaChecking`. */
export type SchemaSettings = Pick<TopicState, 'checkSchemas' | 'enforceSchemas' | 'requireSchemas'>;

/** The strictest use of schemas that a topic's settings turn on. */
export function schemaCheckingOf(topic: SchemaSettings): SchemaChecking {
  if (topic.requireSchemas) return 'require';
  if (topic.enforceSchemas) return 'enforce';
  return topic.checkSchemas ? 'check' : 'off';
}

/** How a new version must relate to the one before it. */
export const compatibilityModes = [
  'NONE',
  'BACKWARD',
  'BACKWARD_LENIENT',
  'FORWARD',
  'FULL',
] as const;
export type CompatibilityMode = (typeof compatibilityModes)[number];

const schemaInForce = {
  version: s.integer({ minimum: 1 }),
  schema: s.oneOf([s.anyObject(), s.boolean()]),
  since: s.optional(
    s.nullable(startSchema, 'Where the topic ended when it was registered, if known.'),
  ),
};
/** A version of a schema, and the first records to which it applies. */
export type SchemaInForce = s.ObjectOf<typeof schemaInForce>;

/** The newest schema of one (topic, event type). Type `*` covers types without their own schema. */
export const schemaStateSchema = s.object({
  uid: s.string(),
  topicUid: s.string(),
  topic: s.string(),
  type: s.string(),
  compatibility: s.choice(compatibilityModes),
  ...schemaInForce,
  earlier: s.optional(s.array(s.object(schemaInForce), 'Recent versions, the newest first.')),
});
export type SchemaState = s.Infer<typeof schemaStateSchema>;

const range = (minimum: number, maximum: number, description: string, usual?: number) =>
  s.optional(s.integer({ minimum, maximum, description, default: usual }));
/** An optional switch of a topic. */
export const flag = (description: string) => s.optional(s.boolean(description));

/** The body of PUT /v1/topics/{topic}. A missing field keeps its value or gets the default. */
export const topicInputSchema = s.closed({
  partitions: range(1, 4_096, 'Can only grow.', 4),
  replicationFactor: range(
    1,
    32,
    "Cannot change after the topic is created. Default: the broker's.",
  ),
  retentionSeconds: range(
    -1,
    3_153_600_000,
    "How long Kafka keeps events; -1: forever. Default: the broker's.",
  ),
  retentionBytes: range(
    -1,
    Number.MAX_SAFE_INTEGER,
    'How much Kafka keeps per partition; -1: unlimited.',
  ),
  checkSchemas: flag(
    "Count the schema faults of stored events, also of Kafka producers' records. Off in a new topic.",
  ),
  enforceSchemas: flag(
    "Reject events that do not match their schema. A Kafka producer's record becomes a dead letter instead. Includes `checkSchemas`.",
  ),
  requireSchemas: flag('Reject events whose type has no schema. Includes `enforceSchemas`.'),
  requireTenant: flag(
    'Reject events without a tenant, and subscriptions and batch jobs that have neither `tenant` nor `allTenants`. Off in a new topic.',
  ),
  openToTenants: flag(
    "Let tenants' keys without `topics` use this topic, within their scopes. Off in a new topic.",
  ),
  portal: flag(
    "Send this topic's events to the endpoints that their tenant has added in the portal, and list its event types there. Off in a new topic.",
  ),
  customerTransform: s.optional(customerTransform),
  decode: s.optional(
    s.choice(
      decodeModes,
      '`registry`: decode Avro, Protobuf and JSON Schema to JSON, with the registry of `SCHEMA_REGISTRY_URL`. `registry-values`: the same, but binary keys stay as they are. `none` in a new topic.',
    ),
  ),
  cloudEventsHeaders: s.optional(
    s.choice(
      headerModes,
      "`check`: use the records' `ce_` headers, warn if they look copied from other events, and withhold a record from tenants if its key is not its `ce_partitionkey`. `trust`: use them as they are. `ignore`: for a stream processor's results; id and key come from the record, events have no tenant, and Millrace refuses to publish here. `check` in a new topic.",
    ),
  ),
  ...s.partial(attributePlaces),
  maxEventBytes: range(
    1_024,
    67_108_864,
    "Maximum size of an event's key, headers and data together.",
    1_000_000,
  ),
  deduplicationSeconds: range(
    0,
    MAX_DEDUPLICATION_SECONDS,
    'For this long, an event with the same tenant, source and id is stored once; 0: off. Publishing then needs Postgres.',
    0,
  ),
  force: flag(
    'Allows a change that breaks a queue or a schedule which publishes to the topic, or hides all data from customers.',
  ),
  allowReorder: flag(
    'Allows more partitions, which breaks the order by key between old and new events, so a debounced key can end with its older event.',
  ),
});
export type TopicInput = s.Infer<typeof topicInputSchema>;
