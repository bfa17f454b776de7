import type { EndedLease, LeaseId, PendingRecord } from '#engine/core/checkpoint.js';
import type { GroupedEvent } from '#engine/core/order-key.js';
import type { DelayedEvents } from '#engine/runtime/delayed-events.js';
import type { DelayedRow, EventPosition } from '#engine/runtime/ports.js';
import { RecordMissing } from '#engine/runtime/record-loader.js';
import type { SubscriberServices } from '#engine/runtime/subscriber.js';
import type {
  AckResult,
  LeasedOffsets,
  LeaseName,
  Settlement,
  SettleResult,
} from '#model/deliveries/lease-shapes.js';
import { markOf } from '#model/events/message-id.js';
import { failureOf } from '../core/failures.js';
import { momentOf, type Moment } from '../core/moment.js';
import type { QueueDelivery } from '../core/queue-delivery.js';
import type { LaneLeases, LeasedRun } from './lane-leases.js';
import type { OwnedQueue } from './queue-lanes.js';

/** The services that settling needs. */
export interface SettlingServices extends SubscriberServices {
  readonly deadLetters: {
    /**
     * Finds the events that still have an unfinished row in `pending_records`. The result is `dead`
     * for a dead letter, or for a manual retry without attempts so far, and otherwise `ended`.
     */
    unfinishedAmong(
      subscriptionUid: string,
      positions: readonly EventPosition[],
    ): Promise<ReadonlyMap<EventPosition, SettleResult>>;
  };
}

/** `not-in-memory` means that the job has ended, or that it exists only as a row in Postgres. */
type Verdict = SettleResult | 'not-in-memory';

/** One job that a worker settles. Each step of `Settling.settle` may change its verdict. */
interface Receipt extends EventPosition {
  readonly lease: LeaseName;
  /** The last part of the message id. It shows whether the offset still has the same event. */
  readonly mark?: string | undefined;
  readonly settlement: Settlement;
  result?: AckResult | null | undefined;
  /**
   * The lane of the receipt's partition, or undefined if this process cannot settle the receipt.
   */
  leases: LaneLeases | undefined;
  verdict: Verdict;
}

/** Orders leases by age. The result is positive if `one` began after `other`. */
const compare = (one: LeaseId, other: LeaseId): number =>
  one.ownerEpoch - other.ownerEpoch || one.number - other.number;

const isEndOf = ({ lease }: Receipt, ended: EndedLease | null | undefined): ended is EndedLease =>
  ended?.id.seek === lease.seek && compare(ended.id, lease) === 0;

/** Settles jobs: applies a worker's ack, nack, reject, extend or release. */
export class Settling {
  constructor(
    private readonly queue: OwnedQueue & { lacksLeases(): boolean },
    private readonly delayed: DelayedEvents,
    private readonly services: SettlingServices,
  ) {}

  /**
   * Applies a worker's ack, nack, reject, extend or release to leased jobs, and waits until that is
   * saved.
   * @returns a result for each offset of each run, in the same order
   * @throws LogUnavailable, or an error of the store
   */
  async settle(
    runs: readonly LeasedOffsets[],
    settlement: Settlement,
  ): Promise<readonly SettleResult[]> {
    const receipts: Receipt[] = [];
    for (const run of runs)
      receipts.push(...receiptsOf(run, settlement, this.laneOf(run, settlement)));
    // Every verb except `extend` can end a job (at least a cancelled one), and so may cause an
    // event for the queue's `outcomeTopic`.
    const hasOutcomes =
      settlement.verb !== 'extend' && receipts.some(({ leases }) => leases?.policy().hasOutcomes);
    const jobs = hasOutcomes
      ? receipts.flatMap((each) => each.leases?.results.loadJob(each) ?? [])
      : [];
    if (jobs.length > 0) await Promise.all(jobs);
    if (jobs.length > 0 || runs.some(({ results }) => results)) await this.addTenants(receipts);
    const loading = applyAll(receipts, momentOf(this.services.clock));
    if (loading.length > 0) await Promise.all(loading);
    await this.save(receipts);
    const absent = receipts.filter(({ verdict }) => verdict === 'not-in-memory');
    if (absent.length > 0) await this.settleRows(absent, settlement);
    // A job that is still `not-in-memory` was evicted again. `not-saved` makes the worker try
    // again.
    return receipts.map(({ verdict }) => (verdict === 'not-in-memory' ? 'not-saved' : verdict));
  }

  /** Releases leased jobs that never reached their worker. The next checkpoint saves that. */
  takeBack({ name, events }: LeasedRun, leases: LaneLeases | undefined, moment: Moment): void {
    const run = { lease: name, offsets: events.map(({ offset }) => offset), marks: [] };
    // A release loads nothing, so there is nothing to wait for.
    void applyAll(receiptsOf(run, { verb: 'release' }, leases), moment);
    leases?.owned.deliveryEnded();
  }

