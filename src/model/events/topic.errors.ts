import { errorClass, MillraceError, type ErrorDetails } from '#lib/errors/millrace-error.js';

/**
 * No topic of this name is registered. A request that needs its events also gets this if Kafka no
 * longer has the topic. `"adoptable": true` means that Kafka has the topic, and that you can [adopt
 * it](docs/kafka/existing-topics.md).
 * @remedy Register it with `PUT /v1/topics/{topic}`.
 */
export class TopicNotFound extends errorClass('CATALOG.TOPIC_NOT_FOUND', 'not-found') {
  /** @param adoptable whether to tell the caller that Kafka has the topic */
  constructor(topic: string, { adoptable = false } = {}) {
    super(
      adoptable
        ? `Kafka has the topic "${topic}", but the catalog does not. Adopt it with PUT /v1/topics/${topic}.`
        : `There is no topic "${topic}". Check the name, or create the topic first.`,
      adoptable ? { topic, adoptable } : { topic },
    );
  }
}

/** The topic of a TopicNotFound, also of one from another module's reply. */
export function missingTopicOf(error: unknown): string | undefined {
  if (!(error instanceof MillraceError) || error.code !== 'CATALOG.TOPIC_NOT_FOUND')
    return undefined;
  const { topic } = error.details;
  return typeof topic === 'string' ? topic : undefined;
}

/**
 * There is no event at this position: it was never written, has expired, was compacted away, or
 * belongs to another tenant. For a resend, `index` says which event of the list is missing, and
 * none of them is sent.
 * @remedy List the events with `GET /v1/topics/{topic}/events`, or [search by message
 * id](docs/operations/attempt-log.md).
 */
export class EventNotFound extends errorClass('EVENTS.NOT_FOUND', 'not-found') {
  constructor(position: ErrorDetails = {}) {
    super('There is no event at this position.', position);
  }
}

/**
 * `start`, `from` or `to` is malformed, or names a position that the topic does not have. Or `to`
 * is before `from`, or a stream's `to` is in the future. Or a limited key seeks to [before a
 * webhook got the topic](docs/webhooks/quick-start.md).
 * @remedy Correct it; `detail` says how.
 */
export class PositionInvalid extends errorClass('EVENTS.POSITION_INVALID', 'invalid') {}
