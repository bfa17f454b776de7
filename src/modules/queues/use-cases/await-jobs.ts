import { Injectable } from '@nestjs/common';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { holderOf } from '#kits/auth/holder.js';
import type { Principal } from '#kits/auth/principal.js';
import { REVIEW_EVERY_MS, StatusWaiter } from '#kits/status-waits/status-waiter.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { Quotas, ShareUsedUp } from '#lib/quota/quotas.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import { isUnfinished } from '#model/deliveries/public-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { SMALL_RESULT_LENGTH } from '../leasing/runtime/recent-results.js';
import { FindJobEnds, type Asker } from './find-job-ends.js';
import type { JobName } from './find-job.js';

/** An unanswered wait stays open this long after its response, for the caller's next request. */
const KEEP_MS = 2_000;
/** The time that a request without `waitSeconds` has for the present statuses. */
const LOOK_SECONDS = 4;
/** A response has large results up to about this many characters. The others come with the next. */
const LARGE_RESULTS_LENGTH = 1_000_000;

/** A caller's wait for a job. */
export interface JobWait extends JobName {
  /** The caller chooses it, and keeps it when it asks again. */
  readonly id: string;
  readonly withoutResult?: boolean;
}

/** How a job has ended or stands now, or why that cannot be told. */
export type WaitAnswer = { readonly id: string } & (
  | { readonly status: DeliveryStatus }
  | { readonly error: unknown }
);

/** A wait that is under way. It belongs to one request at a time. */
class OpenWait {
  answer: WaitAnswer | undefined;
  /** The length of a result that was too large to keep, and has to be read again. */
  largeLength = 0;
  onAnswer: (() => void) | undefined;
  isClosed = false;
  /** Resolves when the job's owner no longer holds this wait, which closing cannot hasten. */
  atOwner: Promise<unknown> | undefined;
  /** Created only when needed, because that costs more than the rest of a quick wait. */
  private stop: AbortController | undefined;

  /**
   * @param question the caller and all that it has asked, as one text
   * @param release gives the wait's quota back
   */
  constructor(
    readonly asked: JobWait,
    readonly question: string,
    private readonly release: (() => void) | undefined,
  ) {}

  /** Aborts when the wait is closed. */
  get signal(): AbortSignal {
    return (this.stop ??= new AbortController()).signal;
  }

  end(answer: { status: DeliveryStatus } | { error: unknown }): void {
    if ('status' in answer && this.asked.withoutResult)
      answer = { status: { ...answer.status, result: undefined, resultKept: undefined } };
    const result = 'status' in answer ? answer.status.result : undefined;
    const length = result === undefined ? 0 : JSON.stringify(result).length;
    if (length > SMALL_RESULT_LENGTH) this.largeLength = length;
    else this.answer = { id: this.asked.id, ...answer };
    this.onAnswer?.();
  }

  get hasEnded(): boolean {
    return this.answer !== undefined || this.largeLength > 0;
  }

  close(): void {
    this.isClosed = true;
    this.stop?.abort();
    if (this.atOwner) void this.atOwner.then(this.release);
    else this.release?.();
  }
}

/** Waits for many jobs of a queue, and returns as soon as some have ended. Any process can answer. */
@Injectable()
export class AwaitJobs {
  /** By the wait's id. This only saves work: any process can open the wait again. */
  private readonly kept = new Map<string, { readonly wait: OpenWait }>();

  constructor(
    private readonly access: QueueAccess,
    private readonly ends: FindJobEnds,
    private readonly waiter: StatusWaiter,
    private readonly quotas: Quotas,
  ) {}

