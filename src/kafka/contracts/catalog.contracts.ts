import * as s from '#common/json/schema.js';
import { defineChange, defineEvent, defineQuery, defineRequest, defineState } from './contract.js';
import { dryRun, emptyReply, ifMatch, pageFields, urlText } from './request-schemas.js';
import * as sample from './samples.js';
import { cutFields } from './transform-settings.js';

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

const copiedHeaders = s.nullable(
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

const customerTransform = s.nullable(
  s.closed(cutFields),
  "Hides fields of the data from every key, token, subscription and batch job that has a tenant. Null: none, as in a new topic. A tenant's key always reads null.",
);
export type CustomerTransform = s.ObjectOf<typeof cutFields>;

/** A topic of the catalog. */
export const topicStateSchema = s.object({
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
  maxEventBytes: s.integer({ minimum: 1, description: 'Of key, headers and data together.' }),
  deduplicationSeconds: s.optional(s.integer('How long a repeated event is dropped; 0: never.')),
  retentionSeconds: s.optional(s.integer('How long Kafka keeps events; -1: forever.')),
  retentionBytes: s.optional(s.integer('How many bytes Kafka keeps per partition; -1: all.')),
  createdAt: s.time(),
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

/** The newest schema of one (topic, event type). Type `*` covers types without their own schema. */
const schemaStateSchema = s.object({
  uid: s.string(),
  topicUid: s.string(),
  topic: s.string(),
  type: s.string(),
  version: s.integer({ minimum: 1 }),
  compatibility: s.choice(compatibilityModes),
  schema: s.oneOf([s.anyObject(), s.boolean()]),
});
export type SchemaState = s.Infer<typeof schemaStateSchema>;

/** Registered topics. */
export const topicsState = defineState({
  name: 'catalog.topics.v1',
  owner: 'catalog',
  description: 'Registered topics by uid.',
  schema: topicStateSchema,
});

/** The newest schema per (topic, type). */
export const schemasState = defineState({
  name: 'catalog.schemas.v1',
  owner: 'catalog',
  description: 'The newest JSON Schema of each (topic, event type), by uid.',
  schema: schemaStateSchema,
});

/** A topic was removed from the catalog. If it was managed, its data was deleted too. */
export const topicDeleted = defineEvent({
  deletes: topicsState,
  name: 'catalog.topic.deleted.v1',
  owner: 'catalog',
  description: 'A topic was removed from the catalog.',
  schema: s.object({ uid: s.string(), name: s.string(), dataDeleted: s.boolean() }),
  example: { uid: sample.uid, name: 'orders', dataDeleted: true },
});

/** Ask this before you delete a topic's data. After a restore, `topicsState` may be wrong. */
export const checkTopic = defineRequest({
  name: 'catalog.topic.check.v1',
  owner: 'catalog',
  access: 'internal',
  description: "Says whether the catalog's database has a topic.",
  schema: s.closed({ uid: s.string(), name: s.string() }),
  replySchema: s.object({ exists: s.boolean() }),
});

/** `schemasState` cannot answer this, because it lacks the types that have no schema. */
export const checkEventTypes = defineRequest({
  name: 'catalog.event-types.check.v1',
  owner: 'catalog',
  access: 'internal',
  description: 'Returns the types and patterns that match no event type of the portal.',
  schema: s.closed({ types: s.array(s.string('A final `*` stands for any text.')) }),
  replySchema: s.object({ unknown: s.array(s.string()) }),
});

const range = (minimum: number, maximum: number, description: string, usual?: number) =>
  s.optional(s.integer({ minimum, maximum, description, default: usual }));
const flag = (description: string) => s.optional(s.boolean(description));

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
  checkSchemas: flag('Count the schema faults of stored events. Off in a new topic.'),
  enforceSchemas: flag('Reject events that do not match their schema. Includes `checkSchemas`.'),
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
      "`check`: use the records' `ce_` headers, and warn if they look copied from other events. `trust`: use them, and do not warn. `ignore`: for a stream processor's results; id and key come from the record, events have no tenant, and Millrace refuses to publish here. `check` in a new topic.",
    ),
  ),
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
  allowReorder: flag(
    'Allows more partitions, which breaks the order by key between old and new events, so a debounced key can end with its older event.',
  ),
});
export type TopicInput = s.Infer<typeof topicInputSchema>;

/** A topic in a response. */
export const topicSchema = s.named('TopicView', {
  uid: s.string({ format: 'uuid' }),
  name: s.string({ example: 'orders', description: 'The same name in Kafka.' }),
  status: s.choice(['active', 'missing'], '`missing`: deleted in Kafka.'),
  managed: s.boolean('False if it was adopted: Millrace does not change it in Kafka.'),
  kafkaTopicId: s.string("Kafka's id, which changes if the topic is created again."),
  partitions: s.integer(),
  replicationFactor: s.integer(),
  retentionSeconds: s.integer('-1: forever.'),
  retentionBytes: s.integer('Per partition; -1: unlimited.'),
  checkSchemas: s.boolean(),
  enforceSchemas: s.boolean(),
  requireSchemas: s.boolean(),
  requireTenant: s.boolean(),
  openToTenants: s.boolean(),
  portal: s.boolean(),
  customerTransform,
  decode: s.choice(decodeModes),
  cloudEventsHeaders: s.choice(headerModes),
  copiedHeaders,
  maxEventBytes: s.integer(),
  deduplicationSeconds: s.integer('0: repeated events are stored again.'),
  createdAt: s.time(),
});
export type TopicView = s.Infer<typeof topicSchema>;

