import type { Gate } from '#engine/core/gate.js';
import type { MayGo } from '#engine/core/lane/turn.js';
import type { Demand, PartitionEpochs } from '#model/deliveries/lease-shapes.js';
import { priorities } from '#model/events/priority.js';
import type { LeasingLane } from '../core/leasing-lane.js';
import type { QueueDelivery } from '../core/queue-delivery.js';
import { comesAlone, mayPrefetch } from '../core/redelivery.js';
import { byPriority } from './by-priority.js';
import type { LaneLeases } from './lane-leases.js';
import type { LeaseCap } from './lease-cap.js';
import type { LeasingQueue } from './lease-conditions.js';
import { takeInOrder } from './take-in-order.js';
import { withFollowers, type Taken } from './taken.js';

/**
 * Whether a request may have a lane's jobs.
 * @param partitions set for a member of a consumer group
 */
export const isAmong = (
  { owned, lane }: LaneLeases,
  partitions: PartitionEpochs | undefined,
): boolean =>
  partitions === undefined || partitions[owned.owner.name.partition] === lane.position.seek;

/** A `PullSubscriber`, with the limits that the choice of jobs must keep. */
interface ChoosingQueue extends LeasingQueue {
  readonly gate: Pick<Gate<never>, 'allows'>;
  readonly cap: LeaseCap | undefined;
  readonly ownPart: number;
  hasRoomIn(leases: LaneLeases): boolean;
}

/**
 * Decides how many jobs a worker's response has, and which of the queue's lanes they come from.
 * Each lane decides which of its jobs is next. The choice is synchronous, and the chosen jobs count
 * against the queue's limits from then on, so concurrent requests cannot exceed them.
 */
export class JobChooser {
  /** How many deliveries are chosen for responses, but not leased yet. */
  taken = 0;
  /**
   * A lane whose next job was left out of a response, because it cannot be prefetched or must come
   * alone. The next response starts with this lane.
   */
  private passedOver: LaneLeases | undefined;

  /** @param awake see `QueueLanes.awake`. A lane that has given jobs is moved to its end. */
  constructor(
    private readonly queue: ChoosingQueue,
    private readonly awake: Map<number, LaneLeases>,
  ) {}

  /** Whether a lane could give a job now, if the queue's conditions allow it. */
  hasNext(leases: LaneLeases, now: number): boolean {
    return leases.owned.mayDeliver && this.queue.hasRoomIn(leases) && leases.lane.hasNext(now);
  }

  /** Whether a request could get a job now. */
  canTake(now: number, mono: number, partitions?: PartitionEpochs): boolean {
    const has = (leases: LaneLeases): boolean =>
      isAmong(leases, partitions) && this.hasNext(leases, now);
    return this.queue.gate.allows(mono, now) && [...this.awake.values()].some(has);
  }

  /**
   * Chooses the jobs for a request. The caller must lease each of them or put it back, and then
   * subtract it from `taken`, here and in its lane.
   * @returns undefined if the request can have none now
   */
  take(demand: Demand, now: number, mono: number): Taken[] | undefined {
    const { queue } = this;
    const { maxEvents, maxBytes, partitions } = demand;
    let { prefetch = 0, followers = 0 } = demand;
    if (!queue.gate.allows(mono, now)) return undefined;
    const taken: Taken[] = [];
    let bytes = 0;
    const { busy, policy } = queue;
    const isProbe = queue.breaker.isOpen;
    const slots = Math.min(maxEvents, policy.concurrency - busy, isProbe ? 1 : Infinity);
    if (isProbe) prefetch = followers = 0;
    const isInOrder = demand.inOrder && slots > 0 && !isProbe && !queue.hasPriorities;
    // Jobs that the worker cannot start yet (prefetching) may fill only half of this process's
    // share of `concurrency`. The rest is kept for workers that can start a job at once.
    let most = Math.max(slots, Math.min(slots + prefetch, Math.floor(queue.ownPart / 2) - busy));
    let count = 0;
    const mayGo = queue.hasPriorities ? byPriority(this.awake.values(), now) : undefined;
    // A lane's lower priorities can go only once the other lanes have given their higher ones.
    const turns = mayGo ? priorities.flatMap(() => this.turns()) : this.turns();
    for (const [partition, leases] of turns) {
      if (count >= most) break;
      if (!leases.owned.mayDeliver || !isAmong(leases, partitions)) continue;
      if (isInOrder && count > 0) break;
      const room = Math.min(followers, queue.cap?.value ?? followers);
      const mayTake = isInOrder && queue.hasRoomIn(leases);
      const run = mayTake ? takeInOrder(leases, { ...demand, followers: room }, now) : undefined;
      if (run?.length === 0) continue;
      if (run) return [this.startRun(partition, leases, run, mono)];
      const deliveries: QueueDelivery[] = [];
      while (
        count < most &&
        bytes < maxBytes &&
        mono >= queue.rate.nextAt &&
        queue.hasRoomIn(leases)
      ) {
        const delivery = isProbe
          ? this.takeProbe(leases, now, mono)
          : this.takeFrom(leases, now, mayGo);
        if (delivery === undefined) break;
        if (!mayPrefetch(delivery, policy))
          most = comesAlone(delivery, policy) ? Math.min(1, slots) : slots;
        if ((count += 1) > most) {
          leases.lane.jobs.putBack(delivery, delivery.due ?? now);
          leases.owned.deliveryEnded();
          this.passedOver = leases;
          break;
        }
        this.start(leases, delivery, mono, isProbe);
        bytes += delivery.bytes || (delivery.unloaded?.bytes ?? 0);
        queue.rate.started(mono);
        deliveries.push(delivery);
        const wanted = most - count;
        if (delivery.attempts > 0 && this.givesWay(leases.lane, delivery, wanted, partitions))
          break;
      }
      if (deliveries.length === 0) continue;
      taken.push({ leases, deliveries });
      this.awake.delete(partition);
      this.awake.set(partition, leases);
    }
    if (taken.length === 0) return undefined;
    // Followers, the next jobs of the chosen jobs' keys, are added only if no job of another key is
    // available. Like prefetching, they leave half of all leases to other workers.
    // They are probably of the same size as the chosen jobs.
    const fitting = Math.floor((maxBytes - bytes) / Math.max(1, bytes / count));
    if (demand.asBatch) followers = Math.min(followers, maxEvents - count);
    const room = Math.min(followers, fitting, Math.floor(queue.ownPart / 2) - busy - count);
    const mayAdd = room > 0 && count < most;
    return mayAdd ? this.addFollowers(taken, room, now, mono) : taken;
  }

