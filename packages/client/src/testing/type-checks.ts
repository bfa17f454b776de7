/** Tests of the client's types. `npm run typecheck` checks this file, and nothing runs it. */
import { Millrace, type QueueMessage, type QueueMessageOf } from '../index.js';
import { outbox, type Queryable } from '../outbox.js';

interface Events {
  'order.placed': { total: number };
  'order.cancelled': { reason: string };
  'day.ended': undefined;
}

declare const typed: Millrace<Events>;
declare const plain: Millrace;
declare const pool: Queryable;
const { topics, subscriptions, scheduledEvents } = plain;

// The types tie the data of a new event to its type.
await typed.publish('orders', { type: 'order.placed', key: '1', data: { total: 1 } });
await typed.publish('orders', { type: 'order.placed', key: '1', tombstone: true });
await typed.publish('days', { type: 'day.ended' });
// @ts-expect-error The type is misspelt.
await typed.publish('orders', { type: 'order.plaecd', data: { total: 1 } });
// @ts-expect-error The data belongs to another type.
await typed.publish('orders', { type: 'order.placed', data: { reason: '' } });
// @ts-expect-error The type is missing.
await typed.publish('orders', { data: { total: 1 } });
// @ts-expect-error The data is missing.
await typed.schedule('orders', { type: 'order.placed' }, { delaySeconds: 1 });
await outbox(pool, typed).add(pool, 'days', { type: 'day.ended' });
// @ts-expect-error An outbox has the map of its client.
await outbox(pool, typed).add(pool, 'orders', { type: 'other' });
await outbox(pool, plain).add(pool, 'orders', { type: 'other' });

// The types narrow the data of a delivered event by its type.
await typed.work('all', ({ event }) => event.type === 'order.placed' && event.data.total);
// @ts-expect-error Only one type has a total.
await typed.work('all', ({ event }) => event.data?.total);
await typed.work<'order.placed'>('placed', ({ event }) => event.data.total);
// @ts-expect-error The map lacks this type.
await typed.work<'other'>('other', () => {});
await typed.work('all', (message: QueueMessageOf<Events>) => message.attempts);
await typed.work('placed', (one: QueueMessageOf<Events, 'order.placed'>) => one.event.data.total);
// @ts-expect-error The handler expects other data.
await typed.work('all', (message: QueueMessage<string>) => message);
// @ts-expect-error The map lacks this type.
await typed.subscribe('all', ({ event }) => event.type === 'other');
for await (const { event } of typed.subscribe('all'))
  if (event.type === 'order.cancelled') event.data.reason.trim();
for await (const { event } of typed.tail<'order.placed'>('orders')) event.data.total.toFixed();

// The types take any event without a map.
await new Millrace().publish('orders', {});
await plain.work<string>('all', ({ event }) => event.data.trim());
await plain.work('all', (message: QueueMessage<string>) => message);
// @ts-expect-error The data is unknown.
await plain.work('all', ({ event }) => event.data.total);
void ([typed, plain] satisfies [Millrace, Millrace<Events>]);

// The types follow the OpenAPI document in the methods for management.
for await (const { id } of subscriptions.list({ kind: 'queue' })) id.trim();
// @ts-expect-error The setting is misspelt.
await topics.put('orders', { partition: 1 });
// @ts-expect-error The definition is missing.
await subscriptions.put('mail');
// @ts-expect-error The route has no such option.
await subscriptions.delete('mail', { dryRun: true });
// @ts-expect-error The id is missing.
await scheduledEvents.cancel('orders');