/** For the examples of routes and commands. */
export const topicInputExample = { partitions: 4, retentionSeconds: 604_800, checkSchemas: true };

/** For the examples of routes and commands. */
export const topicExample: TopicView = {
  uid: sample.uid,
  name: 'orders',
  status: 'active',
  managed: true,
  kafkaTopicId: '5b0e7c1a-92d4-4f63-8a17-c3e94d20b6f8',
  ...topicInputExample,
  enforceSchemas: false,
  requireSchemas: false,
  requireTenant: false,
  openToTenants: false,
  portal: false,
  customerTransform: null,
  decode: 'none',
  cloudEventsHeaders: 'check',
  copiedHeaders: null,
  replicationFactor: 1,
  retentionBytes: -1,
  maxEventBytes: 1_000_000,
  deduplicationSeconds: 0,
  createdAt: sample.at,
};

/** The parameter `data` of a deletion. */
export const deleteData = s.choice(
  ['delete'],
  "Confirms that a managed topic's events are deleted.",
);

/** The meaning of the parameter `adopt` of a PUT. */
export const ADOPT_DESCRIPTION =
  'True: fail instead of creating a topic that Kafka lacks. False: fail instead of adopting a topic that Kafka has. Omitted: create or adopt it.';

/** The parameter `q` of the list. */
export const topicSearch = {
  maxLength: 255,
  description: 'Only topics with this text in their name, in any case.',
};

const name = urlText("The topic's name.");
const changeErrors = [
  'AUTH.TOPIC_FORBIDDEN',
  'CATALOG.READ_ONLY_FOR_TENANTS',
  'CATALOG.TOPIC_NOT_MANAGED',
  'REQUEST.PRECONDITION_FAILED',
];

export const putTopic = defineChange({
  name: 'catalog.topic.put.v1',
  owner: 'catalog',
  description: 'Creates, adopts or changes a topic. Omitted fields keep their values.',
  schema: s.closed({
    name,
    topic: topicInputSchema,
    adopt: flag(ADOPT_DESCRIPTION),
    dryRun,
    ifMatch,
  }),
  replySchema: topicSchema,
  twin: ['PUT /v1/topics/{topic}'],
  scopes: ['manage'],
  errors: [
    ...changeErrors,
    'TOPICS.HEADERS_IN_USE',
    'CATALOG.PARTITIONS_CANNOT_SHRINK',
    'CATALOG.REORDER_NOT_ALLOWED',
    'CATALOG.REPLICATION_FIXED',
    'CATALOG.RETENTION_BELOW_DELAY',
    'CATALOG.SCHEMA_SETTINGS_CONFLICT',
    'CATALOG.TOPIC_BUSY',
    'CATALOG.TOPIC_MISSING_IN_KAFKA',
    'CATALOG.TOPIC_NAME_INVALID',
    'CATALOG.TOPIC_NOT_FOUND',
    'CATALOG.TOPIC_USED_WITHOUT_TENANT',
    'HEALTH.MEMORY_FULL',
    'LOG.REQUEST_INVALID',
    'LOG.TOPIC_EXISTS',
    'REGISTRY.NOT_CONFIGURED',
    'TRANSFORM.INVALID',
    'TRANSPORT.REQUEST_TIMED_OUT',
  ],
  example: { request: { name: 'orders', topic: topicInputExample }, reply: topicExample },
});

export const getTopic = defineQuery({
  name: 'catalog.topic.get.v1',
  owner: 'catalog',
  description: "Returns a topic's settings, with partitions and retention as Kafka has them now.",
  schema: s.closed({ name }),
  replySchema: topicSchema,
  twin: ['GET /v1/topics/{topic}'],
  scopes: ['manage', 'inspect'],
  errors: ['AUTH.TOPIC_FORBIDDEN', 'CATALOG.TOPIC_NOT_FOUND'],
  example: { request: { name: 'orders' }, reply: topicExample },
});

export const listTopics = defineQuery({
  name: 'catalog.topic.list.v1',
  owner: 'catalog',
  description: "Returns a page of the topics within the key's limits, sorted by name.",
  schema: s.closed({
    ...pageFields,
    q: s.optional(urlText(topicSearch.description, topicSearch.maxLength)),
  }),
  replySchema: s.page(topicSchema),
  twin: ['GET /v1/topics'],
  scopes: ['consume', 'manage', 'inspect'],
  errors: ['REQUEST.CURSOR_INVALID'],
  example: { request: { q: 'order' }, reply: sample.page(topicExample) },
});

export const deleteTopic = defineChange({
  name: 'catalog.topic.delete.v1',
  owner: 'catalog',
  description: 'Deletes a managed topic with its events. An adopted topic stays in Kafka.',
  schema: s.closed({ name, data: s.optional(deleteData), ifMatch }),
  replySchema: emptyReply,
  twin: ['DELETE /v1/topics/{topic}'],
  scopes: ['manage'],
  errors: [
    ...changeErrors,
    'CATALOG.DATA_DELETE_REQUIRED',
    'CATALOG.TOPIC_HAS_SUBSCRIPTIONS',
    'CATALOG.TOPIC_HAS_UNDELIVERED',
    'CATALOG.TOPIC_NOT_FOUND',
    'TRANSPORT.REQUEST_TIMED_OUT',
  ],
  example: { request: { name: 'orders', data: 'delete' }, reply: {} },
});
