import { startOffsetOf, type PassedOffsets } from '#kits/subscriptions/domain/delivery-status.js';
import { newestRevision, rematchOffset } from '#kits/subscriptions/domain/subscription-matcher.js';
import { ownedBy, type Holder } from '#lib/quota/quota.js';
import type { BehindReason } from '#model/deliveries/delivery-shapes.js';
import { priorityOf } from '#model/events/priority.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { nameOf, type LaneRow, type StoredSeek } from '../core/checkpoint.js';
import type { Delivery } from '../core/delivery.js';
import type { Lane, LaneSetup } from '../core/lane.js';
import type { Offer } from '../core/lane/lane-options.js';
import type { PendingShare } from '../core/lane/pending-budget.js';
import { rangeOf } from '../core/overflow/overflow-range.js';
import type { CatchUpReader } from './catch-up-reader.js';
import { CatchUp, type CatchUpLane } from './catch-up.js';
import type { SubscriptionDecoding } from './decoding.js';
import { startIn } from './known-subscriptions.js';
import type { LaneOwner } from './lane-owner.js';
import { OverflowReader } from './overflow-reader.js';
import { ReadEvent } from './read-event.js';
import { hasStaleRecord } from './record-loader.js';
import type { SubscriberTopic } from './subscriber-topic.js';
import type { Subscriber, SubscriberLane } from './subscriber.js';
import { keyRuleOf } from '#model/subscriptions/flow-settings.js';

/** A partition, with the reader that its lanes share while they are in catch-up reading. */
export type ReadingOwner = LaneOwner & { readonly behind: CatchUpReader };

/**
 * A lane: one subscription in one partition that this process owns. This class connects the pure
 * rules in `Lane` to the partition's readers and checkpoints, and to the subscriber.
 */
export class OwnedLane implements SubscriberLane, CatchUpLane {
  readonly lane: Lane;
  /** The number of running attempts. */
  inFlight = 0;
  /** Set during a handover, so that the lane starts no further attempt. Unrelated to held deliveries. */
  isHeld = false;
  /** When a checkpoint last found the lane idle, in monotonic milliseconds. */
  idleSince = Infinity;
  private readonly topic: SubscriberTopic;
  private readonly budget: PendingShare;
  private readonly catchUp: CatchUp;
  /**
   * Reads the lane's overflow ranges: the events of limited tenants or keys that were left in the
   * log. Created on demand, because most lanes never have such a range.
   */
  private overflowReader: OverflowReader | undefined;
  private missedEvents: { close(): void } | undefined;
  private closed = false;
  /** The bytes that this lane has taken from the quota `look_ahead_bytes`. */
  private lookAheadBytes = 0;
  private holder: Holder | undefined;
  /**
   * Whether the quota allowed more look-ahead at the last `countLookAhead`. The answer is cached:
   * if it could change without the catch-up reader noticing, requests would wait for a reader that
   * has stopped.
   */
  private mayLookAhead = true;

  constructor(
    readonly owner: ReadingOwner,
    readonly subscriber: Subscriber,
    row: LaneRow | undefined,
  ) {
    this.topic = subscriber.topics.get(owner.name.topic)!;
    const { state } = this;
    this.budget = subscriber.budget.share();
    const setup: LaneSetup = {
      subscriptionUid: state.uid,
      topicId: owner.topicId,
      ordered: () => subscriber.ordered,
      keyRule: () => keyRuleOf(subscriber.orderRules),
      takesTurns: () => subscriber.takesTurns,
      hasPriorities: () => subscriber.hasPriorities,
      mayLookAhead: () => this.mayLookAhead,
      failureShare: () => subscriber.failureShare,
      debounce: {
        settings: () => subscriber.debounce,
        log: () => (subscriber.mayRead ? owner : undefined),
        now: () => owner.services.clock.now().getTime(),
        onSuperseded: () => {
          subscriber.countSuperseded(state.topic);
          owner.laneChanged(state.uid);
        },
      },
      schedule: () => subscriber.schedule,
      budget: this.budget,
      groups: subscriber.groups,
      limits: owner.services.laneLimits,
      summarise: (delivery) => this.eventOf(delivery).summary,
      outcomeOf: subscriber.outcomesOf?.(this),
      keeper: subscriber.delayed,
      row,
      ...startIn(state, owner),
      liveOffset: owner.liveOffset,
      filterRevision: newestRevision(state),
    };
    this.lane = subscriber.createLane(setup, owner.name.partition, state.topic);
    this.catchUp = new CatchUp(this, owner.behind);
    subscriber.attach(this);
  }

