import { Injectable } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';

import { WakeUp } from '#common/async/wake-up.js';
import { Quotas } from '#common/quota/quotas.js';
import type { ChosenEvent } from '#kafka/contracts/delivery-shapes.js';
import { holderOf } from '#shared/auth/holder.js';
import type { Principal } from '#shared/auth/principal.js';
import { REVIEW_EVERY_MS, StatusWaiter } from '#shared/subscriptions/waits/status-waiter.js';
import type { MatchQuery } from '../../domain/fate/match-page.js';
import { awaitsLog } from './event-wait.js';
import { GetFate, type Fate } from './get-fate.js';
import { ASK_AGAIN_MS, OpenWaits, PAUSES_FOR_LOG } from './open-waits.js';

/** A caller's question about an event. */
export interface FateWait {
  readonly principal: Principal;
  readonly topic: string;
  readonly chosen: ChosenEvent;
  readonly query: MatchQuery;
  /** Aborts when the caller has left. */
  readonly gone: AbortSignal;
}

/** Returns a fate once its subscriptions have finished the event, or the time is over. */
@Injectable()
export class AwaitFate {
  constructor(
    private readonly getFate: GetFate,
    private readonly waits: OpenWaits,
    private readonly waiter: StatusWaiter,
    private readonly quotas: Quotas,
  ) {}

  /** @throws SubscriptionNotFound, ShareUsedUp, KeyInvalid, KeyExpired, and the errors of `GetFate` */
  execute(asked: FateWait, seconds: number): Promise<Fate> {
    const leftMs = this.waiter.countdown(seconds, asked.gone);
    return this.quotas.during('readers', holderOf(asked.principal), async () => {
      for (let pauses = 0; ; pauses += 1) {
        const fate = await this.nextFate(asked, leftMs);
        const isFinal = fate.finished && (pauses >= PAUSES_FOR_LOG || !fate.data.some(awaitsLog));
        if (isFinal || leftMs() === 0) return fate;
        await pause(ASK_AGAIN_MS);
      }
    });
  }

  /** Reads the fate when the subscriptions have finished or changed, or the time is over. */
  private async nextFate(asked: FateWait, leftMs: () => number): Promise<Fate> {
    const { principal, topic, chosen, query, gone } = asked;
    const scan = <T>(work: () => Promise<T>) => this.quotas.scan(holderOf(principal), gone, work);
    const wait = await scan(async () =>
      this.waits.open(principal, await this.getFate.locate(principal, topic, chosen, query), query),
    );
    const wakeUp = new WakeUp();
    wait.onReady = () => wakeUp.wake();
    try {
      while (!wait.isReady && !this.waits.isOutdated(wait) && leftMs() > 0) {
        await wakeUp.wait(Math.min(leftMs(), REVIEW_EVERY_MS), gone);
        this.waits.requireKey(principal);
      }
      const fate = await scan(() => this.getFate.execute(principal, topic, chosen, query));
      // Only notes tell of later pages, and even a wait of no time must include those.
      if (fate.nextCursor !== null && !wait.isReady) await wakeUp.wait(ASK_AGAIN_MS, gone);
      const listed = new Set(fate.data.map(({ subscription }) => subscription.id));
      const unlisted = wait.outcomes.filter(({ subscription }) => !listed.has(subscription.id));
      const finished =
        !this.waits.isOutdated(wait) &&
        [...fate.data, ...unlisted].every((each) => each.finished || !wait.counts(each));
      return { ...fate, data: fate.data.filter((each) => wait.counts(each)), finished };
    } finally {
      wait.close();
    }
  }
}