  private laneOf({ lease, offsets }: LeasedOffsets, { verb }: Settlement): LaneLeases | undefined {
    const leases = this.queue.lanes.wake(lease.partition);
    if (verb !== 'extend' || !this.queue.lacksLeases()) return leases;
    // A late `extend` revives a lease. While some lanes are missing, their leases are unknown, so
    // that could exceed the limits.
    const isRunning = (offset: number) =>
      leases?.lane.find({ topicId: lease.topicId, offset })?.lease;
    return offsets.every(isRunning) ? leases : undefined;
  }

  /**
   * Adds the event's tenant to each ack's result, so that deleting the tenant deletes the result
   * too. Lanes can be replaced while events are read for that, so it then looks up each receipt's
   * lane again.
   */
  private async addTenants(receipts: readonly Receipt[]): Promise<void> {
    for (const receipt of receipts) {
      const { leases, result } = receipt;
      const known = leases && result ? leases.results.withTenant(result, receipt) : result;
      // Usually the tenant is in memory, and an await for each receipt would be slow.
      receipt.result = known instanceof Promise ? await known : known;
    }
    for (const receipt of receipts)
      receipt.leases &&= this.queue.lanes.awake.get(receipt.partition);
  }

  /**
   * Waits for a checkpoint. If a receipt's change may not have been stored, its verdict becomes
   * `not-saved` or `elsewhere`.
   */
  private async save(receipts: readonly Receipt[]): Promise<void> {
    const lanes = [...new Set(receipts.map((each) => each.leases))];
    for (const leases of lanes) leases?.owned.deliveryEnded();
    this.queue.pump();
    const names = lanes.flatMap((leases) => leases?.owned.owner.name ?? []);
    const isSaved = await this.services.save(names);
    for (const receipt of receipts) {
      const { verdict, partition, leases } = receipt;
      if (verdict !== 'done' && verdict !== 'cancelled' && verdict !== 'not-in-memory') continue;
      if (!isSaved) receipt.verdict = 'not-saved';
      // If the lane was closed meanwhile, the checkpoint may not have stored its changes.
      else if (this.queue.lanes.awake.get(partition) !== leases) receipt.verdict = 'elsewhere';
    }
  }

  /**
   * Decides about jobs that are not in memory, from their rows in Postgres. A job with a `deferred`
   * row is brought back into memory and settled there.
   */
  private async settleRows(receipts: readonly Receipt[], settlement: Settlement): Promise<void> {
    const isAck = settlement.verb === 'ack';
    const rows = await this.services.deadLetters.unfinishedAmong(this.queue.uid, receipts);
    const waiting = receipts.filter((receipt) => rows.get(receipt) === 'ended');
    for (const receipt of receipts)
      receipt.verdict = isAck ? (rows.get(receipt) ?? 'done') : 'ended';
    if (waiting.length === 0) return;
    for (const receipt of waiting) receipt.verdict = 'not-saved';
    // A request may name a job twice. Both then get the same verdict.
    const verdicts = new Map<string, Verdict | Promise<Verdict>>();
    const nameOf = ({ topicId, partition, offset }: Receipt) => `${topicId}/${partition}/${offset}`;
    await this.delayed.withRows(waiting, (receipt, row) => {
      if (verdicts.has(nameOf(receipt))) return;
      const verdict = isAck ? this.ackRow(receipt, row) : this.changeRow(receipt, row);
      verdicts.set(nameOf(receipt), verdict);
    });
    if (verdicts.size === 0) return;
    for (const receipt of waiting) receipt.verdict = await verdicts.get(nameOf(receipt))!;
    await this.save(waiting);
  }

  /** Applies a late `nack` or `extend` to a retry that was evicted from memory. */
  private changeRow(receipt: Receipt, row: DelayedRow | undefined): Verdict | Promise<Verdict> {
    const { leases } = receipt;
    if (!leases?.owned.mayDeliver) return 'elsewhere';
    const { lane, owned, moment } = leases;
    if (row !== undefined) {
      if (row.blocked || !isEndOf(receipt, row.endedLease)) return 'ended';
      if (!lane.delays.mayRecall(row, owned.owner.liveOffset)) return 'ended';
      if (lane.recall(row, moment.mono)) lane.delays.reenter(lane.find(row)!);
    }
    const verdict = apply(leases, receipt, moment);
    owned.deliveryEnded();
    return verdict;
  }