  /**
   * Starts the lane, including any catch-up reading. Call it once all pending records are restored.
   */
  start(): void {
    this.lane.followClock(this.owner.services.clock.now().getTime());
    this.subscriber.restored?.(this);
    this.lane.restored(this.owner.liveOffset);
    this.subscriptionChanged();
  }

  get mayDeliver(): boolean {
    return !this.closed && !this.isHeld && this.owner.mayDeliver;
  }

  get state(): SubscriptionState {
    return this.topic.state;
  }

  get tenant(): string | null {
    return this.subscriber.state.tenant;
  }

  get decoding(): SubscriptionDecoding {
    return this.topic.decoding;
  }

  get followsLive(): boolean {
    return this.lane.position.followsLive;
  }

  /**
   * Whether the lane may count as idle, so that checkpoints skip it, although it has unfinished
   * events. That requires that none of its rules needs to see every checkpoint, or every move of
   * its position.
   */
  get mayIdle(): boolean {
    return this.subscriber.wakesLanes && this.lane.overflow.isEmpty;
  }

  /**
   * Whether the lane is only waiting for something that will call `laneChanged` when it happens,
   * such as a retry becoming due or records arriving. Checkpoints need not look at the lane until
   * then.
   */
  private get onlyWaits(): boolean {
    const { checkpoints, position } = this.lane;
    if (!this.mayIdle || this.inFlight > 0 || !this.mayDeliver) return false;
    if (!checkpoints.isReviewed || !this.lane.delays.isReviewed) return false;
    if (position.followsLive) return position.liveBound === undefined;
    return this.subscriber.mayStopReading || this.subscriber.sendsNothing || this.catchUp.isReading;
  }

  /**
   * Whether checkpoints and the live reader's slices may skip the lane until it reports a change.
   */
  get isIdle(): boolean {
    const { checkpoints, position } = this.lane;
    if (this.onlyWaits) return true;
    if (!checkpoints.isIdle) return false;
    if (!this.lane.overflow.isEmpty && !this.subscriber.mayStopReading) return false;
    return position.followsLive ? position.liveBound === undefined : this.subscriber.mayStopReading;
  }

  /**
   * The offsets that the lane has finished with. A seek stores them, so that the status of these
   * events can still be told after the lane has moved. They end where the lane began to use an
   * outdated filter.
   */
  get passed(): PassedOffsets {
    const { state } = this;
    const { topicId, name } = this.owner;
    const { position, overflow } = this.lane;
    const { until, except } = position.settledOffsets();
    const offset = Math.max(until, position.fromOffset ?? 0);
    const matched = { topicId, offset, filterRevision: position.filterRevision };
    const start = startOffsetOf(state, { ...name, topicId });
    const stored = overflow.toStored();
    const mixed = stored && rangeOf(stored.all);
    return { start, until: rematchOffset(state, name.partition, matched), except, mixed };
  }

  /**
   * Returns the lane's row for the `lanes` table if the lane could be built again from that row
   * alone, and otherwise undefined. Only a lane with such a row may be evicted from memory.
   * @param floor the partition's stored floor
   */
  wholeRow(floor: number): LaneRow | undefined {
    const isEmpty = !this.closed && this.inFlight === 0;
    return isEmpty && !this.subscriber.keepsLanesAwake ? this.lane.wholeRow(floor) : undefined;
  }

