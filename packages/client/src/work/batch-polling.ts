import { sleep } from '../signals.js';
import type { BatchLimits } from './batch-handler.js';
import type { BatchStarter } from './batch-starter.js';
import type { HeldJobs } from './held-jobs.js';
import type { Job } from './job.js';
import { WAIT_SECONDS } from './receiver.js';
import type { WorkerState } from './worker-state.js';

/** The pause between two requests in the last moments of a batch's wait, too short for a long poll. */
const PAUSE_MS = 100;

/**
 * Leases the jobs of one queue in batches and starts them, until the worker stops. Acks take their own
 * route, so the next batch is leased while they are saved.
 */
export async function pollBatches<Data>(
  state: WorkerState<Data>,
  jobs: HeldJobs<Data>,
  starter: BatchStarter<Data>,
  { maxSize, maxWaitSeconds }: Required<BatchLimits>,
): Promise<void> {
  const receiver = state.receivers[0]!;
  // With followers, a response may have twice the size.
  const hasRoom = (): boolean =>
    jobs.freeSlots > 0 && jobs.all.size <= jobs.concurrency * maxSize * 2;
  for (let failures = 0; ;) {
    await state.until(() => hasRoom() || state.isStopping);
    if (state.isStopping) return;
    const gathered: Job<Data>[] = [];
    try {
      const alone = await gather(gathered).finally(() => start(gathered));
      failures = 0;
      if (alone === undefined) continue;
      // It may end the process, so the results of all other jobs must be saved first.
      await state.until(() => jobs.all.size <= 1 || state.isStopping);
      start([alone]);
      await state.until(() => jobs.all.size === 0);
    } catch (error) {
      await state.connection.backOff(error, ++failures, state.stopping.signal);
    }
  }

  /** Fills a batch. @returns a job that is suspected of crashing workers, and so is no part of it */
  async function gather(gathered: Job<Data>[]): Promise<Job<Data> | undefined> {
    const size = Math.min(maxSize, starter.isolation.limit);
    for (let endsAt = Infinity; ;) {
      const [askedAt, room] = [performance.now(), size - gathered.length];
      const mayWait = endsAt - askedAt > WAIT_SECONDS * 1000;
      const received = await (mayWait
        ? receiver.receive(room, room, false, room - 1)
        : receiver.take(room, room - 1));
      receiver.flush();
      const leased = jobs.acceptAll(receiver, received, askedAt);
      if (leased[0]?.message.alone) return leased[0];
      gathered.push(...leased);
      const now = performance.now();
      endsAt = Math.min(endsAt, now + maxWaitSeconds * 1000);
      if (gathered.length === 0 || gathered.length >= size || now >= endsAt) return undefined;
      if (leased.length === 0 && !mayWait) await sleep(Math.min(PAUSE_MS, endsAt - now));
      if (state.isStopping) return undefined;
    }
  }

  function start(batch: Job<Data>[]): void {
    if (batch.length === 0) return;
    jobs.freeSlots -= 1;
    void starter
      .run(batch)
      .catch((error: unknown) => {
        for (const job of batch) jobs.finish(job);
        state.fail(error);
      })
      .then(() => {
        jobs.freeSlots += 1;
        state.wake();
      });
  }
}
