import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { CoveredLane, LaneRow, PendingRecord } from '../core/checkpoint.js';
import type { ReconciledState } from '../core/reconcile.js';
import { coveredRow, maySleep, needsRow, obeys } from '../core/sleeping-lane.js';
import { definitionIn, startIn, type KnownSubscription } from './known-subscriptions.js';
import type { LaneOwner } from './lane-owner.js';
import { OwnedLane, type ReadingOwner } from './owned-lane.js';
import type { ReadEvent } from './read-event.js';
import type { Subscriber } from './subscriber.js';
import type { TopicSubscribers } from './topic-subscribers.js';

/**
 * A lane with `perTenant`, `perKey` or `debounce` stays in memory this many times longer. Only a
 * lane in memory reports on its limits, so it has to stay for several reports.
 */
const LONGER_WITH_LIMITS = 10;

/** One checkpoint of a partition stores at most this many proofs (entries of `covered_lanes`). */
const COVERED_AT_ONCE = 200;

/** The lanes' partition. */
interface Partition extends ReadingOwner {
  /** The stored floor. */
  readonly floor: number;
  readonly services: LaneOwner['services'] & {
    /**
     * Whether the rate limit allows building one more lane that no event needs yet. Each call
     * counts against that limit.
     */
    readonly mayWake: () => boolean;
  };
  /** Requests a checkpoint. */
  changed(): void;
}

/** The stored state of a subscription in a partition. */
interface StoredLane {
  readonly row?: LaneRow | undefined;
  readonly pending: PendingRecord[];
}

/**
 * The lanes of an owned partition, one for each subscription. A lane without unfinished events is
 * evicted from memory: it "sleeps". It "wakes", which means that it is built again, when an event
 * or a request concerns it (docs/design/engine.md#lanes-that-sleep).
 *
 * Most sleeping lanes are "covered": their position is the partition's floor (its lowest unsettled
 * offset), and they have applied their subscription's present filter. A covered lane is in none of
 * the collections here, and has no row in `lanes`. The store keeps only a "proof" for it: an entry
 * in `covered_lanes` which says that the floor applies to this lane, and with which filter
 * (docs/design/engine.md#lanes-that-sleep).
 */
export class PartitionLanes {
  /** The lanes that may have events or changes. Checkpoints skip all other lanes. */
  readonly active = new Set<OwnedLane>();
  /**
   * Set during a handover. Says whether a newly built lane of this subscriber must not start
   * attempts.
   */
  holds: ((subscriber: Subscriber) => boolean) | undefined;
  /**
   * Subscriptions that have left the topic. If one returns, its lane is built at once, to replace
   * its outdated proof in the store.
   */
  readonly left = new Set<string>();
  private readonly awake = new Map<string, OwnedLane>();
  /**
   * The rows of sleeping lanes that are not covered. Undefined means that the lane has no stored
   * state, and is at its subscription's start.
   */
  private readonly sleeping = new Map<string, LaneRow | undefined>();
  /**
   * Sleeping lanes that must wake to read or to apply a change, in the order in which they will.
   */
  private readonly due = new Set<string>();
  /** The proofs that are not stored yet. */
  private readonly unsaved = new Map<string, CoveredLane>();
  /**
   * The subscriptions that have not been passed to `add` yet, each with the filter revision of its
   * proof, if it has one.
   */
  private readonly unstarted = new Map<string, number | undefined>();
  private isCleared = false;
  /** Stored state of subscriptions that this process does not know yet. */
  private readonly unattached = new Map<string, StoredLane>();

  constructor(
    private readonly owner: Partition,
    private readonly subscribers: TopicSubscribers,
    { lanes, covered, pending: rows }: ReconciledState,
  ) {
    const { unattached, unstarted } = this;
    for (const row of lanes) unattached.set(row.subscriptionUid, { row, pending: [] });
    for (const [uid, pending] of Map.groupBy(rows, ({ subscriptionUid }) => subscriptionUid))
      unattached.set(uid, { ...unattached.get(uid), pending });
    const mark = Symbol();
    for (const { uids, filterRevision } of covered) {
      const row = coveredRow('', filterRevision);
      for (const uid of uids) {
        const known = subscribers.get(uid);
        if (known === undefined) continue;
        known.provenIn = mark;
        // Nearly all covered lanes can simply stay asleep. Only the exceptions need `add`.
        if (
          known.awake ||
          unattached.has(uid) ||
          !obeys(row, definitionIn(known.state, owner.name.topic))
        )
          unstarted.set(uid, filterRevision);
      }
    }
    for (const known of subscribers)
      if (known.provenIn !== mark) unstarted.set(known.state.uid, undefined);
  }