  /**
   * Makes the next checkpoint store that the event at this offset has finished, for a request that
   * asks for its status.
   * @returns false if the event has no unsaved result
   */
  savesEnd(offset: number): boolean {
    if (!this.lane.checkpoints.savesEnd(offset)) return false;
    this.owner.laneChanged(this.lane.subscriptionUid);
    return true;
  }

  /**
   * Prepares the lane for a checkpoint, and lets its readers continue.
   * @param readBefore a monotonic time. Unfinished deliveries that were read before it must stop
   *   holding back the partition's floor. See `Lane.review`.
   */
  review(readBefore: number): void {
    this.lane.review(readBefore, this.owner.liveOffset);
    this.lane.checkpoints.detachOld(readBefore);
    this.countLookAhead();
    if (!this.followsLive && this.subscriber.mayRead) this.progressed();
    else this.feedOverflow();
  }

  /**
   * A lane reads ahead in a backlog to find the events of other tenants and keys. This charges the
   * memory used for that to the quota that the process's lanes share, and decides whether the lane
   * may read further ahead.
   */
  countLookAhead(): void {
    const held = this.closed ? 0 : this.lane.lookAheadBytes;
    if (held === 0 && this.lookAheadBytes === 0) return;
    const { name, services } = this.owner;
    const { state, isDown } = this.subscriber;
    const own = [`subscription ${state.id}`, `partition ${nameOf(name)}`];
    // All receivers that are down share one part of the quota, so that any number of them leaves
    // capacity for the healthy ones.
    const holder = isDown ? ['receivers that are down', ...ownedBy(state.tenant, ...own)] : own;
    services.lookAhead.add(this.holder ?? holder, -this.lookAheadBytes);
    services.lookAhead.add(holder, held);
    this.holder = holder;
    this.lookAheadBytes = held;
    this.mayLookAhead = held === 0 || services.lookAhead.allows(holder);
  }

  /** The event of a delivery. Its record must be in memory. */
  eventOf({ record, topicId, offset }: Delivery): ReadEvent {
    if (record === undefined) throw new Error('The record is not loaded.');
    if (record instanceof ReadEvent) return record;
    const { topic, partition } = this.owner.name;
    return ReadEvent.at(record, { topic, partition, topicId, offset });
  }

  dropStaleRecord(delivery: Delivery, now: number, alsoFailed?: boolean): void {
    if (hasStaleRecord(delivery, now, alsoFailed)) delivery.unload(this.eventOf(delivery).summary);
    // The record that is about to be loaded counts as loaded now. A rate limit cancels an attempt
    // after a slow load, and the next attempt would otherwise load again.
    if (delivery.record === undefined) delivery.loadedAt = now;
  }

  /**
   * Offers an event to the lane if it matches. After a batch of records, pass the matching events
   * to `detachIfFew`, so that they do not keep Kafka's whole response in memory.
   * @param readAt when the event was read, in monotonic milliseconds
   * @returns whether the event matches the subscription
   */
  offer(read: ReadEvent, readAt: number): boolean {
    const offer = this.offerOf(read);
    if (offer !== undefined) this.lane.offer(offer, readAt);
    return offer !== undefined;
  }

  /**
   * Converts an event to the form that the lane takes. Returns undefined if the event does not
   * match the subscription.
   */
  offerOf(read: ReadEvent): Offer | undefined {
    if (!this.topic.matcher.matches(this.owner.topicId, read)) return undefined;
    const { offset } = read;
    const { orderRules, hasFlowControl, limitWatch } = this.subscriber;
    const recordKey = read.orderKeyUnder(this.lane.orderChange.rules);
    // A tenant's overflow range must still find its events after a webhook has switched to batches,
    // which do not serve tenants round-robin.
    const needsTenant = this.subscriber.takesTurns || this.lane.overflow.hasTenants;
    const tenant = needsTenant ? read.event.tenant : undefined;
    const needsPriority = this.subscriber.hasPriorities || this.lane.overflow.hasLevels;
    const priority = needsPriority ? priorityOf(read.event) : undefined;
    if (hasFlowControl) limitWatch.check(read);
    if (orderRules.ordering === 'key' && recordKey === null) limitWatch.lacksOrder(read);
    const first = this.subscriber.refusalOf(read) ?? this.subscriber.firstDue(read);
    const due = typeof first === 'number' ? first : null;
    const fault = typeof first === 'number' ? undefined : (first ?? undefined);
    return { offset, recordKey, tenant, priority, record: read, due, fault };
  }

