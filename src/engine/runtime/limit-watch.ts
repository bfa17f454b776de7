import type { Clock } from '#lib/time/clock.js';
import { flowSettingsOf, type SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { PartitionName } from '../core/checkpoint.js';
import type { Gate, Why } from '../core/gate.js';
import type { Lane } from '../core/lane.js';
import { limitWaitsOf, type LimitWaits } from '../status/limit-waits.js';
import type { DeliveryLog } from './ports.js';
import type { ReadEvent } from './read-event.js';

/**
 * A wait for a condition is reported only after this time. Shorter waits are common, and should not
 * cause a write.
 */
const HELD_AFTER_MS = 5_000;
/** Thousands of subscriptions may wait for hours, so their reports are renewed only this often. */
export const RENEW_HELD_MS = 20_000;
const ORDER_NEWS_EVERY_MS = 60_000;

/**
 * Says how conditions (which stop all attempts of a subscription), limits and debounce affect one
 * lane. Times are Unix milliseconds. A time that is null leaves the stored time unchanged.
 */
export interface LimitReport extends LimitWaits, PartitionName {
  readonly uid: string;
  /** `BacklogFacts` describes this field and the following ones. */
  readonly limitedAt: number | null;
  readonly onlyLimitedAt: number | null;
  readonly heldBy: string | null;
  readonly withoutTenantAt: number | null;
  readonly withoutKeyAt: number | null;
}

interface WatchedLane {
  readonly lane: Lane;
  readonly owner: { readonly name: PartitionName; readonly liveOffset: number };
}

interface WatchedSubscriber {
  readonly state: SubscriptionState;
  readonly busy: number;
  readonly gate: Pick<Gate<never>, 'why' | 'since'>;
}

/**
 * Observes what a subscription's events wait for, and reports it for stats, health and the delivery
 * state of single events. It never affects a delivery.
 */
export class LimitWatch {
  /** The timestamps of the newest events without the tenant or the key that a setting needs. */
  private readonly lacked: Record<'tenant' | 'key', number | null> = { tenant: null, key: null };
  private hasLogged = false;
  /** The value of `lacked.key` in the last report. */
  private reportedKey: number | null = null;
  /** The monotonic time from which `heldReports` may report again. */
  private renewAt = 0;

  constructor(
    private readonly subscriber: WatchedSubscriber,
    private readonly lanes: ReadonlySet<WatchedLane>,
    private readonly services: {
      readonly log: DeliveryLog;
      readonly clock: Pick<Clock, 'monotonicMs'>;
    },
  ) {}

  /**
   * Whether it has logged the warning about events without a tenant or key. A webhook's subscriber
   * then stays in memory, because a new `LimitWatch` would log that warning again.
   */
  get hasWarned(): boolean {
    return this.hasLogged;
  }

  /**
   * Whether an event that lacks a needed key has come since the last report. A report must then be
   * stored even for a subscription without limits, so that its health can warn of such events.
   */
  get hasNews(): boolean {
    return this.lacked.key !== this.reportedKey;
  }

  /**
   * Notes an event without a key, which `ordering: key` cannot order, so that the subscription's
   * health can warn of it.
   */
  lacksOrder({ timestamp }: ReadEvent): void {
    // Update the time only once a minute. Otherwise such events would cost a write every second.
    if (timestamp > (this.lacked.key ?? -Infinity) + ORDER_NEWS_EVERY_MS)
      this.lacked.key = timestamp;
  }

  /**
   * Checks whether an event lacks the tenant or the key that `perTenant`, `perKey` or `debounce`
   * needs. Such events escape the setting, so they are noted for the subscription's health, and the
   * first one is logged.
   */
  check(read: ReadEvent): void {
    const { perTenant, perKey, debounce } = flowSettingsOf(this.subscriber.state);
    if (perTenant && read.event.tenant === undefined) this.lacks(read, 'tenant', 'perTenant');
    if ((perKey || debounce) && read.orderKey === null)
      this.lacks(read, 'key', debounce ? 'debounce' : 'perKey');
  }

  /**
   * A cheaper form of `reports`, for subscriptions without `perTenant`, `perKey` or `debounce`. It
   * returns reports only for the lanes whose events have waited long for a condition (something
   * that stops all attempts of the subscription), and at most once in `RENEW_HELD_MS`.
   */
  heldReports(now: number): readonly LimitReport[] {
    const mono = this.services.clock.monotonicMs();
    if (mono < this.renewAt || this.lanes.size === 0 || !this.longWait) return [];
    this.renewAt = mono + RENEW_HELD_MS;
    return this.reports(now).filter(({ heldBy }) => heldBy !== null);
  }

  /**
   * Returns a report for each lane in memory of what its events wait for. Only this process knows
   * that, so the caller stores the reports for stats and health in other processes.
   * @param now Unix milliseconds
   */
  reports(now: number): readonly LimitReport[] {
    const { state, busy } = this.subscriber;
    const { tenant, key } = this.lacked;
    this.reportedKey = key;
    const lanes = [...this.lanes];
    const keepsUp = !lanes.some(({ lane }) => lane.hasReady(now));
    const { longWait } = this;
    return lanes.map(({ lane, owner }) => {
      const waits = limitWaitsOf(lane);
      const isHeld = waits.limited > 0 || !lane.overflow.isEmpty;
      const isLimited = (waits.limited > 0 && keepsUp) || (isHeld && busy > 0);
      const hasEvents = isHeld || lane.hasReady(now) || lane.position.isBefore(owner.liveOffset);
      const why = hasEvents ? longWait : undefined;
      return {
        uid: state.uid,
        ...owner.name,
        ...waits,
        heldBy: why?.message ?? null,
        limitedAt: isLimited || why?.stalls === false ? now : null,
        onlyLimitedAt: waits.limited > 0 && keepsUp ? now : null,
        // A producer may set a future timestamp, so the reported times are capped at `now`.
        withoutTenantAt: tenant && Math.min(tenant, now),
        withoutKeyAt: key && Math.min(key, now),
      };
    });
  }

  private get longWait(): Why | undefined {
    const { busy, gate } = this.subscriber;
    const isLong = this.services.clock.monotonicMs() - gate.since >= HELD_AFTER_MS;
    return isLong && busy === 0 ? gate.why : undefined;
  }

  private lacks({ timestamp }: ReadEvent, what: 'tenant' | 'key', setting: string): void {
    const { kind, id } = this.subscriber.state;
    if (this.lacked[what] === null)
      this.services.log.warn(
        `The ${kind} ${id} has ${setting}, which does not apply to its events without a ${what}. Publish them with one.`,
        { id, did: `got events without the ${what} that a setting needs` },
      );
    this.hasLogged = true;
    this.lacked[what] = Math.max(this.lacked[what] ?? 0, timestamp);
  }
}
