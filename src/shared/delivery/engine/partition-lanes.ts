import { groupBy } from '#common/collections/group-by.js';
import type { LaneRow, PendingRecord } from '../core/checkpoint.js';
import type { ReconciledState } from '../core/reconcile.js';
import { asleep, followsLive, obeys, rowOf, type SleepingLane } from '../core/sleeping-lane.js';
import type { KnownSubscription } from './known-subscriptions.js';
import type { LaneOwner } from './lane-owner.js';
import { OwnedLane } from './owned-lane.js';
import type { ReadEvent } from './read-event.js';
import type { Subscriber } from './subscriber.js';
import type { TopicSubscribers } from './topic-subscribers.js';

/** Only a lane that is awake reports its limits, so such a lane waits for several reports. */
const LONGER_WITH_LIMITS = 10;

/** The stored state of a subscription in a partition. */
interface StoredLane {
  readonly row?: LaneRow | undefined;
  readonly pending: PendingRecord[];
}

/**
 * The lanes of an owned partition. A lane without unfinished events sleeps: only a few numbers
 * remain, and whatever concerns the lane builds it again. Sleeping stores nothing (ADR 262).
 */
export class PartitionLanes {
  /** The lanes that may have events or changes. Checkpoints skip all other lanes. */
  readonly active = new Set<OwnedLane>();
  /** During a handover: whether a lane that appears must start no attempt. */
  holds: ((subscriber: Subscriber) => boolean) | undefined;
  private readonly awake = new Map<string, OwnedLane>();
  private readonly sleeping = new Map<string, SleepingLane>();
  /** Stored state of subscriptions that this process does not know yet. */
  private readonly unattached = new Map<string, StoredLane>();

  /** @param rowCounts the pending records that counted against each limit at the acquisition */
  constructor(
    private readonly owner: LaneOwner & { readonly floor: number },
    private readonly subscribers: TopicSubscribers,
    { lanes, pending: rows }: ReconciledState,
    private readonly rowCounts: ReadonlyMap<string, number>,
  ) {
    const { unattached } = this;
    for (const row of lanes) unattached.set(row.subscriptionUid, { row, pending: [] });
    for (const [uid, pending] of groupBy(rows, ({ subscriptionUid }) => subscriptionUid))
      unattached.set(uid, { ...unattached.get(uid), pending });
  }

  get size(): number {
    return this.awake.size + this.sleeping.size;
  }

  get allAwake(): readonly OwnedLane[] {
    return [...this.awake.values()];
  }

  /** The subscriptions whose lanes sleep and follow the live reader. */
  *liveSleepers(): Iterable<string> {
    for (const [uid, lane] of this.sleeping) if (followsLive(lane)) yield uid;
  }

  ifAwake(uid: string): OwnedLane | undefined {
    return this.awake.get(uid);
  }

  followsLive(uid: string): boolean {
    const sleeping = this.sleeping.get(uid);
    return sleeping ? followsLive(sleeping) : this.awake.get(uid)?.followsLive === true;
  }

  /** A subscription's lane, which wakes if it sleeps; undefined: it has none here yet. */
  wake(uid: string): OwnedLane | undefined {
    const sleeping = this.sleeping.get(uid);
    if (sleeping === undefined) return this.awake.get(uid);
    return this.open(this.subscribers.get(uid)!.subscriber, rowOf(sleeping, uid), [], 0);
  }

  /** The lane to offer a live event to. A sleeping lane wakes only for an event that matches. */
  wakeFor(known: KnownSubscription, read: ReadEvent): OwnedLane | undefined {
    const { uid } = known.state;
    const awake = this.awake.get(uid);
    if (awake !== undefined || !this.followsLive(uid)) return awake;
    const { matcher } = known.subscriber.topics.get(this.owner.name.topic)!;
    return matcher.matches(this.owner.topicId, read) ? this.wake(uid) : undefined;
  }

