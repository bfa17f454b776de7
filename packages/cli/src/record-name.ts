/** Finds a record by its key or its position, because a plain Kafka record has no id of its own. */
import type { components } from '@millrace/client';

import { Failure, unless } from './failure.js';
import { entriesOf, pagesOf, type Session } from './session.js';
import { printable } from './text.js';

/** Where a record is in its topic. */
export interface Place {
  readonly partition: number;
  readonly offset: number;
}

type Keyed = Place & { readonly key: string | null };
type DeadLetter = components['schemas']['DeadLetterSummaryView'];

/** For help texts. */
export const NAME_FORMS = "a message id, the publisher's own id, a key, or partition:offset";
const SHOWN = 10;
/** Millrace's limit for the parameter `name`. */
const LONGEST_NAME = 1_024;

/** Whether a name has the form of a message id. */
export const isMessageId = (name: string): boolean => /^msg_[a-z2-7]{26}$/.test(name);

/** The position that a name such as `0:41` stands for. */
export function placeOf(name: string): Place | undefined {
  const [, partition, offset] = /^(\d{1,9}):(\d{1,15})$/.exec(name) ?? [];
  return offset ? { partition: Number(partition), offset: Number(offset) } : undefined;
}

const isAt = ({ partition, offset }: Place, name: string) => `${partition}:${offset}` === name;

/** The failure of a command whose name matches nothing. */
export const noMatch = (what: string, name: string): Failure =>
  new Failure('failed', printable(`No ${what} has the id, key or position "${name}".`));

/** The failure of a change whose name matches more than it may. */
export function ambiguous(name: string, found: readonly (Place & { id: string })[]): Failure {
  const lines = found.slice(0, SHOWN).map((each) => `${each.id} ${each.partition}:${each.offset}`);
  const head = printable(`"${name}" has ${found.length} matches. Name one by its message id:`);
  return new Failure('failed', [head, ...lines].join('\n'));
}

/** The dead letters of a subscription, oldest first: all, or at least those that a name can mean. */
export function deadLettersOf(session: Session, id: string, name = ''): Promise<DeadLetter[]> {
  const only = name !== '' && name.length <= LONGEST_NAME && { name };
  const path = '/v1/subscriptions/{id}/dead-letters';
  return entriesOf(
    session.withProgress((page) =>
      session.request('GET', path, { params: { id }, query: { ...page, ...only } }),
    ),
  );
}

/**
 * Those with this key, or the one at this position.
 * @throws Failure if the name is a position, and also fits another record
 */
export function withKeyOrPlace<Found extends Keyed & { id: string }>(
  all: readonly Found[],
  name: string,
): Found[] {
  const found = all.filter((each) => each.key === name || isAt(each, name));
  if (found.length > 1 && found.some((each) => isAt(each, name))) throw ambiguous(name, found);
  return found;
}

/**
 * Yields the record at this position, and then those with this key or id, newest first.
 * @param topic needed for a position; by default, a key is searched in all topics
 */
export async function* recordsNamed(
  session: Session,
  name: string,
  { topic, tenant }: { readonly topic?: string; readonly tenant?: string },
): AsyncGenerator<Place & { readonly messageId: string; readonly topic: string }> {
  const place = placeOf(name);
  if (place && topic !== undefined) {
    const path = '/v1/topics/{topic}/events/{partition}/{offset}';
    const reading = session.request('GET', path, { params: { topic, ...place } });
    const found = await unless('EVENTS.NOT_FOUND', reading);
    if (found) yield { ...place, topic, messageId: found.messageId };
  }
  const search = { exact: name, topic, tenant: tenant || undefined };
  for await (const page of pagesOf(async (query) => {
    const found = await session.request('GET', '/v1/events', { query: { ...query, ...search } });
    for (const skipped of found.searched.skippedTopics)
      session.note(`Millrace could not read all of ${skipped}, so events may be missing.`);
    return found;
  }))
    yield* page.filter(({ key, eventId }) => key === name || eventId === name);
}
