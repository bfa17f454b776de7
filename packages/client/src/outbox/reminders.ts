/**
 * Schedules and cancels events through the outbox.
 * docs/design/node-client.md#reminders-in-the-outbox explains how they stay in order.
 */
import type { Query } from '../database.js';
import { requireThat, type MillraceError } from '../errors.js';
import type { NewEvent } from '../events/events.js';
import { timingOf, type Timing } from '../events/timing.js';
import { parse, stringify } from '../json.js';
import type { Millrace } from '../millrace.js';
import { known } from '../options.js';
import { byteLength } from '../runtime.js';
import type { Attempts } from '../signals.js';
import { checkEvent, isDateTime } from './check-event.js';
import type { Row, Statements } from './sql.js';

/** Distinguishes scheduled events with the same id. */
export interface CancelOptions {
  /** The event's tenant, if it has one. Default: the API key's tenant. */
  readonly tenant?: string;
  /** Needed only if several sources use the id. */
  readonly source?: string;
}

/** A call of `schedule` or `cancel` that Millrace has not got yet. Its `key` is the event's id. */
export interface Reminder extends Row {
  readonly action: 'schedule' | 'replace' | 'cancel';
  readonly uid: string;
  readonly at: string;
  /** A later row cancels or replaces it. */
  readonly obsolete: boolean;
}

const MAX_DELAY_SECONDS = 3_653 * 86_400;
/** The time for a later row to take effect. If Millrace rejects that one, the event still fires. */
const OBSOLETE_WAITS_MS = 3_600_000;
const PATH = '/v1/topics/{topic}/scheduled-events/{id}';

/** The first values of a row. It repeats the scheduler's rules for names. */
function rowOf(topic: string, event: Record<string, string | undefined>): unknown[] {
  const { id, source, type, partitionkey, tenant } = event;
  requireThat(id && !/^\.\.?$/.test(id), 'A scheduled event needs an id other than "." and "..".');
  requireThat(
    [id, source, type, partitionkey, tenant].every((name) => byteLength(name ?? '') <= 1024),
    'The id, source, type, key and tenant of a scheduled event may have at most 1024 bytes.',
  );
  requireThat(!('replace' in event), '"replace" is an option, not an extension.');
  return [topic, id, stringify(event), tenant ?? '', source ?? null, crypto.randomUUID()];
}

/**
 * The values of the row that schedules an event, which `json` encodes.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function scheduling(topic: string, event: NewEvent, json: string, timing: Timing) {
  known(timing, 'publishAt', 'delaySeconds', 'replace');
  const { publishAt, delaySeconds, replace } = timingOf(event, timing);
  const at = publishAt && isDateTime(publishAt) ? Math.max(0, Date.parse(publishAt)) : NaN;
  const seconds = delaySeconds ?? Math.max(0, at - Date.now()) / 1000;
  requireThat(
    seconds <= MAX_DELAY_SECONDS,
    'Pass a delay, or a time with its zone. The limit is ten years.',
  );
  const encoded = parse<Record<string, string>>(json);
  // Millrace sets the time of the publication.
  if (event.time === undefined) delete encoded['time'];
  const action = replace ? 'replace' : 'schedule';
  return [...rowOf(topic, encoded), action, publishAt ? at / 1000 : null, delaySeconds ?? null];
}

/**
 * The values of the row that cancels an event.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID, CLIENT.EVENT_INVALID
 */
export function cancellation(topic: string, id: string, options: CancelOptions) {
  const { tenant, source } = known(options, 'tenant', 'source');
  const name = { id, tenant: tenant ?? undefined, source: source ?? undefined };
  checkEvent(topic, JSON.stringify(name));
  return [...rowOf(topic, name), 'cancel', null, null];
}

/** Returns the function that takes a row to Millrace. A repeated or late call changes nothing. */
export function reminderSender(
  millrace: Millrace,
  query: Query,
  sql: Statements,
  onError: (error: unknown, row: Row) => void,
) {
  const connection = millrace['connection'];
  let hasWarned = false;

  const schedule = async (row: Reminder, event: NewEvent, attempts: Attempts): Promise<void> => {
    // An obsolete event must not fire, even if it is due. It still has to use up its idempotency
    // key, because another relay's request may be under way.
    const at = Math.max(Number(row.at), row.obsolete ? Date.now() + OBSOLETE_WAITS_MS : 0);
    const timing = { publishAt: new Date(at), replace: row.action === 'replace' };
    try {
      await millrace.schedule(row.topic, event, {
        ...timing,
        ...attempts,
        idempotencyKey: row.uid,
      });
    } catch (error) {
      const { code, status = 0 } = error as MillraceError;
      const isRejected = [400, 404, 409, 413, 422].includes(status);
      if (code !== 'INGEST.IDEMPOTENCY_KEY_REUSED' && !(row.obsolete && isRejected)) throw error;
    }
  };

  const cancel = async (row: Reminder, event: NewEvent, { signal }: Attempts): Promise<void> => {
    const { id = '', tenant, source } = event;
    const call = {
      path: PATH,
      params: { topic: row.topic, id },
      query: { tenant, source },
      signal,
    };
    try {
      const found = await connection.open(call);
      await found.arrayBuffer();
      // While the row exists, no relay sends a later one. So the tag is not that of a later event.
      if ((await query(sql.reminders.find, [row.position])).length === 0) return;
      // A proxy that compresses the response marks the tag as weak.
      const headers = { 'if-match': String(found.headers.get('etag')).replace(/^W\//, '') };
      await connection.attempt({ ...call, method: 'DELETE', headers });
    } catch (error) {
      const { code, message } = error as MillraceError;
      if (code === 'SCHEDULER.TOO_LATE') return;
      if (code !== 'SCHEDULER.EVENT_NOT_FOUND') throw error;
      if (!hasWarned) connection.logger.warn(`The outbox did not cancel "${id}". ${message}`);
      hasWarned = true;
    }
  };

  return (row: Reminder, event: NewEvent, attempts: Attempts): Promise<void> =>
    (row.action === 'cancel' ? cancel : schedule)(row, event, attempts).catch(
      (error: MillraceError) => {
        // A retry would block the id, or revive a reminder that somebody else has cancelled.
        if (!/^SCHEDULER\.ID_(TAKEN|AMBIGUOUS)$/.test(error?.code)) throw error;
        onError(error, row);
      },
    );
}
