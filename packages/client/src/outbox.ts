/** `@millrace/client/outbox`: events that are committed together with the application's rows. */
import {
  connect,
  probe,
  type Database,
  type Queryable,
  type TableOptions,
  type Transaction,
} from './database.js';
import { requireThat } from './errors.js';
import { withChain } from './events/cause.js';
import type { AnyEvents, NewEventOf } from './events/event-map.js';
import { encodeEvent, refuseList, type NewEvent } from './events/events.js';
import { IN_EVENT } from './events/job-options.js';
import type { Timing } from './events/timing.js';
import { withCallersTrace } from './events/trace.js';
import type { Millrace } from './millrace.js';
import { known, noMore } from './options.js';
import { checkEvent } from './outbox/check-event.js';
import { checkOldTables } from './outbox/old-tables.js';
import { claimTables } from './outbox/owner.js';
import { rejectedEvents, type RejectedEvent, type RejectedEvents } from './outbox/rejected.js';
import { relay, withTimeLimit, type RelayOptions } from './outbox/relay.js';
import { cancellation, scheduling, type CancelOptions } from './outbox/reminders.js';
import { statementsFor } from './outbox/sql.js';
import { eventOfJob, type JobOptions, type JobType } from './queue/job.js';
import type { Queue } from './queue/queue.js';

export type {
  CancelOptions,
  Database,
  Queryable,
  RejectedEvent,
  RejectedEvents,
  RelayOptions,
  TableOptions,
  Timing,
  Transaction,
};

/** An outbox in the application's Postgres. */
export interface Outbox<Events = AnyEvents> {
  /**
   * Creates the schema and the tables if they are missing. Several processes may call it at once.
   * @throws MillraceError CLIENT.ARGUMENT_INVALID if another service has the tables, a new
   * schema would leave events behind, or a wrapper of the database answers wrongly
   */
  setup(): Promise<void>;
  /**
   * Writes an event in the caller's transaction and returns its id. Change the entity's row first.
   * It refuses an event that Millrace can never take, and then writes nothing.
   * @throws MillraceError CLIENT.EVENT_INVALID, CLIENT.ARGUMENT_INVALID, or the driver's error
   */
  add(transaction: Transaction, topic: string, event: NewEventOf<Events>): Promise<string>;
  /**
   * Like a queue's `add`, in the caller's transaction. It returns the event's own id, which the
   * queue's methods take once the relay has published it. A delay counts from then.
   * @throws the errors of `add`
   */
  addJob<Jobs, Type extends JobType<Jobs>>(
    transaction: Transaction,
    queue: Queue<Jobs>,
    type: Type,
    data: Jobs[Type],
    options?: JobOptions,
  ): Promise<string>;
  /**
   * Like `add`, but Millrace publishes the event later. A delay counts from this call.
   * @throws the errors of `add`
   */
  schedule(
    transaction: Transaction,
    topic: string,
    event: NewEventOf<Events>,
    timing: Timing,
  ): Promise<string>;
  /**
   * Cancels a scheduled event after the commit. It has no effect on a published or unknown one.
   * @throws the errors of `add`
   */
  cancel(
    transaction: Transaction,
    topic: string,
    id: string,
    options?: CancelOptions,
  ): Promise<void>;
  /** The events that the relay could not publish, for example because a schema rejects them. */
  readonly rejected: RejectedEvents;
  /** Publishes committed events, in order per topic and key, until the signal aborts. */
  relay(options?: RelayOptions): Promise<void>;
}

/**
 * Completes an event that Millrace sees only later, checks it by Millrace's rules, and writes it in
 * the JSON format of CloudEvents.
 * @throws MillraceError CLIENT.EVENT_INVALID, CLIENT.ARGUMENT_INVALID
 */
export function encodeCheckedEvent(topic: string, event: NewEvent): { id: string; json: string } {
  refuseList(event);
  const id = event.id ?? crypto.randomUUID();
  const traced = withCallersTrace({ ...event, time: event.time ?? new Date() });
  const json = encodeEvent(topic, withChain(traced), id);
  checkEvent(topic, json);
  return { id, json };
}

/**
 * Returns the outbox of a database.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function outbox<Client extends Pick<Millrace, 'publish'>>(
  database: Database,
  millrace: Client,
  tables: TableOptions = {},
): Outbox<Client extends Millrace<infer Events> ? Events : AnyEvents> {
  const { schema, query, inside } = connect(database, known(tables, 'schema'));
  const sql = statementsFor(schema);
  const limitedQuery = withTimeLimit(query);
  const checkOld = () => checkOldTables(limitedQuery, schema);
  const claim = async (): Promise<void> => {
    const { connection } = millrace as { connection?: Millrace['connection'] };
    await claimTables(limitedQuery, sql, connection);
  };
  const addReminder = (transaction: Transaction, row: unknown[]): Promise<unknown> => {
    requireThat('connection' in millrace, 'For reminders, pass the client itself to outbox().');
    return inside(transaction).query(sql.reminders.add, row);
  };
  const add: Outbox['add'] = async (transaction, topic, event, ...surplus) => {
    noMore(surplus, IN_EVENT);
    const { id, json } = encodeCheckedEvent(topic, event);
    const key = event.key ?? event.uniqueKey ?? event.keyBase64 ?? null;
    await inside(transaction).query(sql.add, [topic, key, json]);
    return id;
  };
  return {
    async setup(...surplus) {
      noMore(surplus);
      await probe(query);
      await checkOld();
      await query(sql.setup);
      await claim();
    },
    add,
    addJob: async (transaction, queue, type, data, options) =>
      add(transaction, queue.topic, eventOfJob(queue.settings, type, data, options)),
    async schedule(transaction, topic, event, timing, ...surplus) {
      noMore(surplus);
      const { id, json } = encodeCheckedEvent(topic, event);
      await addReminder(transaction, scheduling(topic, event, json, timing));
      return id;
    },
    async cancel(transaction, topic, id, options = {}, ...surplus) {
      noMore(surplus);
      await addReminder(transaction, cancellation(topic, id, options));
    },
    rejected: rejectedEvents(limitedQuery, sql),
    relay: (options = {}) =>
      relay(limitedQuery, sql, millrace as Client & Millrace, options, { checkOld, claim }),
  };
}
