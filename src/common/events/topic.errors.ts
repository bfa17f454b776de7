import { errorClass, MillraceError, type ErrorDetails } from '#common/errors/millrace-error.js';

/** The topic is not registered, or a request needs its events and Kafka no longer has it. */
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

/** The topic has no event at this position, or none that the caller may see. */
export class EventNotFound extends errorClass('EVENTS.NOT_FOUND', 'not-found') {
  constructor(position: ErrorDetails = {}) {
    super('There is no event at this position.', position);
  }
}

/** A start, the target of a seek or the end of a range is malformed, or is not in the topic. */
export class PositionInvalid extends errorClass('EVENTS.POSITION_INVALID', 'invalid') {}
