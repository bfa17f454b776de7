import type { CloudEvent, components, ResponseOf } from '@millrace/client';

import { entriesOf, type Session } from '../../../cli/src/session.js';
import { ratesOf } from './rates.js';
import { NO_RECEIVER } from './webhooks.js';

type Subscription = components['schemas']['SubscriptionView'];
type WaitingEvent = components['schemas']['WaitingEventView'];
type Position = { partition: number; offset: number };
type Stats = Required<ResponseOf<'GET', '/v1/subscriptions/{id}/stats'>>;

/** Work that is not finished. */
export interface Unfinished {
  /** Names the unfinished work, and says why it waits. */
  readonly text: string;
  /** Set if it would not continue soon by itself. */
  readonly needs?: 'time' | 'flush';
  readonly subscription?: string;
  readonly messageId?: string;
  /** An event whose end is the next step of this work. */
  readonly event?: Position & { readonly topic: string };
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

async function deliveries(session: Session, of: Subscription) {
  const { request } = session;
  const { id, kind, queue } = of;
  const params = { id };
  const found: Unfinished[] = [];
  const question =
    (kind === 'queue' ? 'Does a worker run, and return?' : 'Does its URL respond?') +
    (ratesOf(of) ? ' If it waits for maxPerSecond, call makeDue().' : '');
  // The counts come first, so that the list has every failure that they include.
  const counts =
    (queue?.perTenant ?? queue?.perKey) &&
    (await request('GET', '/v1/queues/{id}/stats', { params }));
  const isBlocked =
    counts && counts.blocked > 0 && counts.ready + counts.leased + counts.unread === 0;
  let partitions: components['schemas']['WaitingEventPageView']['partitions'];
  const events = await entriesOf(async (query) => {
    const page = await request('GET', '/v1/subscriptions/{id}/waiting', { params, query });
    partitions ??= page.partitions;
    return page;
  });
  for (const { topic = of.topic, partition, floorOffset, behind } of partitions!) {
    const listed = events.filter((each) => each.topic === topic && each.partition === partition);
    const isHeld =
      behind?.reason === 'full' &&
      (await holdsBacklog(session, { ...of, topic }, listed, floorOffset));
    const text = `partition ${partition} is unfinished from offset ${floorOffset}.`;
    const event = { topic, partition, offset: floorOffset };
    if (isHeld || (isBlocked && behind && events.length > 0))
      found.push({ text: `${text} It waits for earlier messages.`, needs: 'time' });
    else if (behind?.reason !== 'breaker') found.push({ text: `${text} ${question}`, event });
    else found.push({ text: `${text} Its breaker is open.`, needs: 'time' });
  }
  // A queue without a worker reads its topic only for a request, such as this count.
  if (queue && found.length > 0) await request('GET', '/v1/queues/{id}/stats', { params });
  if (queue?.outcomeTopic) {
    const { unsentOutcomes: count } = await request('GET', '/v1/queues/{id}/stats', { params });
    if (count) found.push({ text: `${count} outcomes have not reached "${queue.outcomeTopic}".` });
  }
  if (queue?.deadLetterTopic) {
    const { data } = await request('GET', '/v1/subscriptions/{id}/dead-letters', { params });
    for (const { type, eventId, moveError } of data)
      found.push({
        text: `${type} "${eventId}" has not reached the dead-letter topic. ${moveError?.message ?? ''}`,
      });
  }
  return [...events.map((event) => explain(event, question)), ...found];
}

/**
 * Whether the backlog of a webhook with limits belongs only to tenants or keys that wait for a time.
 * @param listed the waiting events of one partition, by offset
 */
async function holdsBacklog(
  session: Session,
  of: Subscription,
  listed: WaitingEvent[],
  floor: number,
) {
  const { perTenant, perKey, debounce } = of.webhook ?? {};
  if (!(perTenant ?? perKey) || debounce || !listed[0]) return false;
  if (listed.some((event) => !explain(event, '').needs)) return false;
  const { partition, offset: first } = listed[0];
  const offsets = new Set(listed.map(({ offset }) => offset));
  const newest = new Map<string, { offset: number; waits?: boolean }>();
  const from = { partition, offset: Math.min(first, floor) };
  for await (const { offset, event } of eventsFrom(session, of, from, of.filter ?? undefined)) {
    const group = (perTenant && event.tenant) || `${event.tenant}\0${event.partitionkey}`;
    newest.set(group, { offset, waits: offsets.has(offset) || newest.get(group)?.waits });
  }
  for (const { offset, waits } of newest.values()) {
    if (offset < floor || offsets.has(offset)) continue;
    const { finished, reason } = (await fateOf(session, of, { partition, offset })) ?? {};
    if (!finished && !(waits && reason)) return false;
  }
  return true;
}

function explain(event: WaitingEvent, question: string): Unfinished {
  const { type, eventId, messageId, error, waitsFor, nextAttemptAt } = event;
  const seconds = Math.ceil((Date.parse(nextAttemptAt ?? '') - Date.now()) / 1000);
  const failure = error ? `Last error: ${error.message} ${error.answer ?? ''}` : '';
  const text = (state: string) => `${type} "${eventId}" ${state} ${failure}`;
  if (!waitsFor && !(seconds > 0)) return { text: text(`is unfinished. ${question}`), event };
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
  from: Position,
  filter?: object,
): Promise<CloudEvent | undefined> {
  for await (const { offset, event } of eventsFrom(session, stream, from, filter)) {
    const match = (await fateOf(session, stream, { ...from, offset }))?.match;
    if (match?.result === 'matched') return event;
    if (match?.filter?.isCurrent && stream.filter && !filter)
      return firstMatch(session, stream, { ...from, offset }, stream.filter);
  }
  return undefined;
}

function eventsFrom(session: Session, { topic, raw }: Subscription, at: Position, filter?: object) {
  const range = { partition: at.partition, from: `offset:${at.partition}:${at.offset}` };
  return session.client.tail(topic, {
    ...range,
    to: 'latest',
    filter,
    raw,
    signal: session.signal,
  });
}

async function fateOf({ request }: Session, { id, topic }: Subscription, at: Position) {
  const path = '/v1/topics/{topic}/events/{partition}/{offset}/deliveries';
  return (await request('GET', path, { params: { topic, ...at }, query: { subscription: id } }))
    .data[0];
}