  /**
   * @param waitSeconds with 0, unfinished jobs get an answer too
   * @param gone aborts when the caller has left
   * @returns the queue's present definition, and the answers that are ready
   * @throws ShareUsedUp, and the errors of `QueueAccess`
   */
  async execute(
    principal: Principal,
    id: string,
    { waits: asked, waitSeconds }: { waits: readonly JobWait[]; waitSeconds: number },
    gone: AbortSignal,
  ): Promise<{ queue: SubscriptionState; answers: WaitAnswer[] }> {
    const asker = { principal, queue: await this.access.require(principal, id) };
    const wantsEnd = waitSeconds > 0;
    return this.quotas.during('readers', holderOf(principal), async () => {
      const leftMs = this.waiter.countdown(waitSeconds || LOOK_SECONDS, gone);
      const waits = this.open(asker, asked, wantsEnd);
      const hasEnded = (wait: OpenWait): boolean => wait.hasEnded;
      const isDue = (): boolean => (wantsEnd ? waits.some(hasEnded) : waits.every(hasEnded));
      const wakeUp = new WakeUp();
      for (const wait of waits) wait.onAnswer = () => wakeUp.wake();
      let kept: OpenWait[] = [];
      try {
        while (!isDue() && leftMs() > 0) {
          await wakeUp.wait(Math.min(leftMs(), REVIEW_EVERY_MS), gone);
          this.access.requireStill(principal, asker.queue);
        }
        // Waits that end together share the response.
        if (!waits.every(hasEnded)) await nextTurn();
        await this.readLargeResults(asker, waits);
        const queue = this.access.requireStill(principal, asker.queue);
        if (wantsEnd && !gone.aborted) kept = waits.filter(({ answer }) => answer === undefined);
        return { queue, answers: waits.flatMap(({ answer }) => answer ?? []) };
      } finally {
        for (const wait of waits) if (wait.answer || kept.length === 0) wait.close();
        if (kept.length > 0) this.keep(kept);
      }
    });
  }

  /** Continues the waits that an earlier request has left open, and starts the others. */
  private open(asker: Asker, all: readonly JobWait[], wantsEnd: boolean): OpenWait[] {
    const { principal, queue } = asker;
    // A request for the present statuses has its own share of the quota. A client sends it after a
    // timeout, when the wait that has timed out may still be counted.
    const holder = holderOf(principal).map((name) => (wantsEnd ? name : `looks of ${name}`));
    const fresh: OpenWait[] = [];
    const waits = all.map((asked) => {
      const question = JSON.stringify([principal.keyUid, principal.tenant, queue.uid, asked]);
      const kept = this.kept.get(asked.id)?.wait;
      if (wantsEnd && kept?.question === question && this.kept.delete(asked.id)) return kept;
      const release = this.quotas.of('event_waits').take(holder);
      const wait = new OpenWait(asked, question, release);
      if (release) fresh.push(wait);
      else wait.end({ error: new ShareUsedUp('event_waits') });
      return wait;
    });
    const names = wantsEnd ? fresh.map(({ asked }) => asked) : [];
    const quick = this.ends.fromOwners(asker, names);
    for (const [at, wait] of fresh.entries()) void this.run(asker, wait, quick[at], wantsEnd);
    return waits;
  }

  private async run(
    asker: Asker,
    wait: OpenWait,
    fromOwner: Promise<DeliveryStatus | undefined> | undefined,
    wantsEnd: boolean,
  ): Promise<void> {
    try {
      const status = await (wait.atOwner = fromOwner);
      wait.atOwner = undefined;
      if (status) wait.end({ status });
      else if (!wait.isClosed)
        wait.end({ status: await this.ends.fromStore(asker, wait.asked, wait.signal, wantsEnd) });
    } catch (error) {
      wait.end({ error });
    }
  }

  /** Memory holds a large result only while its response is built, however many callers wait. */
  private async readLargeResults(asker: Asker, waits: readonly OpenWait[]): Promise<void> {
    let length = 0;
    const fitting = waits.filter(({ largeLength }) => {
      const fits = largeLength > 0 && length < LARGE_RESULTS_LENGTH;
      length += largeLength;
      return fits;
    });
    const reads = fitting.map(async (wait) => {
      const { id } = wait.asked;
      try {
        const status = await this.ends.fromStore(asker, wait.asked, wait.signal, false);
        // The job was started again. Without an answer, the caller asks again, and so starts over.
        if (isUnfinished(status.state)) wait.close();
        else wait.answer = { id, status };
      } catch (error) {
        wait.answer = { id, error };
      }
    });
    await Promise.all(reads);
  }

  private keep(waits: readonly OpenWait[]): void {
    const entries = waits.filter(({ isClosed }) => !isClosed).map((wait) => ({ wait }));
    for (const entry of entries) {
      const { wait } = entry;
      wait.onAnswer = undefined;
      if (this.kept.has(wait.asked.id)) wait.close();
      else this.kept.set(wait.asked.id, entry);
    }
    setTimeout(() => {
      for (const entry of entries) {
        const { wait } = entry;
        if (this.kept.get(wait.asked.id) !== entry) continue;
        this.kept.delete(wait.asked.id);
        wait.close();
      }
    }, KEEP_MS).unref();
  }
}