  get size(): number {
    return this.subscribers.size - this.unstarted.size;
  }

  /**
   * The subscriptions that a new owner must `add` before it reads. Those whose lanes can stay out
   * of memory with their stored state unchanged are left out, which keeps the start cheap.
   */
  *toStart(): Iterable<KnownSubscription> {
    for (const uid of this.unstarted.keys()) yield this.subscribers.get(uid)!;
  }

  get hasProofs(): boolean {
    return this.unsaved.size > 0;
  }

  /**
   * Returns the entries for `covered_lanes` that the next checkpoint should store. Each such
   * "proof" says that the partition's floor is also the position of an evicted lane, which then
   * needs no row of its own. Pass them to `proofsStored` once they are stored.
   */
  nextProofs(): readonly CoveredLane[] {
    const proofs: CoveredLane[] = [];
    for (const proof of this.unsaved.values()) if (proofs.push(proof) === COVERED_AT_ONCE) break;
    return proofs;
  }

  proofsStored(proofs: readonly CoveredLane[]): void {
    for (const proof of proofs)
      if (this.unsaved.get(proof.subscriptionUid) === proof)
        this.unsaved.delete(proof.subscriptionUid);
  }

  get awakeCount(): number {
    return this.awake.size;
  }

  get allAwake(): readonly OwnedLane[] {
    return [...this.awake.values()];
  }

  /**
   * The subscriptions whose lanes are evicted from memory, and get their events from the
   * partition's shared reader. If that reader skips lost events, each of them needs a record of the
   * gap.
   */
  *liveSleepers(): Iterable<string> {
    for (const { state } of this.subscribers)
      if (!this.awake.has(state.uid) && this.followsLive(state.uid)) yield state.uid;
  }

  ifAwake(uid: string): OwnedLane | undefined {
    return this.awake.get(uid);
  }

  followsLive(uid: string): boolean {
    if (this.isCovered(uid)) return true;
    return this.awake.get(uid)?.followsLive ?? this.sleeping.get(uid)?.fromOffset === null;
  }

  /**
   * Returns the first offset that an evicted ("sleeping") lane has not seen, so that a queue can
   * tell whether it has unread events without building the lane. Returns undefined if the lane is
   * in memory or has not been added yet.
   */
  sleepsAt(uid: string): number | undefined {
    const { owner } = this;
    if (!this.sleeping.has(uid)) return this.isCovered(uid) ? owner.liveOffset : undefined;
    const row = this.sleeping.get(uid);
    if (row === undefined) return startIn(this.subscribers.get(uid)!.state, owner).startOffset;
    return row.fromOffset ?? owner.liveOffset;
  }

  /**
   * Builds an evicted lane again if it has a backlog to read or a changed definition to apply. A
   * queue calls this when it needs its jobs now, so the rate limit `mayWake` does not apply.
   */
  wakeIfBehind(uid: string): void {
    if (this.due.has(uid) || !this.followsLive(uid)) this.wake(uid);
  }

  /**
   * Returns a subscription's lane, and builds it again if it was evicted from memory. Returns
   * undefined if the subscription has no lane here yet.
   */
  wake(uid: string): OwnedLane | undefined {
    const isCovered = this.isCovered(uid);
    if (!isCovered && !this.sleeping.has(uid)) return this.awake.get(uid);
    const { subscriber, state } = this.subscribers.get(uid)!;
    const row = isCovered ? this.rowOfCovered(state) : this.sleeping.get(uid);
    return this.open(subscriber, row, []);
  }

  /**
   * Returns the subscription's lane to which the partition's shared reader should offer this event,
   * or undefined if there is none. An evicted lane is built again only for an event that matches
   * its filter.
   */
  wakeFor(known: KnownSubscription, read: ReadEvent): OwnedLane | undefined {
    const { uid } = known.state;
    const awake = this.awake.get(uid);
    if (awake !== undefined || !(this.followsLive(uid) || this.due.has(uid))) return awake;
    const { matcher } = known.subscriber.topics.get(this.owner.name.topic)!;
    return matcher.matches(this.owner.topicId, read) ? this.wake(uid) : undefined;
  }

