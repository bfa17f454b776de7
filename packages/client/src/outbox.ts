/** `@millrace/client/outbox`: events that are committed together with the application's rows. */
import { withChain } from './cause.js';
import { requireThat } from './errors.js';
import type { AnyEvents, NewEventOf } from './event-map.js';
import { encodeEvent, refuseList, type NewEvent } from './events.js';
import type { Millrace } from './millrace.js';
import { checkEvent } from './outbox/check-event.js';
import { relay, type RelayOptions } from './outbox/relay.js';
import { statementsFor, type Queryable } from './outbox/sql.js';
import { withCallersTrace } from './trace.js';

export type { Queryable, RelayOptions };

/** Where an outbox keeps its tables. */
export interface TableOptions {
  /** Required if TypeORM's data source has one. Default: the first one of the search path. */
  readonly schema?: string;
}

/** An outbox in the application's Postgres. */
export interface Outbox<Events = AnyEvents> {
  /** Creates the tables if they are missing. Several processes may call it at once. */
  setup(): Promise<void>;
  /**
   * Writes an event in the caller's transaction and returns its id. Change the entity's row first.
   * It refuses an event that Millrace can never take, and then writes nothing.
   * @throws MillraceError CLIENT.EVENT_INVALID, CLIENT.ARGUMENT_INVALID, or the driver's error
   */
  add(transaction: Queryable, topic: string, event: NewEventOf<Events>): Promise<string>;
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
  checkEvent(topic, json, event.extensions);
  return { id, json };
}

/** Returns the outbox of a `Pool` of pg or a `DataSource` of TypeORM. */
export function outbox<Client extends Pick<Millrace, 'publish'>>(
  database: Queryable,
  millrace: Client,
  { schema }: TableOptions = {},
): Outbox<Client extends Millrace<infer Events> ? Events : AnyEvents> {
  // Earlier versions ignored TypeORM's schema. To follow it unasked would leave their rows behind.
  requireThat(
    schema ? !/["'$\\]/.test(schema) : !(database as { options?: TableOptions }).options?.schema,
    'Pass { schema } if the data source has one. Its name must have no quote, $ or backslash.',
  );
  const sql = statementsFor(schema);
  return {
    setup: async () => void (await database.query(sql.setup)),
    async add(transaction, topic, event) {
      requireThat(
        transaction !== database && transaction !== (database as { manager?: unknown }).manager,
        'Pass the pool to outbox(), and the client or manager of your transaction to add().',
      );
      const { id, json } = encodeCheckedEvent(topic, event);
      await transaction.query(sql.add, [topic, event.key ?? event.keyBase64 ?? null, json]);
      return id;
    },
    relay: (options = {}) => relay(database, sql, millrace, options),
  };
}
