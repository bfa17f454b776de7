import { setImmediate as endOfTurn } from 'node:timers/promises';

import { WakeUp } from '#lib/async/wake-up.js';
import type { LeasedJob } from '#model/deliveries/lease-shapes.js';

/** The most messages that one request asks for, unless a single poll wants more. */
const MESSAGES_PER_REQUEST = 200;
/** Waiting polls are checked this often, and a failed request is repeated after this time. */
const CHECK_EVERY_MS = 500;

/** A worker that waits for messages. */
export interface Poll {
  readonly max: number;
  readonly waitMs: number;
  /** Whether the worker is still there. It throws if the worker has lost its key or its queue. */
  readonly isWanted: () => boolean;
}

/** A queue's owner, as its polls need it. */
export interface PolledQueue {
  /** Leases the messages that are ready now. @param isShortPoll see `Demand` */
  lease(max: number, isShortPoll: boolean): Promise<readonly LeasedJob[]>;
  /** Waits briefly. @returns whether a message is ready */
  watch(): Promise<boolean>;
  /** Returns messages that no worker got, uncounted. Never rejects. */
  release(messages: readonly LeasedJob[]): Promise<void>;
  /** The last poll has ended. */
  onIdle(): void;
}

interface Waiting extends Poll {
  /** From `performance.now()`. */
  readonly until: number;
  /** Whether a request that began after its arrival has brought nothing. Only then may it time out. */
  isAsked: boolean;
  readonly resolve: (messages: readonly LeasedJob[]) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The receives that wait for one queue in this process. They share each request to the owner. They
 * wait here, so the owner leases nothing to a worker that has left or a process that has died.
 */
export class Polls {
  private readonly waiting = new Set<Waiting>();
  private readonly wakeUp = new WakeUp();
  private isServing = false;
  private isWatching = false;
  private isReady = false;
  private isEnding = false;
  /** The error of the last request, if that has failed. */
  private failure: unknown;

  constructor(private readonly queue: PolledQueue) {}

  /**
   * Waits for messages, also through a change of the owner.
   * @throws the error of `isWanted`, or that of the owner if it still fails when the time is over
   */
  receive(poll: Poll): Promise<readonly LeasedJob[]> {
    return new Promise((resolve, reject) => {
      const until = performance.now() + poll.waitMs;
      this.waiting.add({ ...poll, until, isAsked: false, resolve, reject });
      if (this.isServing) this.wakeUp.wake();
      else void this.serve();
    });
  }

  /** Ends all polls. They still get the messages of a request that is on its way. */
  end(): void {
    this.isEnding = true;
    this.wakeUp.wake();
  }

  private async serve(): Promise<void> {
    this.isServing = true;
    for (;;) {
      await endOfTurn();
      this.wakeUp.reset();
      const polls = this.endFinished();
      if (polls.length === 0) break;
      if (this.isReady || !polls.at(-1)!.isAsked) await this.lease(polls);
      else await this.rest(polls);
    }
    this.isServing = false;
    this.queue.onIdle();
  }

  /** @returns the polls that go on, oldest first */
  private endFinished(): readonly Waiting[] {
    const now = performance.now();
    for (const poll of this.waiting) {
      const isOver = this.isEnding || (poll.isAsked && now >= poll.until);
      if (!this.keepIfWanted(poll) || !isOver) continue;
      this.waiting.delete(poll);
      if (this.failure === undefined) poll.resolve([]);
      else poll.reject(this.failure);
    }
    return [...this.waiting];
  }

  private keepIfWanted(poll: Waiting): boolean {
    try {
      if (poll.isWanted()) return true;
      poll.resolve([]);
    } catch (error) {
      poll.reject(error);
    }
    this.waiting.delete(poll);
    return false;
  }

  private async lease(polls: readonly Waiting[]): Promise<void> {
    let max = 0;
    for (const poll of polls) if (max < MESSAGES_PER_REQUEST) max += poll.max;
    const isShortPoll = polls.some(({ waitMs }) => waitMs === 0);
    let messages: LeasedJob[] = [];
    try {
      messages = [...(await this.queue.lease(max, isShortPoll))];
      this.failure = undefined;
    } catch (error) {
      this.failure = error;
    }
    this.isReady = messages.length === max;
    if (messages.length === 0) for (const poll of polls) poll.isAsked = true;
    for (const poll of this.waiting) {
      if (messages.length === 0) return;
      if (!this.keepIfWanted(poll)) continue;
      this.waiting.delete(poll);
      poll.resolve(messages.splice(0, poll.max));
    }
    if (messages.length > 0) await this.queue.release(messages);
  }

  private async rest(polls: readonly Waiting[]): Promise<void> {
    if (this.failure !== undefined) this.isReady = true;
    else if (!this.isWatching) void this.watch();
    const first = polls.reduce((earliest, { until }) => Math.min(earliest, until), Infinity);
    await this.wakeUp.wait(
      Math.max(1, Math.ceil(Math.min(first - performance.now(), CHECK_EVERY_MS))),
    );
  }

  private async watch(): Promise<void> {
    this.isWatching = true;
    try {
      if (await this.queue.watch()) this.isReady = true;
    } catch (error) {
      this.failure = error;
    }
    this.isWatching = false;
    this.wakeUp.wake();
  }
}
