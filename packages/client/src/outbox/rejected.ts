import type { Query } from '../database.js';
import { requireThat } from '../errors.js';
import type { CloudEvent } from '../events/events.js';
import { parse, stringify } from '../json.js';
import { known } from '../options.js';
import { checkEvent } from './check-event.js';
import { REFUSED, type Statements } from './sql.js';

/** An event that is refused, and not just delayed by an outage or a limit. It holds back the later events of its key. */
export interface RejectedEvent {
  /** Names its row. */
  readonly position: string;
  readonly topic: string;
  readonly event: CloudEvent;
  /** Why its last attempt failed. */
  readonly error: string;
}

/** Finds and repairs the events of an outbox that are refused. */
export interface RejectedEvents {
  /** Returns the oldest 100. */
  list(): Promise<RejectedEvent[]>;
  /**
   * Lets the relay send one again now, with other `data` if you pass it. It keeps its id and its turn.
   * @throws MillraceError CLIENT.ARGUMENT_INVALID if no such event waits, CLIENT.EVENT_INVALID
   */
  retry(position: string, changes?: { readonly data?: unknown }): Promise<void>;
  /**
   * Deletes one for good, so that its key goes on.
   * @throws MillraceError CLIENT.ARGUMENT_INVALID if no such event waits
   */
  discard(position: string): Promise<void>;
}

type Stored = Record<keyof RejectedEvent, string>;

/** @internal */
export function rejectedEvents(query: Query, sql: Statements): RejectedEvents {
  /** Each statement checks the refusal itself, because the relay may try the row meanwhile. */
  const onRow = async (text: string, position: string, ...values: string[]): Promise<Stored> => {
    const [row] = /^\d+$/.test(position) ? await query<Stored>(text, [position, ...values]) : [];
    requireThat(row, `The outbox has no rejected event at position ${position}.`);
    return row;
  };
  return {
    list: async () =>
      (await query<Stored>(sql.rejected, [null])).map((row) => ({
        ...row,
        event: parse<CloudEvent>(row.event),
        error: row.error.slice(REFUSED.length),
      })),
    async retry(position, changes = {}) {
      const { data } = known(changes, 'data');
      let { topic, event } = await onRow(sql.rejected, position);
      if (data !== undefined) {
        const { data_base64: _, ...attributes } = parse<Record<string, unknown>>(event);
        event = stringify({ ...attributes, data });
        checkEvent(topic, event);
      }
      await onRow(sql.retry, position, event);
    },
    async discard(position) {
      await onRow(sql.discard, position);
    },
  };
}
