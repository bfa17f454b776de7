import { messageOf, MillraceError, requireThat } from '../errors.js';
import type { Gap } from '../events/events.js';
import type { Connection } from '../http/connection.js';
import { managementOf } from '../management/management.js';
import type { components } from '../openapi.generated.js';
import { known } from '../options.js';
import { onAbort } from '../signals.js';
import { SliceWorker, type PageHandler, type SliceOptions } from './slice-worker.js';

type Body = components['schemas']['CreateJobBody'];

/** A batch job for your own code. `from` and `to` also take a `Date`. */
export type BatchJobDefinition = Omit<Body, 'files' | 'maxFileBytes' | 'from' | 'to'> &
  Readonly<{ from?: Body['from'] | Date; to?: Body['to'] | Date }>;

/** Options of `runBatchJob`. */
export interface BatchJobOptions extends SliceOptions {
  /** How many slices this process works on at the same time. Default: 1. */
  readonly concurrency?: number;
  /** Stops the call. It saves the pages in hand, and frees their slices for other processes. */
  readonly signal?: AbortSignal;
  /** Accepts results that lack events, and is told of each gap. Without it, a gap rejects the call. */
  readonly onGap?: (gap: Gap) => void;
}

const positionOf = (at: BatchJobDefinition['from']): Body['from'] =>
  at instanceof Date ? { time: at.toJSON() } : at;

/** See `Millrace.runBatchJob`. */
export async function runBatchJob<Result>(
  connection: Connection,
  { from, to, ...definition }: BatchJobDefinition,
  handler: PageHandler<Result>,
  options: BatchJobOptions,
): Promise<Result[]> {
  known(options, 'concurrency', 'pageEvents', 'timeoutSeconds', 'signal', 'onGap');
  const { concurrency = 1, pageEvents = 1, timeoutSeconds = 1, signal, onGap } = options;
  requireThat(typeof handler === 'function', 'Pass the handler as a function.');
  requireThat(Number.isInteger(concurrency) && concurrency > 0, 'Set concurrency to 1 or more.');
  const fits = Number.isInteger(pageEvents) && pageEvents > 0 && pageEvents <= 10_000;
  requireThat(fits, 'Set pageEvents to an integer from 1 to 10000.');
  requireThat(timeoutSeconds > 0, 'Set timeoutSeconds above 0.');
  requireThat(definition.id ?? definition.name, 'Give the batch job an id, so that it can resume.');

  const { batchJobs } = managementOf(connection);
  const body = { ...definition, from: positionOf(from), to: positionOf(to) };
  const job = await batchJobs.create(body, { signal, retry: true });
  const { id } = job;
  if (job.status !== 'cancelled' && job.slices.failed > 0) await batchJobs.retry(id, { signal });

  const stop = new AbortController();
  const cancel = onAbort(signal, () => stop.abort(signal!.reason));
  const worker = new SliceWorker(connection, job, handler, options, stop.signal);
  const giveUp = (error: unknown): void => {
    if (stop.signal.aborted)
      connection.logger.warn(`The batch job "${id}" has not stopped cleanly: ${messageOf(error)}`);
    stop.abort(error);
  };
  const ends = Array.from({ length: concurrency }, () => worker.work().catch(giveUp));
  const statuses = await Promise.all(ends).finally(cancel);
  stop.signal.throwIfAborted();
  if (statuses.includes('cancelled'))
    throw new MillraceError('BATCH_JOBS.CANCELLED', `The batch job ${id} was cancelled.`);

  const results: Result[] = [];
  const gaps: Gap[] = [];
  for await (const slice of batchJobs.slices(id, { signal })) {
    // Another process may have retried a failed slice already.
    if (slice.status !== 'done') {
      const message = `Slice ${slice.number} of the batch job "${id}" has failed. ${slice.error ?? ''}`;
      throw new MillraceError('CLIENT.BATCH_JOB_FAILED', message.trim(), { cause: worker.failure });
    }
    if (slice.result !== null) results.push(slice.result as Result);
    for (const gap of slice.gaps) gaps.push({ partition: slice.partition, ...gap });
  }
  if (gaps.length > 0 && !onGap) {
    const message = `The batch job "${id}" has missed events (${gaps[0]!.reason}). Pass onGap to accept its results.`;
    throw new MillraceError('CLIENT.BATCH_JOB_INCOMPLETE', message, { problem: { gaps } });
  }
  for (const gap of gaps) onGap!(gap);
  return results;
}
