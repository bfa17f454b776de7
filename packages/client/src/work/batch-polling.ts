import { sleep } from '../signals.js';
import type { BatchLimits } from './batch-handler.js';
import type { BatchStarter } from './batch-starter.js';
import type { HeldJobs } from './held-jobs.js';
import type { Job } from './job.js';
import { WAIT_SECONDS } from './receiver.js';
import type { WorkerState } from './worker-state.js';

/** Between two requests that cannot be long polls. */
const LONGEST_PAUSE_MS = 100;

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
  /** The partitions of each running batch. */
  const running = new Set<Set<number>>();
  const own = state.membership && Object.entries(state.membership.partitions);
  /** While a partition's batch runs, its next jobs could only come out of order. */
  const isFree = ([number]: [string, number]): boolean =>
    !running.values().some((partitions) => partitions.has(Number(number)));
  // With followers, a response may have twice the size.
  const hasRoom = (): boolean =>
    jobs.freeSlots > 0 &&
    jobs.all.size <= jobs.concurrency * maxSize * 2 &&
    own?.some(isFree) !== false;
  let pauseMs = 0;
  for (let failures = 0; ;) {
    await state.until(() => hasRoom() || state.isStopping);
    if (state.isStopping) return;
    receiver.partitions = own && Object.fromEntries(own.filter(isFree));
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
      // A long poll would go on without a partition whose batch has ended.
      const mayWait = endsAt - askedAt > WAIT_SECONDS * 1000 && !(own && running.size > 0);
      const received = await (mayWait
        ? receiver.receive(room, room, false, room - 1)
        : receiver.take(room, room - 1));
      receiver.flush();
      const leased = jobs.acceptAll(receiver, received, askedAt);
      if (leased[0]?.message.alone) return leased[0];
      gathered.push(...leased);
      const now = performance.now();
      endsAt = Math.min(endsAt, now + maxWaitSeconds * 1000);
      const isOver = gathered.length > 0 && (gathered.length >= size || now >= endsAt);
      pauseMs = Math.min(pauseMs * 2 + 1, LONGEST_PAUSE_MS);
      if (!isOver && leased.length === 0 && !mayWait) await sleep(pauseMs);
      if (isOver || gathered.length === 0 || state.isStopping) return undefined;
    }
  }

  function start(batch: Job<Data>[]): void {
    if (batch.length === 0) return;
    jobs.freeSlots -= 1;
    const partitions = new Set(batch.map(({ message }) => message.partition));
    running.add(partitions);
    void starter
      .run(batch)
      .catch((error: unknown) => {
        for (const job of batch) jobs.finish(job);
        state.fail(error);
      })
      .then(() => {
        jobs.freeSlots += 1;
        running.delete(partitions);
        pauseMs = 0;
        state.wake();
      });
  }
}
