import { nextTurn } from '../signals.js';
import type { HeldJobs } from './held-jobs.js';
import type { JobStarter } from './job-starter.js';
import type { Job } from './job.js';
import { EARLY_JOBS } from './prefetch.js';
import { QueueChooser } from './queue-chooser.js';
import type { WorkerState } from './worker-state.js';

/**
 * The chance that an idle worker polls after a watch (a long poll that leases nothing) has found no
 * job. Among many idle workers, some then have a poll open. That poll gets the next job directly,
 * so Millrace need not wake the watching workers.
 */
const IDLE_POLL_CHANCE = 0.25;

/** Leases the jobs of one queue and starts them, until the worker stops. */
export async function pollOne<Data>(
  state: WorkerState<Data>,
  jobs: HeldJobs<Data>,
  starter: JobStarter<Data>,
): Promise<void> {
  const receiver = state.receivers[0]!;
  for (let failures = 0; !state.isStopping;) {
    try {
      const { room, followers } = jobs.roomOf(receiver, performance.now());
      if (jobs.freeSlots > 0 && room + receiver.keptAcks > 0) await receive(room, followers);
      else {
        if (receiver.keptAcks > 0) receiver.stopKeeping();
        await state.change();
      }
      failures = 0;
      // Yield to the event loop, so that one request can refill the slots of all handlers that
      // finish together. If one of them stops the worker, that happens before the next long poll.
      if (jobs.all.size > 0) await nextTurn();
    } catch (error) {
      await state.connection.backOff(error, ++failures, state.stopping.signal);
    }
  }

  async function receive(room: number, followers: number): Promise<void> {
    if (receiver.isIdle && jobs.all.size === 0) {
      if (!(await watch())) return;
      // The concurrency may have changed meanwhile.
      room = jobs.concurrency;
    }
    const askedAt = performance.now();
    const isWorking = jobs.all.size > receiver.keptAcks;
    const received = await receiver.receive(room, jobs.freeSlots, isWorking, followers);
    let waiting = starter.lineUp(jobs.acceptAll(receiver, received, askedAt));
    while (waiting.length > 0) {
      let early: Promise<Job<Data>[]> | undefined;
      await starter.startAll(waiting, (now) => !early && !!(early = askEarly(now)));
      waiting = (await early) ?? [];
    }
  }

  /**
   * Asks for jobs to prefetch while earlier ones still wait, once half of the prefetch count is free.
   * Otherwise the worker and Millrace would each be idle while the other works.
   * @returns undefined if it is not yet time
   */
  function askEarly(now: number): Promise<Job<Data>[]> | undefined {
    if (state.isStopping || !receiver.mayAskEarly(now)) return undefined;
    const { ahead, room, followers } = jobs.roomOf(receiver, now);
    if (ahead === 0 || room + receiver.keptAcks < Math.max(EARLY_JOBS, ahead / 2)) return undefined;
    const asking = receiver.receive(room, 0, true, followers).then((received) => {
      const waiting = starter.lineUp(jobs.acceptAll(receiver, received, now));
      starter.limitWaiting(waiting);
      receiver.stopKeeping();
      return waiting;
    });
    // Its error is thrown when the earlier jobs have started.
    void Promise.allSettled([asking]);
    return asking;
  }

  /** Waits for a job without leasing it. @returns whether a poll should follow */
  async function watch(): Promise<boolean> {
    try {
      const received = await receiver.watch(state.stopping.signal);
      state.noteStall(receiver.queue.id, received);
      return (received.ready ?? Math.random() < IDLE_POLL_CHANCE) && !state.isStopping;
    } catch (error) {
      if (state.isStopping) return false;
      throw error;
    }
  }
}

/**
 * The polling loop for several queues. Unlike in `pollOne`, a job whose result is not saved yet
 * counts against the concurrency only while `QueueChooser` reserves its slot.
 */
export async function pollSeveral<Data>(
  state: WorkerState<Data>,
  jobs: HeldJobs<Data>,
  starter: JobStarter<Data>,
): Promise<void> {
  const chooser = new QueueChooser(state.connection, state.receivers, {
    stopping: state.stopping.signal,
    onError: state.fail,
    onFree: () => state.wake(),
    onResponse: (receiver, received) => {
      for (const job of jobs.acceptAll(receiver, received, performance.now())) jobs.finish(job);
      state.wake();
    },
  });
  jobs.chooser = chooser;
  while (!state.isStopping) {
    const free = jobs.freeSlots - chooser.reserved;
    if (free > 0 && chooser.hasNext) {
      const askedAt = performance.now();
      const turn = await chooser.next(free);
      if (turn) await starter.startAll(starter.lineUp(jobs.acceptAll(...turn, askedAt)));
    } else await state.change();
    await nextTurn();
  }
  await chooser.end();
}
