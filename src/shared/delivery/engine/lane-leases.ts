import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';
import type {
  LeaseName,
  QueueCounts,
  Settlement,
  SettleResult,
} from '#kafka/contracts/lease-shapes.js';
import type { ReportedSubscription } from '#shared/attempt-log/ports.js';
import type { LeaseId } from '../core/checkpoint.js';
import type { Delivery } from '../core/delivery.js';
import { LeasingLane } from '../core/leasing-lane.js';
import { backoffAfter, comesAlone } from '../core/redelivery.js';
import { AttemptEntry } from './attempt-entry.js';
import type { DeliverableEvent, PullPolicy } from './ports.js';
import { ReadEvent } from './read-event.js';
import { RecordMissing, type RecordLoader } from './record-loader.js';
import type { SubscriberLane, SubscriberServices } from './subscriber.js';

/** An event that one worker has until it settles it, or until the lease ends. */
export interface LeasedEvent {
  readonly name: LeaseName;
  readonly event: DeliverableEvent;
  /** How often the event was delivered, with this time. */
  readonly deliveryCount: number;
  /** Unix milliseconds. */
  readonly endsAt: number;
  readonly leaseMs: number;
  /** Whether it may end its worker, which should then run nothing beside it. */
  readonly alone: boolean;
  /** Whether its row has the event, as after a redrive. It then outlives the topic's retention. */
  readonly isKept: boolean;
}

/** The result of a settlement before it is saved. `settled`: the event was finished, or is a dead letter. */
export type Verdict = SettleResult | 'settled';

const EXPIRED: AttemptFault = {
  code: 'QUEUES.LEASE_EXPIRED',
  message:
    'The worker did not settle the message before its lease ended. For long work, raise leaseSeconds.',
};
const EXPIRED_ALONE: AttemptFault = {
  ...EXPIRED,
  message:
    'Its leases expired, also when the message ran alone. It may crash the worker, or need more than leaseSeconds.',
};
const RETURNED: AttemptFault = {
  code: 'QUEUES.RETURNED',
  message: 'The worker returned the message.',
};

const returnedFor = (reason: string | undefined): AttemptFault =>
  reason ? { ...RETURNED, message: reason } : RETURNED;

const markOf = ({ messageId }: DeliverableEvent): string => messageId.slice(-8);

/** Above 0: the first lease came later. */
const compare = (one: LeaseId, other: LeaseId): number =>
  one.ownerEpoch - other.ownerEpoch || one.number - other.number;

/** Starts and ends the leases of one lane. */
export class LaneLeases {
  readonly lane: LeasingLane;
  /** Deliveries that become dead letters once their records are loaded. */
  private readonly deadLettering = new Set<Delivery>();
  /** Records load one after the other: they may be large, and neighbours come from the cache. */
  private loading: Promise<unknown> = Promise.resolve();
  private lastNumber = 0;
  private readonly ownedSince: number;

  constructor(
    readonly owned: SubscriberLane,
    private readonly services: SubscriberServices & { readonly deadLettered: () => void },
    private readonly policy: () => PullPolicy,
    private readonly subscription: ReportedSubscription,
  ) {
    if (!(owned.lane instanceof LeasingLane)) throw new TypeError('The lane has no leases.');
    this.lane = owned.lane;
    this.ownedSince = this.now;
  }

  /** Whether the lane will soon have more events: the log has them already. */
  get catchesUp(): boolean {
    const { position, wantsMore, isInterrupted } = this.lane;
    return isInterrupted || (wantsMore && position.nextOffset < this.owned.owner.liveOffset);
  }

  /** When the delay of an event ends or has ended, Unix milliseconds. */
  dueSince({ event, timestamp }: DeliverableEvent): number {
    const delayMs = this.policy().delayMsOf(event);
    return timestamp + (typeof delayMs === 'number' ? delayMs : 0);
  }

  /** Leases a taken delivery whose record is loaded. */
  grant(delivery: Delivery, now: number, leaseMs: number): LeasedEvent {
    const endsAt = now + leaseMs;
    const { ownerEpoch, topicId: incarnation } = this.owned.owner;
    const { partition } = this.owned.owner.name;
    const { topicId, offset, attempts, rowHasRecord: isKept } = delivery;
    const { seek } = this.lane;
    const number = (this.lastNumber += 1);
    const event = this.owned.eventOf(delivery);
    this.lane.lease(delivery, { seek, ownerEpoch, number }, endsAt);
    const mark = markOf(event);
    const name = { incarnation, topicId, partition, offset, seek, ownerEpoch, number, mark };
    const alone = comesAlone(delivery, this.policy());
    return { name, event, deliveryCount: attempts + 1, endsAt, leaseMs, alone, isKept };
  }

