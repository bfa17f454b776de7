import type { CloudEvent, components, ResponseOf } from '@millrace/client';

import { pagesOf, type Session } from '../../../cli/src/session.js';
import type { Subscription } from './content.js';
import { ratesOf } from './rates.js';
import { NO_RECEIVER } from './webhooks.js';

type Delivery = components['schemas']['DeliveryView' | 'JobView'];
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
  readonly event?: Position & { readonly topic: string; readonly messageId: string };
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
  const { id, queue } = of;
  const params = { id };
  // This request also makes a queue without a worker read its topic.
  const stats = await request('GET', '/v1/subscriptions/{id}/stats', { params });
  const { events, isExact } = stats.undelivered;
  const found = events === 0 && isExact ? [] : await explainAll(session, of, stats as Stats);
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
  return found;
}

/** Says why each job or delivery waits. One that goes on by itself stands for all later ones. */
async function explainAll(session: Session, of: Subscription, stats: Stats): Promise<Unfinished[]> {
  const question =
    (of.queue ? 'Does a worker run, and return?' : 'Does its URL respond?') +
    (ratesOf(of) ? ' If it waits for maxPerSecond, call makeDue().' : '');
  const { perTenant, perKey } = (of.queue ?? of.webhook)!;
  const groupOf = ({ topic, partition, tenant, key }: Delivery) =>
    JSON.stringify([topic, partition, tenant, perTenant && tenant ? null : key]);
  const isBlocked =
    'backlog' in stats &&
    stats.waiting > 0 &&
    stats.waiting === stats.waitingInOrder &&
    stats.running + stats.unread === 0;
  const timedGroups = new Set<string>();
  /** Under limits, the backlog of a tenant or a key stays in the topic while its first events wait. */
  const isHeld = (each: Delivery) =>
    (perTenant ?? perKey) &&
    (of.queue ? isBlocked : each.reason === 'backlog' && timedGroups.has(groupOf(each)));
  const found: Unfinished[] = [];
  let [listed, held] = [0, 0];
  for await (const page of unfinishedPages(session, of)) {
    listed += page.length;
    for (const each of page) {
      const why = explain(each, question);
      if (why.needs) timedGroups.add(groupOf(each));
      if (!why.needs && each.state === 'waiting' && (each.reason === 'breaker' || isHeld(each)))
        held += 1;
      else found.push(why);
    }
    if (found.some(({ needs }) => !needs)) return found;
  }
  if (held > 0)
    found.push({
      text: `${held} events wait for earlier ones, or for an open breaker.`,
      needs: 'time',
    });
  // The lists miss one that changes its state between them.
  const { events, isExact } = stats.undelivered;
  if (listed < (isExact ? events : 1)) found.push({ text: `events are unfinished. ${question}` });
  return found;
}

async function* unfinishedPages(
  { request }: Session,
  { id, queue }: Subscription,
): AsyncIterable<readonly Delivery[]> {
  for (const state of ['retrying', 'delayed', 'running', 'waiting'] as const)
    yield* pagesOf<Delivery>(({ cursor }) => {
      const call = { params: { id }, query: { state, cursor, limit: 100 } };
      return queue
        ? request('GET', '/v1/queues/{id}/jobs', call)
        : request('GET', '/v1/subscriptions/{id}/deliveries', call);
    });
}

function explain(delivery: Delivery, question: string): Unfinished {
  const {
    id: messageId,
    type,
    eventId,
    topic,
    partition,
    offset,
    error,
    reason,
    nextAttemptAt,
  } = delivery;
  const seconds = Math.ceil((Date.parse(nextAttemptAt ?? '') - Date.now()) / 1000);
  const failure = error
    ? `Last error: ${error.message} ${'answer' in error ? error.answer : ''}`
    : '';
  const text = (state: string) => `${type} "${eventId}" ${state} ${failure}`;
  if (reason === 'ordering')
    return { text: text('waits for an earlier event of its key.'), needs: 'time', messageId };
  if (seconds > 0)
    return { text: text(`is due in ${seconds} s, or after makeDue().`), needs: 'time', messageId };
  return {
    text: text(`is unfinished. ${question}`),
    event: { topic, partition, offset, messageId },
  };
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

/** An event's deliveries say which filter applies to an event. From the present one on, the server can search. */
async function firstMatch(
  session: Session,
  stream: Subscription,
  from: Position,
  filter?: object,
): Promise<CloudEvent | undefined> {
  for await (const { offset, event } of eventsFrom(session, stream, from, filter)) {
    const match = (await deliveryOf(session, stream, { ...from, offset }))?.match;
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

async function deliveryOf({ request }: Session, { id, topic }: Subscription, at: Position) {
  const path = '/v1/topics/{topic}/events/{partition}/{offset}/deliveries';
  return (await request('GET', path, { params: { topic, ...at }, query: { subscription: id } }))
    .data[0];
}
