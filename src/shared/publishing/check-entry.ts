/** The sending module and `ingest` check an entry of `storeEvents` with this same code. */
import type { MillraceError } from '#common/errors/millrace-error.js';
import { EventError } from '#common/events/event.errors.js';
import { TopicNotFound } from '#common/events/topic.errors.js';
import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { StoreEntry } from '#kafka/contracts/ingest.contracts.js';
import { eventOf } from './attached-events.js';
import { acceptEvent, withoutTopicRules, type AcceptedEvent } from './domain/accept-event.js';
import type { TopicRules } from './topic-rules.js';

/** An entry that its topic accepts, or may have accepted earlier. */
export interface CheckedEntry {
  readonly accepted: AcceptedEvent;
  /** Why the topic refuses the event now. A repeat of a stored event still succeeds. */
  readonly refusal?: EventError;
}

function orRefusal<T>(accept: () => T): T | EventError {
  try {
    return accept();
  } catch (error) {
    if (error instanceof EventError) return error;
    throw error;
  }
}

/**
 * Finds the topic, and waits for the schemas that its entries need.
 * @throws TopicNotFound, TransportUnavailable
 */
export async function topicOfEntries(
  rules: TopicRules,
  name: string,
  entries: readonly StoreEntry[],
): Promise<TopicState> {
  await rules.awaitTopics(new Set(entries.flatMap(({ topicUid }) => topicUid ?? [])));
  const types = entries.map(({ event }) => ({ type: String(event.attributes['type']) }));
  return rules.topicFor(name, types);
}

/** Checks an entry. @returns an error if the topic can never have stored its event */
export function checkEntry(
  rules: TopicRules,
  topic: TopicState,
  { topicUid = topic.uid, principal, event: attached }: StoreEntry,
  payload: Buffer | undefined,
): CheckedEntry | MillraceError {
  if (topicUid !== topic.uid) return new TopicNotFound(topic.name);
  const admission = rules.admission(topic, principal.tenant);
  return orRefusal(() => {
    const event = eventOf(attached, payload);
    const accepted = orRefusal(() => acceptEvent(event, admission));
    if (!(accepted instanceof Error)) return { accepted };
    return { accepted: acceptEvent(event, withoutTopicRules(admission)), refusal: accepted };
  });
}
