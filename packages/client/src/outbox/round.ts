/** Publishes the rows that a relay has taken, and decides what each failure leads to. */
import { messageOf, requireThat, type MillraceError } from '../errors.js';
import type { NewEvent } from '../events/events.js';
import { parse } from '../json.js';
import { outsideContext } from '../runtime.js';
import { GIVES_UP, onAbort, within, type Attempts } from '../signals.js';
import type { Reminder } from './reminders.js';
import { REFUSED, type Row } from './sql.js';

/** Takes one row to Millrace. */
export type Send = (row: Row, event: NewEvent, attempts: Attempts) => Promise<unknown>;

/** When each tenant that is over its rate may go on, by the text that its rows get as their error. */
export type Holds = Map<string, number>;

/** A row that stays in its table. */
export interface Failure {
  readonly row: Row;
  /** For its column `error`. */
  readonly reason: string;
  readonly maxPauseSeconds: number;
  /** Undefined if the row waits for its tenant's rate, or shares another row's fault of the relay. */
  readonly error?: unknown;
}

/** What became of a round's rows. Those in neither list are as they were. */
export interface Round {
  readonly published: Row[];
  failed: Failure[];
  /** Whether this relay's key or connection has failed, so that another relay may do better. */
  hasOwnFault?: boolean;
}

/** How long a stop waits for the answers to its requests. Without them, their rows go again. */
const STOP_WITHIN_MS = 5_000;

/** By code and status. A proxy's page with 400, 403 or 413 may be about one event. */
const OWN_FAULT = /^(AUTH\.(?!TOPIC|TENANT|ID)|CLIENT\.(CONNECTION|UNEXPECTED(?!.* 4(00|03|13))))/;

/** By the code, because the client may come from another bundle, with other classes. */
const codeOf = (error: unknown): string => String((error as MillraceError | undefined)?.code);

const isOverRate = (error: unknown): boolean => codeOf(error) === 'INGEST.TENANT_RATE_EXCEEDED';

/** By code and status. Of a proxy's pages, only that of 413 is surely about the event. */
const REFUSAL =
  /^(CLIENT\.((ARGUMENT|EVENT)_INVALID |UNEXPECTED.* 413)|(?!CLIENT\.)\S+ 4(?!08|29))/;

type StoredEvent = NewEvent &
  Partial<Record<'specversion' | 'partitionkey' | 'data_base64', string>>;

function decode(json: string): NewEvent {
  const stored = parse<StoredEvent>(json);
  // Somebody has edited the row. `publish` would make up what is missing.
  requireThat(stored?.id, 'The row has no CloudEvent with an id.');
  const { specversion: _, partitionkey: key, data_base64: bytes, ...event } = stored;
  const { id, source, type, subject, time, tenant, data, ...extensions } = event;
  const payload = bytes === undefined ? data : Uint8Array.from(Buffer.from(bytes, 'base64'));
  const others = extensions as NewEvent['extensions'];
  return {
    id,
    source,
    type,
    subject,
    time,
    tenant,
    key,
    extensions: others,
    data: payload,
    cause: null,
  };
}

function byKey(rows: Row[]): Row[][] {
  const nameOf = (row: Row) => (row.key === null ? row.position : `${row.topic} ${row.key}`);
  return [...Map.groupBy(rows, nameOf).values()];
}

/**
 * Sends a key's next event only when the previous one is stored. It does not wait for a tenant that
 * is over its rate, but adds it to `holds`. After `stop`, it begins no request.
 */
export async function publishRound(
  send: Send,
  rows: Row[],
  holds: Holds,
  leaseMs: number,
  stop: AbortSignal,
): Promise<Round> {
  const round: Round = { published: [], failed: [] };
  const limit = new AbortController();
  const givesUp = (error: unknown) => stop.aborted || isOverRate(error);
  const attempts = { signal: limit.signal, [GIVES_UP]: givesUp };
  // A long chain continues in the next round, under a renewed lease.
  const lastStart = performance.now() + leaseMs / 2;

  const publish = async (row: Row & Partial<Reminder>): Promise<Failure | undefined> => {
    let reason = '';
    try {
      const event = decode(row.event);
      reason = `Its tenant ${event.tenant ?? ''} is over its rate.`;
      // A cancellation is not limited.
      if (holds.has(reason) && row.action !== 'cancel') return { row, reason, maxPauseSeconds: 0 };
      await outsideContext(() => send(row, event, attempts));
      return undefined;
    } catch (error) {
      if (isOverRate(error)) {
        holds.set(
          reason,
          performance.now() + Math.min((error as MillraceError).retryAfterMs ?? 1000, 30_000),
        );
        return { row, reason, maxPauseSeconds: 0 };
      }
      const { status, transient } = (error ?? {}) as Partial<MillraceError>;
      const kind = `${codeOf(error)} ${status}`;
      const isOwnFault = limit.signal.aborted || OWN_FAULT.test(kind);
      const isRefused = !isOwnFault && !transient && REFUSAL.test(kind);
      const isReported = isOwnFault && round.hasOwnFault;
      round.hasOwnFault ||= isOwnFault;
      // A cancellation must reach Millrace before its event is due.
      const isUrgent = isOwnFault || row.obsolete || row.action === 'cancel';
      // An error may quote the event, and Postgres rejects this character.
      reason = (isRefused ? REFUSED : '') + messageOf(error).replaceAll('\0', '');
      return {
        row,
        reason,
        maxPauseSeconds: isUrgent ? 1 : 60,
        error: isReported ? undefined : error,
      };
    }
  };

  const all = Promise.all(
    byKey(rows).map(async (chain) => {
      for (const row of chain) {
        if (stop.aborted) return;
        const failure = await publish(row);
        if (failure) return void (stop.aborted || round.failed.push(failure));
        round.published.push(row);
        if (performance.now() > lastStart) return;
      }
    }),
  );
  const cancel = onAbort(stop, () => void within(STOP_WITHIN_MS, limit, all));
  await within(leaseMs, limit, all);
  cancel();
  // These rows only found the client's buffer full of others. They need no pause.
  if (round.published.length > 0)
    round.failed = round.failed.filter(({ error }) => codeOf(error) !== 'CLIENT.BUFFER_FULL');
  return round;
}