  /**
   * Loads the record of a taken delivery. If the event is gone, it becomes a gap.
   * @returns false if it cannot be loaded now
   */
  async load(delivery: Delivery): Promise<boolean> {
    try {
      await this.inTurn(() => this.services.records.load(this.owned, delivery));
    } catch (error) {
      if (!(error instanceof RecordMissing)) return this.warn(delivery.offset, error);
      this.lane.skipAsGap(delivery, error.reason, this.owned.owner.liveOffset);
    }
    return true;
  }

  /** Ends the leases that have run out. */
  expire(now: number): void {
    for (let ended; (ended = this.lane.takeExpired(now));) {
      // A worker that could not settle must not cost its message a delivery.
      const wasOwned = this.owned.mayDeliver && (ended.due ?? now) > this.ownedSince;
      if (wasOwned && this.services.saves()) {
        const error = comesAlone(ended, this.policy()) ? EXPIRED_ALONE : EXPIRED;
        ended.expiredLeases += 1;
        void this.fail(ended, error, null);
      } else this.release(ended, now);
      this.owned.deliveryEnded();
    }
  }

  /** Applies what a worker says, at once if its lease is running. Never rejects. */
  settle(name: LeaseName, settlement: Settlement): Verdict | Promise<Verdict> {
    const { owner, mayDeliver } = this.owned;
    if (!mayDeliver || name.ownerEpoch > owner.ownerEpoch) return 'elsewhere';
    if (name.seek !== this.lane.seek || name.incarnation !== owner.topicId) return 'outdated';
    const delivery = this.lane.find(name);
    if (delivery?.lease && compare(delivery.lease, name) === 0) {
      return this.apply(delivery, delivery.lease, settlement);
    }
    if (settlement.verb !== 'ack') return 'ended';
    const mayBeAnother = name.ownerEpoch < owner.ownerEpoch && name.topicId === owner.topicId;
    return mayBeAnother ? this.ackIfSame(name) : this.ackLate(name);
  }

  private get now(): number {
    return this.services.clock.now().getTime();
  }

  private apply(
    delivery: Delivery,
    id: LeaseId,
    settlement: Settlement,
  ): Verdict | Promise<Verdict> {
    this.lane.withdraw(delivery);
    switch (settlement.verb) {
      case 'nack':
        return this.fail(delivery, returnedFor(settlement.reason), settlement.delayMs);
      case 'reject':
        return this.deadLetter(delivery, { code: 'QUEUES.REJECTED', message: settlement.reason });
      case 'extend':
        this.lane.lease(delivery, id, this.now + (settlement.leaseMs ?? this.policy().leaseMs));
        return 'done';
      case 'release':
        this.release(delivery, this.now);
        return 'done';
      case 'ack':
        this.entryOf(delivery)?.record();
        this.lane.delivered(delivery);
        return 'done';
    }
  }

  /** The log may have been truncated since a former owner's lease. Its ack must not end another event. */
  private async ackIfSame(name: LeaseName): Promise<Verdict> {
    try {
      const event = await this.inTurn(() => this.services.records.fromLog(this.owned, name));
      if (markOf(event) !== name.mark) return 'outdated';
    } catch (error) {
      if (!(error instanceof RecordMissing)) return this.warn(name.offset, error) || 'not-saved';
      if (error.reason === 'truncated' || error.reason === 'deleted') return 'outdated';
    }
    return this.owned.mayDeliver ? this.ackLate(name) : 'elsewhere';
  }

  private ackLate(name: LeaseName): Verdict {
    const { topicId, liveOffset } = this.owned.owner;
    const delivery = this.lane.find(name);
    if (delivery === undefined) {
      if (name.topicId !== topicId || this.lane.isSettled(name.offset, liveOffset))
        return 'settled';
      this.lane.settleUnread(name.offset);
      this.entryOf(this.lane.find(name)!)?.record();
      return 'done';
    }
    if (delivery.state === 'acknowledged') return 'done';
    if (delivery.state === 'dead-lettering' || this.deadLettering.has(delivery)) return 'dead';
    if (delivery.lastLease && compare(delivery.lastLease, name) > 0) return 'leased-again';
    this.entryOf(delivery)?.record();
    this.lane.withdraw(delivery);
    this.lane.delivered(delivery);
    return 'done';
  }

  /** Counts a delivery. The event waits, or becomes a dead letter. */
  private async fail(
    delivery: Delivery,
    error: AttemptFault,
    delayMs: number | null,
  ): Promise<Verdict> {
    const pauseMs = backoffAfter(this.policy(), delivery.attempts + 1, Math.random());
    if (pauseMs === undefined) return this.deadLetter(delivery, error);
    this.entryOf(delivery, error)?.record();
    this.lane.retryAfter(delivery, delayMs ?? pauseMs, this.now, error);
    return 'done';
  }

