import type { Query } from '../database.js';
import { consoleLogger, requireThat } from '../errors.js';
import type { Millrace } from '../millrace.js';
import { known } from '../options.js';
import { abortable, onAbort, sleep, within } from '../signals.js';
import { reminderSender } from './reminders.js';
import { publishRound, type Failure, type Holds, type Send } from './round.js';
import type { RelayStatements, Row, Statements } from './sql.js';

/** Options of an outbox's relay. */
export interface RelayOptions {
  /** Stops the relay. It waits up to 5 s for its requests. Unpublished events stay in the table. */
  readonly signal?: AbortSignal;
  /** The pause of an idle relay. Default: 0.2. */
  readonly pollSeconds?: number;
  /** How long other relays wait for a dead one. Default: 10. */
  readonly leaseSeconds?: number;
  /** Gets the errors of Postgres, and those of events with their row. Default: the client's `logger`. */
  readonly onError?: (error: unknown, row?: Row) => void;
}

/** During a deployment, an earlier version of the application may still fill the old table. */
const CHECK_EVERY_MS = 60_000;

const WARN_EVERY_MS = 60_000;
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

/** See `Outbox.relay`. */
export async function relay(
  query: Query,
  sql: Statements,
  millrace: Millrace,
  options: RelayOptions,
  tables: { checkOld(): Promise<Error | undefined>; claim(): Promise<void> },
): Promise<void> {
  known(options, 'signal', 'pollSeconds', 'leaseSeconds', 'onError');
  const { pollSeconds = 0.2, leaseSeconds = 10 } = options;
  const logger = millrace['connection']?.logger ?? consoleLogger;
  const onError = options.onError ?? ((error: unknown) => logger.error(error));
  requireThat(pollSeconds > 0 && leaseSeconds > 0, 'Set pollSeconds and leaseSeconds above 0.');
  const stop = new AbortController();
  const { signal } = stop;
  const stopListening = onAbort(options.signal, () => stop.abort());

  let nextWarning = 0;

  const report = ({ row, reason, error }: Failure): void => {
    if (error) return onError(error, row);
    if (performance.now() < nextWarning) return;
    nextWarning = performance.now() + WARN_EVERY_MS;
    logger.warn(`Row ${row.position} of the outbox waits. ${reason}`);
  };

  const drain = async (table: RelayStatements, send: Send): Promise<void> => {
    const name = crypto.randomUUID();
    const holds: Holds = new Map();
    /** They are deleted before anything else, so that a failing DELETE cannot repeat them. */
    let published: Row[] = [];
    let wasFruitless: boolean | undefined;
    let hasClaimed = false;

    const removePublished = async (): Promise<void> => {
      if (published.length > 0)
        await query(table.remove, [
          published.map((row) => row.position),
          published.map((row) => row.added),
        ]);
      published = [];
    };

    /** @returns the pause until the next round, in milliseconds */
    const takeRound = async (): Promise<number> => {
      // A service that may not create tables does not call `setup`.
      if (!hasClaimed) await tables.claim();
      hasClaimed = true;
      await removePublished();
      for (const [reason, until] of holds) if (until <= performance.now()) holds.delete(reason);
      const rows = await query<Row>(table.take, [name, leaseSeconds, [...holds.keys()]]);
      const round = await publishRound(send, rows, holds, leaseSeconds * 1000, signal);
      const { failed, hasOwnFault } = round;
      ({ published } = round);
      await removePublished();
      if (failed.length > 0)
        await query(table.postpone, [
          failed.map(({ row }) => row.position),
          failed.map(({ reason }) => reason),
          failed.map(({ maxPauseSeconds }) => maxPauseSeconds),
        ]);
      for (const failure of failed) report(failure);
      // One such round may be the fault of its topic, so the rows behind it get their turn first.
      const isFruitless =
        rows.length > 0 ? hasOwnFault && round.published.length === 0 : wasFruitless;
      const givesWay = wasFruitless && isFruitless;
      wasFruitless = isFruitless && !givesWay;
      if (!givesWay) return rows.length > 0 ? 0 : pollSeconds * 1000;
      // Its rows wait a second. By the end of this pause, another relay has taken them.
      await query(sql.leave, [name]);
      return 1000 + pollSeconds * 2000;
    };

    try {
      for (let failures = 0; !signal.aborted;) {
        try {
          const pause = await takeRound();
          failures = 0;
          if (pause > 0) await sleep(pause, signal);
        } catch (error) {
          onError(error);
          await sleep(Math.min(5_000, 100 * 2 ** failures++), signal);
        }
      }
    } finally {
      await removePublished()
        .then(() => query(sql.leave, [name]))
        .catch(onError);
    }
  };

  const watch = async (): Promise<void> => {
    while (!signal.aborted) {
      const error = await tables.checkOld().catch((cause: unknown) => cause);
      if (error) onError(error);
      await sleep(CHECK_EVERY_MS, signal);
    }
  };

  // Separate loops, because the scheduler may be down while publishing works.
  const loops = [
    drain(sql, (row, event, attempts) => millrace.publish(row.topic, event, attempts)),
    watch(),
  ];
  if ('connection' in millrace)
    loops.push(drain(sql.reminders, reminderSender(millrace, query, sql, onError) as Send));
  // If `onError` throws in one loop, the others end too.
  await Promise.allSettled(loops.map((loop) => loop.finally(() => stop.abort())));
  stopListening();
  await Promise.all(loops);
}
