import type { Holder } from '#common/quota/quota.js';
import type { DeliveryStatus } from '#kafka/contracts/delivery-status.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StatusWaiter } from '#shared/subscriptions/waits/status-waiter.js';
import { checkedStatus } from '../../domain/fate/checked-status.js';
import type { LocatedEvent, Match } from '../../domain/fate/match.js';
import { isWanted } from '../../domain/fate/publisher-view.js';
import { subscriptionFate, type SubscriptionFate } from '../../domain/fate/subscription-fate.js';

/** Only the attempt log may know more about these ends. */
export const awaitsLog = ({ state, error }: SubscriptionFate): boolean =>
  state === 'passed' || (state === 'dead-letter-removed' && !error);

/** The clocks of Postgres and this process may differ by so much. */
const CLOCK_SKEW_MS = 60_000;

/** A subscription that a wait is about. */
interface Target {
  readonly subscription: SubscriptionState;
  readonly match: Match;
  /** The state table's entry when the wait began. `subscription` is a view of it. */
  readonly source?: SubscriptionState | undefined;
}

/** Collects the outcomes of one event in its subscriptions. It keeps no payload. */
export class EventWait {
  /** Whether `outcomes` is not enough, so that the caller must read the whole fate. */
  needsFate = false;
  /** Called when the last status has arrived. */
  onReady: (() => void) | undefined;
  private readonly began = Date.now();
  private readonly fates = new Map<Target, SubscriptionFate>();
  private readonly open = new Map<Target, () => void>();

  /** @param release gives the wait's quota back */
  constructor(
    readonly located: LocatedEvent,
    readonly targets: readonly Target[],
    private readonly areNamed: boolean,
    private readonly release: () => void,
  ) {}

  get isReady(): boolean {
    return this.open.size === 0;
  }

  /** A subscription whose status has not arrived is `unavailable`. */
  get outcomes(): readonly SubscriptionFate[] {
    return this.targets.map(
      (each) => this.fates.get(each) ?? subscriptionFate(each, undefined, []),
    );
  }

  /** Whether the wait includes an outcome. A stream that is only watched never finishes an event. */
  counts({ isOnlyWatched }: SubscriptionFate): boolean {
    return this.areNamed || !isOnlyWatched;
  }

  /** @param wantsEnd false: the present statuses are enough */
  start(waiter: StatusWaiter, holder: Holder, wantsEnd: boolean): void {
    const asked = { ...this.located.position, wants: wantsEnd ? 'end' : 'changes' } as const;
    for (const target of this.targets) {
      const take = (status: DeliveryStatus) => this.take(target, status, wantsEnd);
      // Only a resend delivers an event that the filter excludes.
      if (!isWanted(target)) this.needsFate = true;
      else this.open.set(target, waiter.wait(holder, target.subscription, asked, take));
    }
  }

  /** Call it in any case. Another call does nothing. */
  close(): void {
    for (const stop of this.open.values()) stop();
    this.release();
  }

  private take(target: Target, status: DeliveryStatus, wantsEnd: boolean): void {
    const checked = checkedStatus(target.subscription, this.located, target.match, status);
    const fate = subscriptionFate(target, checked, []);
    if (wantsEnd && !fate.finished && this.counts(fate)) return;
    const mayBeOtherEvent = Date.parse(status.truncatedAt ?? '') > this.began - CLOCK_SKEW_MS;
    const mayBeRedriven = wantsEnd && fate.state === 'dead-letter' && this.open.size > 1;
    const mayHaveSucceeded = checked.state === 'skipped' || checked.state === 'gap';
    if (status.isCut || mayBeOtherEvent || mayBeRedriven || mayHaveSucceeded || awaitsLog(fate))
      this.needsFate = true;
    this.fates.set(target, fate);
    this.open.get(target)!();
    this.open.delete(target);
    if (this.isReady) this.onReady?.();
  }
}
