import type { CloudEvent, components, ResponseOf } from '@millrace/client';

import { entriesOf, type Session } from '../../../cli/src/session.js';
import { NO_RECEIVER } from './webhooks.js';

type Subscription = components['schemas']['SubscriptionView'];
type WaitingEvent = components['schemas']['WaitingEventView'];
type Stats = Required<ResponseOf<'GET', '/v1/subscriptions/{id}/stats'>>;

/** Work that is not finished. */
export interface Unfinished {
  /** Names the unfinished work, and says why it waits. */
  readonly text: string;
  /** Set if it would not continue soon by itself. */
  readonly needs?: 'time' | 'flush';
  readonly subscription?: string;
  readonly messageId?: string;
}

/** Compares a subscription's stored progress with the end of its topic. No cache is involved. */
export async function unfinishedOf(session: Session, of: Subscription): Promise<Unfinished[]> {
  const { id, kind, status } = of;
  const read = { queue: deliveries, webhook: deliveries, stream: uncommitted, batch: unwritten };
  const name = `${status === 'active' ? '' : `${status} `}${kind} "${id}"`;
  const hint = of.webhook?.url === NO_RECEIVER ? `, which needs receiver('${id}')` : '';
  return (await read[kind](session, of)).map((each) => ({
    ...(status === 'active' && each),
    subscription: id,
    text: `${name}${hint}: ${each.text}`,
  }));
}

async function deliveries({ request }: Session, { id, kind, queue }: Subscription) {
  const params = { id };
  const found: Unfinished[] = [];
  const question = kind === 'queue' ? 'Does a worker run, and return?' : 'Does its URL respond?';
  // The counts come first, so that the list has every failure that they include.
  const counts =
    (queue?.perTenant ?? queue?.perKey) &&
    (await request('GET', '/v1/queues/{id}/stats', { params }));
  const isBlocked =
    counts && counts.blocked > 0 && counts.ready + counts.leased + counts.unread === 0;
  const events = await entriesOf(async (query) => {
    const page = await request('GET', '/v1/subscriptions/{id}/waiting', { params, query });
    for (const { partition, floorOffset, behind } of query.cursor ? [] : page.partitions!) {
      const text = `partition ${partition} is unfinished from offset ${floorOffset}.`;
      if (isBlocked && behind && page.data.length > 0)
        found.push({ text: `${text} It waits for earlier messages.`, needs: 'time' });
      else if (behind?.reason !== 'breaker') found.push({ text: `${text} ${question}` });
      else found.push({ text: `${text} Its breaker is open.`, needs: 'time' });
    }
    return page;
  });
  // A queue without a worker reads its topic only for a request, such as this count.
  if (queue && found.length > 0) await request('GET', '/v1/queues/{id}/stats', { params });
  if (queue?.deadLetterTopic) {
    const { data } = await request('GET', '/v1/subscriptions/{id}/dead-letters', { params });
    for (const { type, eventId, moveError } of data)
      found.push({
        text: `${type} "${eventId}" has not reached the dead-letter topic. ${moveError?.message ?? ''}`,
      });
  }
  return [...events.map((event) => explain(event, question)), ...found];
}

function explain(event: WaitingEvent, question: string): Unfinished {
  const { type, eventId, messageId, error, waitsFor, nextAttemptAt } = event;
  const seconds = Math.ceil((Date.parse(nextAttemptAt ?? '') - Date.now()) / 1000);
  const failure = error ? `Last error: ${error.message} ${error.answer ?? ''}` : '';
  const text = (state: string) => `${type} "${eventId}" ${state} ${failure}`;
  if (!waitsFor && !(seconds > 0)) return { text: text(`is unfinished. ${question}`) };
  const state = waitsFor
    ? 'waits for an earlier event of its key.'
    : `is due in ${seconds} s, or after makeDue().`;
  return { text: text(state), needs: 'time', messageId };
}

async function unwritten({ request }: Session, { id }: Subscription): Promise<Unfinished[]> {
  const stats = await request('GET', '/v1/subscriptions/{id}/stats', { params: { id } });
  const { partitions, lastFailure } = stats as Extract<Stats, { written: object }>;
  const text = `events are in no file yet. ${lastFailure?.error.message ?? ''}`;
  return partitions.some(({ lag }) => lag > 0) ? [{ text, needs: 'flush' }] : [];
}

/** The lag is not enough: it includes skipped events for 15 s, and without a reader for ever. */
async function uncommitted(session: Session, stream: Subscription): Promise<Unfinished[]> {
  const params = { id: stream.id };
  const stats = await session.request('GET', '/v1/subscriptions/{id}/stats', { params });
  const { partitions, readers } = stats as Extract<Stats, { readers: number }>;
  if (partitions.length === 0) return [{ text: 'its topic is not known yet.' }];
  const reason = readers === 0 ? 'The stream has no reader.' : 'Does its handler return?';
  for (const { partition, endOffset, lag } of partitions) {
    const event =
      lag > 0 && (await firstMatch(session, stream, { partition, offset: endOffset - lag }));
    if (event) return [{ text: `${event.type} "${event.id}" is not committed. ${reason}` }];
  }
  return [];
}

/** The fate knows which filter applies to an event. From the present one on, the server can search. */
async function firstMatch(
  session: Session,
  stream: Subscription,
  { partition, offset: first }: { partition: number; offset: number },
  filter?: object,
): Promise<CloudEvent | undefined> {
  const { request, client, signal } = session;
  const { id, topic, raw } = stream;
  const range = { partition, from: `offset:${partition}:${first}`, to: 'latest' };
  for await (const { offset, event } of client.tail(topic, { ...range, filter, raw, signal })) {
    const { data } = await request('GET', '/v1/topics/{topic}/events/{partition}/{offset}/fate', {
      params: { topic, partition, offset },
      query: { subscription: id },
    });
    if (data[0]?.match.result === 'matched') return event;
    if (data[0]?.match.filter?.isCurrent && stream.filter && !filter)
      return firstMatch(session, stream, { partition, offset }, stream.filter);
  }
  return undefined;
}