  private ackRow(receipt: Receipt, row: PendingRecord | undefined): Verdict {
    const { leases } = receipt;
    if (!leases?.owned.mayDeliver) return 'elsewhere';
    const last = leases.lane.find(receipt)?.lastLease ?? row?.endedLease?.id;
    if (last && compare(last, receipt.lease) > 0) return 'leased-again';
    if (receipt.lease.follows) return 'ended';
    if (row !== undefined) leases.lane.recall(row, leases.moment.mono);
    const verdict = ackLate(leases, receipt, undefined, true);
    leases.owned.deliveryEnded();
    return verdict;
  }
}

function receiptsOf(
  { lease, offsets, marks, results, settlements }: LeasedOffsets,
  common: Settlement,
  leases: LaneLeases | undefined,
): Receipt[] {
  const { topicId, partition } = lease;
  return offsets.map((offset, index) => {
    const mark = marks[index];
    const result = results?.[index];
    const settlement = settlements?.[index] ?? common;
    const verdict = 'elsewhere';
    return { topicId, partition, offset, lease, mark, settlement, result, leases, verdict };
  });
}

/**
 * Applies each receipt's settlement to its job in memory, and sets the receipt's `verdict`, from
 * which the worker's answer is made. Nothing is saved yet.
 * @returns a promise for each receipt that must load its event; none rejects
 */
function applyAll(receipts: readonly Receipt[], moment: Moment): Promise<unknown>[] {
  const loading: Promise<unknown>[] = [];
  let checked: LeaseName | undefined;
  let refusal: Verdict | undefined;
  // Each released job goes to the front of its lane, so going backwards keeps their order.
  const isRelease = receipts[0]?.settlement.verb === 'release';
  for (const receipt of isRelease ? receipts.toReversed() : receipts) {
    // `refusalOf` reads the clock, so call it only once for all receipts of a lease.
    if (receipt.lease !== checked) refusal = refusalOf(receipt);
    checked = receipt.lease;
    const verdict =
      refusal ?? (receipt.leases ? apply(receipt.leases, receipt, moment) : 'elsewhere');
    if (typeof verdict === 'string') receipt.verdict = verdict;
    else loading.push(verdict.then((known) => (receipt.verdict = known)));
  }
  return loading;
}

/**
 * Why no job of this lease can be settled here: `elsewhere` if the partition may have another
 * owner, or `outdated` if a seek or a new topic of the same name came after the lease. Returns
 * undefined if the jobs can be settled.
 */
function refusalOf({ leases, lease }: Receipt): Verdict | undefined {
  if (!leases?.owned.mayDeliver) return 'elsewhere';
  const { owner, lane } = leases.owned;
  if (lease.ownerEpoch > owner.ownerEpoch) return 'elsewhere';
  const isCurrent = lease.seek === lane.position.seek && lease.incarnation === owner.topicId;
  return isCurrent ? undefined : 'outdated';
}

function apply(leases: LaneLeases, receipt: Receipt, moment: Moment): Verdict | Promise<Verdict> {
  const { lane } = leases;
  const { lease, settlement } = receipt;
  const delivery = lane.find(receipt);
  if (delivery?.lease && compare(delivery.lease, lease) === 0) {
    if (settlement.verb !== 'ack')
      return change(leases, delivery, delivery.lease, settlement, moment);
    delivery.progress = settlement.progress ?? delivery.progress;
    return leases.ack(delivery, moment, receipt.result);
  }
  // From here on the receipt is late: its lease has ended, or this owner never knew it.
  if (settlement.verb === 'ack')
    return needsEvent(leases, receipt) ? readAndAck(leases, receipt) : ackLate(leases, receipt);
  if (delivery === undefined || delivery.isMoving) return 'not-in-memory';
  const ended = delivery.endedLease;
  if (!isEndOf(receipt, ended) || lease.follows) return 'ended';
  if (!mayChangeLate(delivery, ended, settlement, moment.now)) return 'ended';
  if (settlement.verb === 'extend' && !lane.limits.mayResume(delivery)) return 'ended';
  const isLogged =
    delivery.attempts > ended.attempts || delivery.expiredLeases > ended.expiredLeases;
  lane.leases.undoEnd(delivery, ended);
  return change(leases, delivery, ended.id, settlement, moment, isLogged);
}

