import * as s from '#common/json/schema.js';
import { defineEvent, defineRequest, defineState } from './contract.js';

/** Kafka's rule for topic names: the catalog can adopt any topic. */
export const TOPIC_NAME = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,249}$/;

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
  maxEventBytes: s.integer({ minimum: 1, description: 'Of key, headers and data together.' }),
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
  name: 'catalog.topic.deleted.v1',
  owner: 'catalog',
  description: 'A topic was removed from the catalog.',
  schema: s.object({ uid: s.string(), name: s.string(), dataDeleted: s.boolean() }),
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
  maxEventBytes: range(
    1_024,
    67_108_864,
    "Maximum size of an event's key, headers and data together.",
    1_000_000,
  ),
  allowReorder: flag(
    'Allows more partitions, which breaks the order by key between old and new events.',
  ),
});
export type TopicInput = s.Infer<typeof topicInputSchema>;

/** Creates, adopts or changes a topic: PUT /v1/topics/{topic} as a command. */
export const putTopic = defineRequest({
  name: 'catalog.topic.put.v1',
  owner: 'catalog',
  access: 'public',
  description: 'Creates, adopts or changes a topic.',
  schema: s.closed({ name: s.string(), topic: topicInputSchema }),
  replySchema: topicStateSchema,
});
