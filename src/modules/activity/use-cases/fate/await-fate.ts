import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';

import { Quotas } from '#common/quota/quotas.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { keysState, type KeyState } from '#kafka/contracts/access.contracts.js';
import type { ChosenEvent } from '#kafka/contracts/delivery-shapes.js';
import {
  MAX_STATUS_WAIT_MS,
  MAX_STATUSES,
  type EventPosition,
} from '#kafka/contracts/delivery-status.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { KeyInvalid } from '#shared/auth/auth.errors.js';
import { requireUnexpired } from '#shared/auth/expiry.js';
import { holderOf } from '#shared/auth/holder.js';
import { ADMIN, type Principal } from '#shared/auth/principal.js';
import { SubscriptionNotFound } from '#shared/subscriptions/subscription.errors.js';
import {
  matchPage,
  scopeOf,
  type MatchQuery,
  type MatchScope,
} from '../../domain/fate/match-page.js';
import { matchResultOf } from '../../domain/fate/match.js';
import { isFinished } from '../../domain/fate/outcome.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { GetFate, type Fate } from './get-fate.js';

/** The pause after a reply that came at once, but did not end the wait. */
const ASK_AGAIN_MS = 250;
/** So many pauses give the attempt log time to show a success, or a removed dead letter's error. */
const PAUSES_FOR_LOG = 8;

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
export class AwaitFate implements OnModuleDestroy {
  private isEnding = false;

  constructor(
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly getFate: GetFate,
    private readonly modules: DeliveryModules,
    private readonly quotas: Quotas,
  ) {}

  /** Ends all waits. They store nothing, so their callers can ask any other process. */
  onModuleDestroy(): void {
    this.isEnding = true;
  }

  /** @throws SubscriptionNotFound, ShareUsedUp, KeyInvalid, KeyExpired, and the errors of `GetFate` */
  execute(wait: FateWait, seconds: number): Promise<Fate> {
    const holder = holderOf(wait.principal);
    const until = performance.now() + seconds * 1_000;
    const leftMs = (): number =>
      this.isEnding || wait.gone.aborted ? 0 : Math.max(0, Math.ceil(until - performance.now()));
    return this.quotas.during('fate_waits', holder, () =>
      this.quotas.during('readers', holder, () => this.finalFate(wait, leftMs)),
    );
  }

  private async finalFate(wait: FateWait, leftMs: () => number): Promise<Fate> {
    const { principal, topic, chosen, query, gone } = wait;
    const scan = <T>(work: () => Promise<T>) => this.quotas.scan(holderOf(principal), gone, work);
    const { topicUid, scope, position, open } = await scan(() => this.select(wait));
    for (let pauses = 0; ; pauses += 1) {
      const present = () => this.subscriptionsOf(wait, topicUid, scope);
      await this.drain(open, position, present, leftMs);
      const fate = await scan(() => this.getFate.execute(principal, topic, chosen, query));
      const listed = new Set(fate.data.map(({ subscription }) => subscription.id));
      const finished =
        present().every(({ uid, id }) => !open.has(uid) || listed.has(id)) &&
        fate.data.every((each) => each.finished);
      const awaitsLog =
        pauses < PAUSES_FOR_LOG &&
        fate.data.some(
          ({ state, error }) => state === 'passed' || (state === 'dead-letter-removed' && !error),
        );
      if ((finished && !awaitsLog) || leftMs() === 0) return { ...fate, finished };
      await pause(ASK_AGAIN_MS);
    }
  }

  /** Finds the uids to wait for. The event itself does not stay in memory. */
  private async select(wait: FateWait) {
    const { uid: topicUid, stored } = await this.getFate.locate(
      wait.principal,
      wait.topic,
      wait.chosen,
      wait.query,
    );
    const all = { ...wait.query, limit: Infinity };
    // Any tenant may wait for an event that the log no longer has.
    const scope = { ...scopeOf(stored, all), ...(stored.event && { others: { count: 0 } }) };
    const wanting = matchPage(this.subscriptionsOf(wait, topicUid, scope), stored, all).data.filter(
      (each) => !['filtered', 'other-tenant'].includes(matchResultOf(each, stored)),
    );
    return {
      topicUid,
      scope,
      position: stored.position,
      open: new Set(wanting.map(({ uid }) => uid)),
    };
  }

  /** Removes the uids of subscriptions from `open` as they finish the event. */
  private async drain(
    open: Set<string>,
    position: EventPosition,
    present: () => readonly SubscriptionState[],
    leftMs: () => number,
  ): Promise<void> {
    for (;;) {
      const asked = present()
        .filter(({ uid }) => open.has(uid))
        .slice(0, MAX_STATUSES);
      if (asked.length === 0) return;
      const waitMs = Math.min(MAX_STATUS_WAIT_MS, leftMs());
      const statuses = await this.modules.statuses(position, asked, waitMs);
      for (const [uid, { state }] of Object.entries(statuses))
        if (isFinished(state)) open.delete(uid);
      if (leftMs() === 0 && asked.some(({ uid }) => open.has(uid))) return;
      if (asked.some(({ uid }) => statuses[uid] === undefined)) await pause(ASK_AGAIN_MS);
    }
  }

  /** Checks the key and the names again. A misspelt or deleted name must not count as finished. */
  private subscriptionsOf({ principal }: FateWait, topicUid: string, scope: MatchScope) {
    const { keyUid } = principal;
    if (keyUid !== ADMIN.keyUid && this.keys.get(keyUid) === undefined) throw new KeyInvalid();
    requireUnexpired(principal, this.clock);
    const visible = this.getFate.subscriptionsOf(principal, topicUid, scope).subscriptions;
    for (const name of scope.ids)
      if (!visible.some(({ id }) => id === name)) throw new SubscriptionNotFound(name);
    return visible;
  }
}