/** Applies anything but an ack to a running delivery. @param isLogged see `LaneLeases.fail` */
function change(
  leases: LaneLeases,
  delivery: QueueDelivery,
  id: LeaseId,
  settlement: Exclude<Settlement, { verb: 'ack' }>,
  moment: Moment,
  isLogged = false,
): Verdict | Promise<Verdict> {
  if (id.cancelled && settlement.verb !== 'extend') return leases.endCancelled(delivery, moment);
  if ('progress' in settlement && settlement.progress !== undefined)
    leases.lane.leases.setProgress(delivery, settlement.progress);
  leases.lane.leases.withdraw(delivery);
  switch (settlement.verb) {
    case 'nack':
      delivery.noteEnd('nack');
      if (settlement.unhandledMs !== undefined)
        return leases.awaitHandler(delivery, failureOf(settlement), settlement.unhandledMs, moment);
      return leases.fail(delivery, failureOf(settlement), settlement.delayMs, moment, isLogged);
    case 'reject':
      return leases.deadLetter(delivery, failureOf(settlement));
    case 'extend': {
      const { stopping, leaseMs } = settlement;
      const extended = stopping ? { ...id, stopping } : id;
      leases.lane.leases.start(delivery, extended, moment.now, leaseMs ?? leases.policy().leaseMs);
      return id.cancelled ? 'cancelled' : 'done';
    }
    case 'release':
      // The job has run and its worker is alive. Reset the count, so that unrelated crashes do not
      // add up over the life of a long job.
      if ((settlement.delayMs ?? settlement.progress) !== undefined) delivery.expiredLeases = 0;
      if (settlement.delayMs !== undefined)
        return leases.snooze(delivery, settlement.delayMs, moment);
      leases.release(delivery, moment);
      delivery.undoHandOut();
      return 'done';
  }
}

/** Whether a settlement other than an ack still applies after the newest lease has ended. */
function mayChangeLate(
  { state, due }: QueueDelivery,
  { by }: EndedLease,
  settlement: Settlement,
  now: number,
): boolean {
  // In any other state, the job waits for its key, is on its way to a worker, or is ending.
  if (state !== 'scheduled' && state !== 'ready') return false;
  if (by === 'snooze') return false;
  const { verb } = settlement;
  // Only Millrace itself may reject late. It does so when a transform fails, and by then a lease of
  // 0 seconds has already ended.
  if (verb === 'reject') return settlement.ownCode !== undefined;
  // An extension that arrives after the worker's own nack must not cancel the backoff.
  if (verb === 'extend') return by !== 'nack' || (due ?? 0) <= now;
  // Millrace releases jobs that do not fit into the response. That must not use up an attempt, even
  // if their lease of 0 seconds has already ended.
  return verb === 'nack' || (verb === 'release' && by === 'receive');
}

/**
 * Decides about every ack whose lease has ended or is unknown. The ack counts unless the job is a
 * dead letter, or has been leased again since. It never counts for a follower, a job that was
 * leased together with an earlier one of its key: the earlier job may have run again, and must not
 * be the last to run.
 * @param event the job's tenant and key, if `needsEvent` asked for them
 * @param isRecalled whether the caller has brought the job back from its `deferred` row, while no
 *   search for due rows is running
 */
function ackLate(
  leases: LaneLeases,
  receipt: Receipt,
  event?: GroupedEvent,
  isRecalled = false,
): Verdict {
  const { lane, owned, moment } = leases;
  const delivery = lane.find(receipt);
  if (delivery === undefined) {
    if (!lane.unread.waitsInLog(receipt, owned.owner.liveOffset, event)) return 'not-in-memory';
    if (receipt.lease.follows) return 'ended';
    leases.recordAck(lane.unread.settle(receipt.offset, event), moment, receipt.result);
    return 'done';
  }
  if (delivery.state === 'acknowledged') return 'done';
  // The job is moving between memory and a `deferred` row. A running search for due rows could bring
  // it back after its end, so `settleRows` must end it.
  if (delivery.isMoving && !isRecalled) return 'not-in-memory';
  if (delivery.state === 'dead-lettering' || leases.deadLettering.has(delivery)) return 'dead';
  if (delivery.lastLease && compare(delivery.lastLease, receipt.lease) > 0) return 'leased-again';
  if (receipt.lease.follows) return 'ended';
  return leases.ack(delivery, moment, receipt.result);
}

/**
 * Whether a late ack must read its event first. If the lease is a former owner's, the log may have
 * been truncated since, and the offset given to another event. Also, only the event's tenant and
 * key show whether it is in an overflow range, still waiting in the log because of a limit.
 */
function needsEvent({ lane, owned: { owner } }: LaneLeases, receipt: Receipt): boolean {
  if (receipt.topicId !== owner.topicId) return false;
  if (receipt.lease.ownerEpoch < owner.ownerEpoch) return true;
  return lane.find(receipt) === undefined && lane.overflow.mayHave(receipt.offset);
}

async function readAndAck(leases: LaneLeases, receipt: Receipt): Promise<Verdict> {
  let grouped: GroupedEvent | undefined;
  try {
    const event = await leases.readFromLog(receipt);
    if (markOf(event) !== receipt.mark) return 'outdated';
    ({ grouped } = event);
  } catch (error) {
    if (!(error instanceof RecordMissing)) return leases.warn(receipt.offset, error) || 'not-saved';
    if (error.reason === 'truncated' || error.reason === 'deleted') return 'outdated';
  }
  return leases.owned.mayDeliver ? ackLate(leases, receipt, grouped) : 'elsewhere';
}
