import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';
import {
  attributePlaces,
  copiedHeaders,
  customerTransform,
  decodeModes,
  flag,
  headerModes,
  schemaStateSchema,
  topicInputSchema,
  topicStateSchema,
} from '#model/topics/topic-state.js';
import { defineChange, defineEvent, defineQuery, defineRequest, defineState } from './contract.js';
import { dryRun, emptyReply, ifMatch, pageFields, urlText } from './request-schemas.js';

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
  description: "Says whether the catalog's database has a topic.",
  schema: s.closed({ uid: s.string(), name: s.string() }),
  replySchema: s.object({ exists: s.boolean() }),
});

/** `schemasState` cannot answer this, because it lacks the types that have no schema. */
export const checkEventTypes = defineRequest({
  name: 'catalog.event-types.check.v1',
  owner: 'catalog',
  description: 'Returns the types and patterns that match no event type of the portal.',
  schema: s.closed({ types: s.array(s.string('A final `*` stands for any text.')) }),
  replySchema: s.object({ unknown: s.array(s.string()) }),
});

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
  ...attributePlaces,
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
  tenantFrom: null,
  typeFrom: null,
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

/** Describes `force` in the deletion of a topic. */
export const FORCE_DELETION =
  'Confirms that its schedules and scheduled events are deleted, and that the sources and queues which publish to it break.';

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
  'TOPICS.READ_ONLY_FOR_TENANTS',
  'TOPICS.NOT_MANAGED',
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
    'TOPICS.PARTITIONS_CANNOT_SHRINK',
    'TOPICS.REORDER_NOT_ALLOWED',
    'TOPICS.REPLICATION_FIXED',
    'TOPICS.RETENTION_BELOW_DELAY',
    'TOPICS.BUSY',
    'TOPICS.MISSING_IN_KAFKA',
    'TOPICS.NAME_INVALID',
    'CATALOG.TOPIC_NOT_FOUND',
    'TOPICS.USED_WITHOUT_TENANT',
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
  schema: s.closed({
    name,
    data: s.optional(deleteData),
    force: s.optional(s.boolean(FORCE_DELETION)),
    ifMatch,
  }),
  replySchema: emptyReply,
  twin: ['DELETE /v1/topics/{topic}'],
  scopes: ['manage'],
  errors: [
    ...changeErrors,
    'TOPICS.DATA_DELETE_REQUIRED',
    'TOPICS.HAS_SUBSCRIPTIONS',
    'TOPICS.HAS_UNDELIVERED',
    'CATALOG.TOPIC_NOT_FOUND',
    'TRANSPORT.REQUEST_TIMED_OUT',
  ],
  example: { request: { name: 'orders', data: 'delete' }, reply: {} },
});

/** Sent with the first notification, so that it is kept although nobody has asked for it. */
export const createNotificationsTopic = defineRequest({
  name: 'catalog.notifications-topic.create.v1',
  owner: 'catalog',
  description: 'Creates the topic of notifications, unless the catalog has it.',
  schema: s.closed({ name: s.string() }),
  replySchema: s.object({}),
  timeoutMs: 30_000,
});
