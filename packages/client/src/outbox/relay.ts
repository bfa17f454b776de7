import type { Query } from '../database.js';
import { consoleLogger, messageOf, requireThat } from '../errors.js';
import type { NewEvent } from '../events.js';
import type { Millrace } from '../millrace.js';
import { known } from '../options.js';
import { abortable, onAbort, sleep, within } from '../signals.js';
import { outsideTrace } from '../trace.js';
import type { OldTable } from './old-table.js';
import { reminderSender, type Reminder } from './reminders.js';
import type { RelayStatements, Row, Statements } from './sql.js';

/** Options of an outbox's relay. */
export interface RelayOptions {
  /** Stops the relay. Unpublished events stay in the table. */
  readonly signal?: AbortSignal;
  /** The pause of an idle relay. Default: 0.2. */
  readonly pollSeconds?: number;
  /** How long other relays wait for a dead one. Default: 10. */
  readonly leaseSeconds?: number;
  /** Gets the errors of Postgres, and those of events with their row. Default: the client's `logger`. */
  readonly onError?: (error: unknown, row?: Row) => void;
}

type Send = (row: Row, event: NewEvent, signal: AbortSignal) => Promise<unknown>;

/** During a deployment, an earlier version of the application may still fill the old table. */
const CHECK_EVERY_MS = 60_000;

const QUERY_WITHIN_MS = 60_000;

/** A silent connection must not hold a relay for good. Each of its statements may arrive late. */
export const withTimeLimit =
  (query: Query): Query =>
  (sql, values) => {
    const limit = new AbortController();
    return within(QUERY_WITHIN_MS, limit, abortable(query<never>(sql, values), limit.signal)).catch(
      (cause) => {
        throw limit.signal.aborted
          ? new Error('Postgres has not answered the outbox.', { cause })
          : cause;
      },
    );
  };

interface Round {
  readonly published: string[];
  readonly failed: { row: Row; error: unknown; maxPauseSeconds: number }[];
}

function decode(json: string): NewEvent {
  const { specversion: _, partitionkey: key, data_base64: bytes, ...event } = JSON.parse(json);
  const { id, source, type, subject, time, tenant, data, ...extensions } = event;
  const payload = bytes === undefined ? data : Uint8Array.from(Buffer.from(bytes, 'base64'));
  return { id, source, type, subject, time, tenant, key, extensions, data: payload, cause: null };
}

/** The client may come from another bundle, with other classes. */
const isBufferFull = (error: unknown): boolean =>
  (error as { code?: unknown } | undefined)?.code === 'CLIENT.BUFFER_FULL';

function byKey(rows: Row[]): Row[][] {
  const chains = new Map<string, Row[]>();
  for (const row of rows) {
    const name = row.key === null ? row.position : `${row.topic} ${row.key}`;
    chains.set(name, [...(chains.get(name) ?? []), row]);
  }
  return [...chains.values()];
}

/** Sends a key's next event only when the previous one is stored. */
async function publishAll(
  send: Send,
  rows: Row[],
  leaseMs: number,
  stop?: AbortSignal,
): Promise<Round> {
  const round: Round = { published: [], failed: [] };
  const limit = new AbortController();
  const cancel = onAbort(stop, () => limit.abort());
  // A long chain continues in the next round, under a renewed lease.
  const lastStart = performance.now() + leaseMs / 2;
  const chains = byKey(rows).map(async (chain) => {
    for (const row of chain) {
      try {
        const event = decode(row.event);
        await outsideTrace(() => send(row, event, limit.signal));
      } catch (error) {
        const { action, obsolete } = row as Partial<Reminder>;
        // A cancellation must reach Millrace before its event is due.
        const isUrgent = obsolete || action === 'cancel';
        const maxPauseSeconds = limit.signal.aborted || isUrgent ? 1 : 60;
        if (!stop?.aborted) round.failed.push({ row, error, maxPauseSeconds });
        return;
      }
      round.published.push(row.position);
      if (performance.now() > lastStart) return;
    }
  });
  await within(leaseMs, limit, Promise.all(chains));
  cancel();
  if (round.published.length === 0) return round;
  // These rows only found the client's buffer full of others. They need no pause.
  return { ...round, failed: round.failed.filter(({ error }) => !isBufferFull(error)) };
}

async function save(
  query: Query,
  sql: RelayStatements,
  { published, failed }: Round,
): Promise<void> {
  if (published.length > 0) await query(sql.remove, [published]);
  if (failed.length === 0) return;
  await query(sql.postpone, [
    failed.map(({ row }) => row.position),
    // An error may quote the event, and Postgres rejects this character.
    failed.map(({ error }) => messageOf(error).replaceAll('\0', '')),
    failed.map(({ maxPauseSeconds }) => maxPauseSeconds),
  ]);
}

/** See `Outbox.relay`. */
export async function relay(
  query: Query,
  sql: Statements,
  millrace: Millrace,
  options: RelayOptions,
  oldTable?: OldTable,
): Promise<void> {
  known(options, 'signal', 'pollSeconds', 'leaseSeconds', 'onError');
  const { pollSeconds = 0.2, leaseSeconds = 10 } = options;
  const logger = millrace['connection']?.logger ?? consoleLogger;
  const onError = options.onError ?? ((error: unknown) => logger.error(error));
  requireThat(pollSeconds > 0 && leaseSeconds > 0, 'Set pollSeconds and leaseSeconds above 0.');
  const name = crypto.randomUUID();
  const stop = new AbortController();
  const { signal } = stop;
  const stopListening = onAbort(options.signal, () => stop.abort());

  async function drain(table: RelayStatements, send: Send): Promise<void> {
    for (let failures = 0; ;) {
      if (signal.aborted) break;
      try {
        const rows = await query<Row>(table.take, [name, leaseSeconds]);
        const round = await publishAll(send, rows, leaseSeconds * 1000, signal);
        await save(query, table, round);
        for (const { error, row } of round.failed) onError(error, row);
        failures = 0;
        if (rows.length === 0) await sleep(pollSeconds * 1000, signal);
      } catch (error) {
        onError(error);
        await sleep(Math.min(5_000, 100 * 2 ** failures++), signal);
      }
    }
  }

  async function watch(table: OldTable): Promise<void> {
    while (!signal.aborted) {
      const error = await table.check().catch((cause: unknown) => cause);
      if (error) onError(error);
      await sleep(CHECK_EVERY_MS, signal);
    }
  }

  // Separate loops, because the scheduler may be down while publishing works.
  const loops = [
    drain(sql, (row, event, limit) => millrace.publish(row.topic, event, { signal: limit })),
  ];
  if ('connection' in millrace)
    loops.push(drain(sql.reminders, reminderSender(millrace, query, sql, onError) as Send));
  if (oldTable) loops.push(watch(oldTable));
  // If `onError` throws in one loop, the others end too.
  await Promise.allSettled(loops.map((loop) => loop.finally(() => stop.abort())));
  stopListening();
  await query(sql.leave, [name]).catch(onError);
  await Promise.all(loops);
}