  /** Adds a subscription that is new, or that this process learns of late. */
  add(known: KnownSubscription): void {
    const { uid } = known.state;
    if (this.awake.has(uid) || this.sleeping.has(uid)) return;
    const { row, pending = [] } = this.unattached.get(uid) ?? {};
    this.unattached.delete(uid);
    known.awake?.partitionGained();
    const isEmpty = pending.length === 0 && !this.rowCounts.get(uid);
    if (!isEmpty || !this.putToSleep(known, row)) this.open(known.subscriber, row, pending);
  }

  /** Wakes a sleeping lane that must apply a pause, its end, or a new filter. */
  update(known: KnownSubscription): void {
    const { uid } = known.state;
    const sleeping = this.sleeping.get(uid);
    if (sleeping && !obeys(sleeping, known.definitionIn(this.owner.name.topic))) this.wake(uid);
  }

  /** Builds a lane from stored state, and starts it. */
  open(
    subscriber: Subscriber,
    row: LaneRow | undefined,
    pending: readonly PendingRecord[],
    rows = this.rowCounts.get(subscriber.state.uid) ?? 0,
  ): OwnedLane {
    const { uid } = subscriber.state;
    const owned = new OwnedLane(this.owner, subscriber, { row, rows });
    owned.isHeld = this.holds?.(subscriber) === true;
    const now = this.owner.services.clock.monotonicMs();
    // A leased event keeps its key, even before a redriven one with a lower offset.
    const rank = ({ lease }: PendingRecord): number => (lease === undefined ? 1 : 0);
    const inOrder = pending.toSorted(
      (one, other) => rank(one) - rank(other) || one.offset - other.offset,
    );
    for (const one of inOrder) owned.lane.restore(one, now);
    this.sleeping.delete(uid);
    this.awake.set(uid, owned);
    subscriber.awakeLanes += 1;
    owned.start();
    subscriber.pump();
    return owned;
  }

  /** Keeps a redriven row until this process knows its subscription. */
  keepUnattached(one: PendingRecord): void {
    const stored: StoredLane = this.unattached.get(one.subscriptionUid) ?? { pending: [] };
    stored.pending.push(one);
    this.unattached.set(one.subscriptionUid, stored);
  }

  /**
   * Lets the lanes sleep that have been idle for long enough. A lane is `active` until its last
   * checkpoint is confirmed, so this may run at any moment. @param now monotonic milliseconds
   */
  sleep(now: number): void {
    const { sleepAfterMs } = this.owner.services.laneLimits;
    if (sleepAfterMs === Infinity || this.holds !== undefined) return;
    for (const [uid, owned] of this.awake) {
      const afterMs = sleepAfterMs * (owned.subscriber.hasFlowControl ? LONGER_WITH_LIMITS : 1);
      if (this.active.has(owned) || now - owned.idleSince < afterMs) continue;
      const row = owned.wholeRow(this.owner.floor);
      if (this.putToSleep(this.subscribers.get(uid)!, row)) this.close(uid);
    }
  }

  remove(uid: string): void {
    // Forget the stored position. The floor moves on, so a subscription that returns would
    // otherwise miss events. It reads from its start instead.
    this.unattached.delete(uid);
    this.sleeping.delete(uid);
    this.close(uid);
  }

  /** Removes all lanes, because the partition is lost. */
  clear(): void {
    for (const uid of this.awake.keys()) this.close(uid);
    this.sleeping.clear();
  }

  private putToSleep(known: KnownSubscription, row: LaneRow | undefined): boolean {
    const { name, floor, services } = this.owner;
    const lane = services.laneLimits.sleepAfterMs < Infinity && row && asleep(row, floor);
    if (!lane || !obeys(lane, known.definitionIn(name.topic))) return false;
    this.sleeping.set(known.state.uid, lane);
    return true;
  }

  private close(uid: string): void {
    const owned = this.awake.get(uid);
    if (owned === undefined) return;
    owned.close();
    owned.subscriber.awakeLanes -= 1;
    this.active.delete(owned);
    this.awake.delete(uid);
  }
}