  /**
   * Call this before a subscription is put into the topic's `subscribers`. Until `add`, it would
   * otherwise count as an evicted lane that has seen all events so far, and miss those since its
   * start.
   */
  expect(uid: string): void {
    this.unstarted.set(uid, undefined);
  }

  /**
   * Adds the lane of a subscription that `toStart` has listed or `expect` has announced. The lane
   * is built now only if it needs to be, for example because it has pending records. Otherwise it
   * starts out evicted.
   */
  add(known: KnownSubscription): void {
    const { state } = known;
    const { uid } = state;
    const proven = this.unstarted.get(uid);
    const { row: stored, pending = [] } = this.unattached.get(uid) ?? {};
    this.unstarted.delete(uid);
    this.unattached.delete(uid);
    known.awake?.partitionGained();
    const row = proven === undefined ? stored : this.rowOfCovered(state, proven);
    if (this.left.delete(uid) || pending.length > 0 || !this.maySleep(row))
      this.open(known.subscriber, row, pending);
    else if (row === undefined && this.startsAtFloor(state))
      this.putToSleep(state, this.rowOfCovered(state), false);
    else this.putToSleep(state, row, proven !== undefined);
    this.wakeInTurn(known);
  }

  /**
   * Queues an evicted lane to be built again if it must apply a pause, a resume or a new filter.
   * Call this before the new state becomes visible anywhere. A lane without a row of its own is
   * built from the subscription's present state, so if that happened in between, it would claim to
   * have applied the change already.
   */
  willChange(state: SubscriptionState, former: SubscriptionState): void {
    const row = this.isCovered(state.uid)
      ? this.rowOfCovered(former)
      : this.sleeping.get(state.uid);
    if (row && !obeys(row, definitionIn(state, this.owner.name.topic)))
      this.makeDue(state.uid, row);
  }

  /**
   * Builds an evicted lane that has events to read or a changed definition to apply (it is in
   * `due`). That happens now if the rate limit `mayWake` allows it or workers are polling, and
   * otherwise later through `toWake`. Without that limit, an import, a new partition or a new topic
   * of the portal would build all lanes at once.
   */
  wakeInTurn({ state: { uid }, isAsked }: KnownSubscription): void {
    if (this.due.has(uid) && (isAsked || this.owner.services.mayWake())) this.wake(uid);
  }

  /** Builds a lane from stored state, and starts it. */
  open(
    subscriber: Subscriber,
    row: LaneRow | undefined,
    pending: readonly PendingRecord[],
  ): OwnedLane {
    const { uid } = subscriber.state;
    const owned = new OwnedLane(this.owner, subscriber, row);
    owned.isHeld = this.holds?.(subscriber) === true;
    const now = this.owner.services.clock.monotonicMs();
    // Restore leased events first, so that each stays first in its key, even ahead of a manual
    // retry with a lower offset. A follower must stay behind the jobs before it, which may have failed.
    const rank = ({ lease }: PendingRecord): number => (lease && !lease.follows ? 0 : 1);
    const inOrder = pending.toSorted(
      (one, other) => rank(one) - rank(other) || one.offset - other.offset,
    );
    for (const one of inOrder) owned.lane.restore(one, now);
    // An unsaved entry for `covered_lanes` says that the lane is at the partition's floor, so it
    // must not be stored after a newer row of the lane. Drop the entry, and let the lane store its
    // position in a row.
    if (this.unsaved.delete(uid)) owned.lane.checkpoints.saveRow();
    this.sleeping.delete(uid);
    this.due.delete(uid);
    this.awake.set(uid, owned);
    subscriber.awakeLanes += 1;
    owned.start();
    subscriber.pump();
    return owned;
  }

  /** Keeps the pending record of a manual retry until this process knows its subscription. */
  keepUnattached(one: PendingRecord): void {
    this.unattached.getOrInsert(one.subscriptionUid, { pending: [] }).pending.push(one);
  }

