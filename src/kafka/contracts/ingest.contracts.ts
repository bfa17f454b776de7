import * as s from '#common/json/schema.js';
import { defineCommand } from './contract.js';
import { urlText } from './request-schemas.js';
import * as sample from './samples.js';

/** An event in CloudEvents' JSON format. */
export type JsonCloudEvent = Readonly<Record<string, unknown>>;

/** Where an event was stored. */
export const publishedEventSchema = s.object({
  id: s.string("The event's CloudEvents id."),
  messageId: s.string('Every delivery has this id. An event that is published again keeps it.'),
  topic: s.string(),
  partition: s.integer(),
  offset: s.integer(),
});
export type PublishedEvent = s.Infer<typeof publishedEventSchema>;

const topic = urlText("The topic's name.");

/** Publishes events: POST /v1/topics/{topic}/events as a command. */
export const publishEvents = defineCommand({
  name: 'ingest.events.publish.v1',
  owner: 'ingest',
  partitions: 3,
  description: 'Validates events and stores them in a topic. Replies when Kafka has them.',
  schema: s.closed({
    topic,
    events: s.array(s.anyObject('CloudEvents 1.0, JSON format.'), { minItems: 1 }),
  }),
  checkedSchema: s.closed({ topic, events: {} }),
  unparsed: 'events',
  replySchema: s.object({ events: s.array(publishedEventSchema) }),
  twin: ['POST /v1/topics/{topic}/events'],
  scopes: ['publish'],
  errors: [
    'AUTH.TOPIC_FORBIDDEN',
    'CATALOG.TOPIC_NOT_FOUND',
    'EVENTS.ATTRIBUTE_INVALID',
    'EVENTS.ATTRIBUTE_MISSING',
    'EVENTS.ATTRIBUTE_NAME_INVALID',
    'EVENTS.BATCH_EMPTY',
    'EVENTS.DATA_INVALID',
    'EVENTS.NOT_AN_EVENT',
    'EVENTS.SPECVERSION_UNSUPPORTED',
    'INGEST.BATCH_TOO_LARGE',
    'INGEST.DELAY_INVALID',
    'INGEST.EVENT_TOO_LARGE',
    'INGEST.KEY_MISSING',
    'INGEST.PARTLY_STORED',
    'INGEST.SCHEMA_MISMATCH',
    'INGEST.SCHEMA_MISSING',
    'INGEST.SCHEMA_UNUSABLE',
    'LOG.DISK_FULL',
    'LOG.OVERLOADED',
    'LOG.RECORD_TOO_LARGE',
    'LOG.TOPIC_GONE',
  ],
  repeat: 'It stores the events again, with the same `messageId`, by which receivers drop them.',
  example: {
    request: { topic: 'orders', events: [sample.event] },
    reply: { events: [{ id: sample.event.id, ...sample.position }] },
  },
});