  private startRun(
    partition: number,
    leases: LaneLeases,
    run: QueueDelivery[],
    mono: number,
  ): Taken {
    for (const job of run) this.start(leases, job, mono);
    this.awake.delete(partition);
    this.awake.set(partition, leases);
    return { leases, deliveries: run, followers: new Set(run.slice(1)) };
  }

  private addFollowers(taken: readonly Taken[], most: number, now: number, mono: number): Taken[] {
    const { policy, cap } = this.queue;
    const mayFollow = (each: QueueDelivery): boolean =>
      !each.isRetry && (each.due ?? 0) <= now && mayPrefetch(each, policy);
    if (!taken.every(({ deliveries }) => deliveries.every((each) => mayPrefetch(each, policy))))
      return [...taken];
    const all = withFollowers(taken, Math.min(most, cap?.value ?? most), mayFollow);
    for (const { leases, followers } of all)
      for (const delivery of followers!) this.start(leases, delivery, mono);
    return all;
  }

  private start(leases: LaneLeases, job: QueueDelivery, mono: number, isProbe = false): void {
    job.startedAt = mono;
    this.queue.breaker.started(job);
    // Without `maxAttempts`, or in an outage, only retention ends a failing job. So even a retry
    // must check that its event is still in the log.
    leases.owned.dropStaleRecord(job, mono, isProbe || this.queue.policy.maxAttempts === Infinity);
    this.taken += 1;
    leases.taken += 1;
  }

  /**
   * Whether the response should take no more from `lane`, which has only retries that keep failing,
   * because another lane has a backlog to fill it with. See `LeasingLane.givesWay`.
   */
  private givesWay(
    lane: LeasingLane,
    retry: QueueDelivery,
    wanted: number,
    partitions?: PartitionEpochs,
  ): boolean {
    for (const other of this.awake.values()) {
      if (!isAmong(other, partitions) || !lane.givesWay(retry, other.lane, wanted)) continue;
      if (other.owned.mayDeliver && this.queue.hasRoomIn(other)) return true;
    }
    return false;
  }

  /**
   * The lanes in the order in which a response takes jobs from them: round-robin, except that a
   * lane whose job was left out of an earlier response (`passedOver`) goes first. If a probe should
   * be a job that has not failed yet, the lanes that have one go first.
   */
  private turns(): [number, LaneLeases][] {
    const turns = Array.from(this.awake);
    if (this.queue.breaker.isOpen && this.queue.breaker.wantsNewest) {
      const rank = ([, { lane }]: [number, LaneLeases]): number => Number(lane.readyCount === 0);
      return turns.sort((one, other) => rank(one) - rank(other));
    }
    const at = turns.findIndex(([, leases]) => leases === this.passedOver);
    return at > 0 ? [...turns.splice(at, 1), ...turns] : turns;
  }

  /**
   * Takes a lane's next job. If a job of this lane was left out of an earlier response
   * (`passedOver`), the lane's due retries go first. Otherwise new jobs could keep a retry that
   * needs its own response waiting for ever.
   */
  private takeFrom(leases: LaneLeases, now: number, mayGo?: MayGo): QueueDelivery | undefined {
    if (leases !== this.passedOver) return leases.lane.take(now, false, mayGo);
    this.passedOver = undefined;
    return leases.lane.take(now, true, mayGo) ?? leases.lane.take(now, false, mayGo);
  }

  /**
   * Takes a job that tests the workers. As for a webhook, up to every second probe is the newest
   * job, because the older ones may all be bad. The others come in their usual turn.
   */
  private takeProbe({ lane }: LaneLeases, now: number, mono: number): QueueDelivery | undefined {
    lane.advance(now);
    const newest = this.queue.breaker.wantsNewest ? lane.takeNewest() : undefined;
    const probe = newest ?? lane.take(now, false);
    if (probe) this.queue.breaker.probed(newest !== undefined, mono);
    return probe;
  }
}