  /** Makes the event a dead letter, which contains its record. */
  private async deadLetter(delivery: Delivery, error: AttemptFault): Promise<Verdict> {
    this.deadLettering.add(delivery);
    const isLoaded = delivery.record !== undefined || (await this.load(delivery));
    this.deadLettering.delete(delivery);
    const entry = this.entryOf(delivery, error);
    if (isLoaded) this.lane.deadLetter(delivery, error);
    else this.lane.putBack(delivery, this.now);
    entry?.record();
    if (delivery.state === 'dead-lettering') this.services.deadLettered();
    this.owned.deliveryEnded();
    return isLoaded ? 'done' : 'not-saved';
  }

  /** Ends a lease without counting a delivery. */
  private release(delivery: Delivery, now: number): void {
    this.entryOf(delivery)?.record('released');
    this.lane.putBack(delivery, now);
  }

  /** The end of a lease for the attempt log. A former owner's lease has no known duration. */
  private entryOf(delivery: Delivery, error?: AttemptFault): AttemptEntry | undefined {
    const { recorder, clock } = this.services;
    if (recorder === undefined) return undefined;
    const { subscription, owned, now: at } = this;
    const tookMs = clock.monotonicMs() - delivery.startedAt;
    const end = { recorder, subscription, owned, at, tookMs, isProbe: false };
    return new AttemptEntry(end, delivery, error);
  }

  private inTurn<Result>(load: () => Promise<Result>): Promise<Result> {
    const loaded = this.loading.then(() => {
      // Without Kafka, each of the waiting loads would take until its timeout.
      if (!this.owned.mayDeliver) throw new Error('This process may have lost the partition.');
      return load();
    });
    this.loading = Promise.allSettled([loaded]);
    return loaded;
  }

  private warn(offset: number, error: unknown): false {
    const what = `Offset ${offset} of ${this.lane.subscriptionUid}`;
    if (this.owned.mayDeliver)
      this.services.log.warn(`${what} cannot be loaded yet: ${String(error)}`);
    return false;
  }
}

/**
 * Counts the unfinished deliveries of lanes.
 * @param isFull whether new events must wait, because too many are outstanding
 * @throws LogUnavailable, or an error of the store
 */
export async function countsOf(
  lanes: readonly LaneLeases[],
  records: RecordLoader,
  now: number,
  isFull: boolean,
): Promise<QueueCounts> {
  const counts = { ready: 0, leased: 0, delayed: 0, blocked: 0, available: 0 };
  const unreadFrom: Record<number, number> = {};
  const stopped: number[] = [];
  const dueTimes: Promise<number>[] = [];
  for (const leases of lanes) {
    const { position, isOutOfRows } = leases.lane;
    const { name, liveOffset } = leases.owned.owner;
    unreadFrom[name.partition] = position.followsLive
      ? liveOffset
      : Math.max(position.nextOffset, position.fromOffset ?? 0);
    const census = leases.lane.census(now, isFull);
    for (const state of Object.keys(counts) as (keyof typeof counts)[])
      counts[state] += census[state];
    const moves = census.available + census.leased > 0 || position.followsLive;
    if (isFull || isOutOfRows || !(moves || leases.catchesUp)) stopped.push(name.partition);
    for (const delivery of census.oldest) {
      const loading = eventOf(leases, delivery, records);
      dueTimes.push(loading.then((event) => (event ? leases.dueSince(event) : Infinity)));
    }
  }
  const oldestAt = Math.min(...(await Promise.all(dueTimes)));
  return { ...counts, unreadFrom, stopped, oldestAt: oldestAt === Infinity ? null : oldestAt };
}

/**
 * The events that wait for a worker: the first of each partition, then the second, and so on.
 * @throws LogUnavailable, or an error of the store
 */
export async function* readyEventsOf(
  lanes: readonly LaneLeases[],
  records: RecordLoader,
  now: number,
): AsyncGenerator<ReadEvent> {
  const ready = lanes.flatMap((leases) =>
    [...leases.lane.messageStates(now)]
      .flatMap(([delivery, state]) => (state === 'ready' ? [delivery] : []))
      .sort((one, other) => one.offset - other.offset)
      .map((delivery, rank) => ({ leases, delivery, rank })),
  );
  for (const { leases, delivery } of ready.sort((one, other) => one.rank - other.rank)) {
    // Kafka may have erased the event since the lane has read it.
    const event = await eventOf(leases, delivery, records, delivery.hasCachedRecord);
    if (event !== undefined) yield event;
  }
}

/** Undefined: the event is gone. Its next delivery records the gap. */
async function eventOf(
  { owned }: LaneLeases,
  delivery: Delivery,
  records: RecordLoader,
  readsAgain = false,
): Promise<ReadEvent | undefined> {
  const { topicId, offset } = delivery;
  try {
    const record =
      (readsAgain ? undefined : delivery.record) ?? (await records.read(owned, delivery));
    return ReadEvent.at(record, { ...owned.owner.name, topicId, offset });
  } catch (error) {
    if (error instanceof RecordMissing) return undefined;
    throw error;
  }
}
