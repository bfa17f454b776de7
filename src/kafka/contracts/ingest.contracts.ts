import * as s from '#common/json/schema.js';
import { defineRequest } from './contract.js';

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

/** Publishes events: POST /v1/topics/{topic}/events as a command. */
export const publishEvents = defineRequest({
  name: 'ingest.events.publish.v1',
  owner: 'ingest',
  access: 'public',
  partitions: 3,
  description: 'Validates events and stores them in a topic. Replies when Kafka has them.',
  schema: s.closed({ topic: s.string(), events: s.array(s.anyObject(), { minItems: 1 }) }),
  replySchema: s.object({ events: s.array(publishedEventSchema) }),
});