  /**
   * Reads events that were left in the log (in overflow ranges) because their tenant or key was at
   * its limit, as far as that tenant or key now has free capacity in the lane.
   */
  feedOverflow(): void {
    if (!this.lane.overflow.isEmpty) (this.overflowReader ??= new OverflowReader(this)).begin();
  }

  attemptStarted(): void {
    this.inFlight += 1;
    if (this.inFlight === 1) this.owner.laneChanged(this.lane.subscriptionUid);
  }

  attemptEnded(): void {
    this.inFlight -= 1;
    this.deliveryEnded();
  }

  /** Called when a delivery has changes to store, and may have freed capacity for other events. */
  deliveryEnded(): void {
    this.owner.attemptEnded();
    this.progressed();
  }

  /** Includes the lane in the next checkpoint, and starts or wakes the lane's own readers. */
  progressed(): void {
    this.owner.laneChanged(this.lane.subscriptionUid);
    this.catchUp.begin();
    this.feedOverflow();
  }

  goBehind(reason: BehindReason): void {
    this.lane.goBehind(reason, this.owner.liveOffset);
    this.progressed();
  }

  /** Applies the subscription's present status, schedule and newest filter. */
  subscriptionChanged(): void {
    const { state, halted, haltsLate } = this.subscriber;
    const since = Date.parse(state.since);
    if (!halted) this.lane.resume(since);
    else if (!haltsLate) this.lane.halt(since, this.owner.liveOffset);
    this.lane.applySettings(this.owner.liveOffset);
    this.rematch();
    this.progressed();
  }

  /**
   * Stops the lane, so that a seek can replace it.
   * @returns whether the seek can proceed: all attempts have ended, all changes are stored, and
   *   this process knows every filter that was set before the seek. If such a filter arrived later,
   *   it would move the new lane back.
   */
  stopForSeek({ filterRevision }: StoredSeek): boolean {
    if (!this.closed) {
      // Close first. Otherwise the catch-up reader could make the lane rejoin the live reader.
      this.close();
      this.goBehind('seek');
    }
    const knowsFilters = newestRevision(this.subscriber.state) >= filterRevision;
    return knowsFilters && this.inFlight === 0 && !this.lane.checkpoints.hasChanges;
  }

  /** Stops reading and sending. Running attempts may still end. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.catchUp.close();
    this.overflowReader?.close();
    this.missedEvents?.close();
    this.subscriber.detach(this);
    this.budget.release();
    this.countLookAhead();
  }

  private rematch(): void {
    const { state } = this;
    const { position } = this.lane;
    const { filterRevision, matchedUntil } = position;
    const newest = newestRevision(state);
    if (newest === filterRevision) return;
    const reads = position.followsLive ? this.owner.liveOffset : position.readUntil;
    const offset = Math.max(reads, matchedUntil);
    const matched = { topicId: this.owner.topicId, offset, filterRevision };
    const from = rematchOffset(state, this.owner.name.partition, matched);
    if (this.subscriber.findMissed !== undefined && from < offset) {
      this.missedEvents?.close();
      this.missedEvents = this.subscriber.findMissed(this, from);
      return;
    }
    this.lane.useFilter(newest, from, this.owner.liveOffset);
    if (from >= reads) return;
    this.lane.jump(Math.min(from, position.lowestUnsettled ?? from), 'filter', from);
  }
}