  /**
   * Evicts the lanes that have been idle for long enough. A lane is `active` until its last
   * checkpoint is confirmed, so this may run at any moment.
   * @param now monotonic milliseconds
   */
  sleep(now: number): void {
    const { sleepAfterMs } = this.owner.services.laneLimits;
    if (this.holds !== undefined) return;
    for (const [uid, owned] of this.awake) {
      const afterMs = sleepAfterMs * (owned.subscriber.hasFlowControl ? LONGER_WITH_LIMITS : 1);
      if (this.active.has(owned) || now - owned.idleSince < afterMs) continue;
      const row = owned.wholeRow(this.owner.floor);
      if (row === undefined || !this.maySleep(row)) continue;
      const { state } = this.subscribers.get(uid)!;
      if (!obeys(row, definitionIn(state, this.owner.name.topic))) continue;
      this.close(uid);
      const { hasRow } = owned.lane.checkpoints;
      // The row says which order the lane's `deferred` rows keep.
      if (hasRow && owned.subscriber.delayed.hasRows) this.sleeping.set(uid, row);
      else this.putToSleep(state, row, !hasRow);
    }
  }

  /**
   * Yields the subscriptions whose evicted lanes have events to read or a changed definition to
   * apply. The caller should `wake` each, which builds the lane again. This stops when the rate
   * limit `mayWake` is used up, and during a handover.
   */
  *toWake(): Iterable<string> {
    for (const uid of this.due) {
      if (this.holds !== undefined || !this.owner.services.mayWake()) return;
      yield uid;
    }
  }

  remove(uid: string): void {
    // Forget the stored position. The floor moves on, so a subscription that returns would
    // otherwise miss events. It reads from its start instead.
    for (const each of [this.unattached, this.unstarted, this.sleeping, this.due, this.unsaved])
      each.delete(uid);
    this.close(uid);
  }

  /** Removes all lanes, because the partition is lost. */
  clear(): void {
    this.isCleared = true;
    for (const each of [this.sleeping, this.due, this.unsaved]) each.clear();
    for (const uid of this.awake.keys()) this.close(uid);
  }

  private isCovered(uid: string): boolean {
    const isListed = this.awake.has(uid) || this.sleeping.has(uid) || this.unstarted.has(uid);
    return !isListed && !this.isCleared && this.subscribers.has(uid);
  }

  private rowOfCovered(
    state: SubscriptionState,
    filterRevision = definitionIn(state, this.owner.name.topic).filterRevision,
  ): LaneRow {
    return coveredRow(state.uid, filterRevision, startIn(state, this.owner).startOffset);
  }

  /**
   * Whether a new subscription can use the partition's floor as its position right away, so that
   * its lane need not be built. That requires that it has missed no event, and that a new owner
   * that reads from the floor would give it no event from before its start.
   */
  private startsAtFloor(state: SubscriptionState): boolean {
    const { floor, liveOffset } = this.owner;
    const { startOffset, startEpoch = -1 } = startIn(state, this.owner);
    if (state.status !== 'active' || startOffset !== floor || floor !== liveOffset) return false;
    // A newer leader may have truncated the log, and then written other events up to the same
    // offset.
    const epoch = this.owner.leaderEpochOf(floor - 1);
    return floor === 0 || startEpoch < 0 || (epoch >= 0 && epoch <= startEpoch);
  }

  private maySleep(row: LaneRow | undefined): boolean {
    if (row === undefined) return true;
    const { kind, isAsked } = this.subscribers.get(row.subscriptionUid)!;
    // A queue that workers poll reads its backlog even while paused, so that users can count its
    // jobs.
    if (isAsked && row.fromOffset !== null) return false;
    return maySleep(row, this.owner.floor, kind.isPulled);
  }

  /**
   * Notes what is needed to build a lane later that is not kept in memory. A lane that has events
   * to read or a changed definition to apply is queued to be built soon.
   * @param isProven whether the store already lists the lane in `covered_lanes`, as being at the
   *   partition's floor, and has no row for it in `lanes`
   */
  private putToSleep(state: SubscriptionState, row: LaneRow | undefined, isProven: boolean): void {
    const { uid } = state;
    if (row === undefined || !obeys(row, definitionIn(state, this.owner.name.topic)))
      this.makeDue(uid, row);
    // The queue searches for due rows by itself, so the lane need not ask for that when it wakes.
    else if (needsRow(row)) this.sleeping.set(uid, { ...row, hasDelayed: undefined });
    else if (!isProven) {
      this.unsaved.set(uid, { subscriptionUid: uid, filterRevision: row.filterRevision });
      this.owner.changed();
    }
  }

  private makeDue(uid: string, row: LaneRow | undefined): void {
    this.sleeping.set(uid, row);
    this.due.add(uid);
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
