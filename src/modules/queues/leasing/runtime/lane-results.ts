import type { ResultWrite } from '#engine/core/checkpoint.js';
import type { Delivery } from '#engine/core/delivery.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import { RecordMissing, type RecordLoader } from '#engine/runtime/record-loader.js';
import type { SubscriberLane } from '#engine/runtime/subscriber.js';
import type { AckResult } from '#model/deliveries/lease-shapes.js';
import type { Job } from '../../domain/outcome.js';
import type { PullPolicy } from '../../domain/queue-policy.js';
import type { LeasingLane } from '../core/leasing-lane.js';
import type { QueueDelivery } from '../core/queue-delivery.js';
import { SMALL_BYTES } from '../core/running-leases.js';
import { jobAt, jobIn, leasedJobs } from './describe-ends.js';

const EVENT_GONE = 'The topic had lost the event before its ack, so its result was not kept.';
const TENANT_GONE = "The event's tenant is deleted, so its result was not kept.";

/** Hears of results on their way into Postgres. `RecentResults` describes the members. */
export interface ResultListener {
  readonly isAwaited: boolean;
  leased(partition: number, offset: number): void;
  acked(partition: number, messageId: string, write: ResultWrite): void;
}

/**
 * Adds the results of a lane's acks to the checkpoints that store these acks
 * (docs/design/engine.md#how-a-queue-differs).
 */
export class LaneResults {
  constructor(
    private readonly owned: SubscriberLane,
    private readonly lane: LeasingLane,
    private readonly records: RecordLoader,
    private readonly policy: () => PullPolicy,
    private readonly recent: ResultListener,
  ) {}

  /**
   * Remembers what the queue's `outcomeTopic` needs to know about jobs with large records, because
   * these records are evicted from memory during their leases.
   */
  leased(deliveries: readonly Delivery[]): void {
    for (const { offset } of deliveries)
      this.recent.leased(this.owned.owner.name.partition, offset);
    if (!this.policy().hasOutcomes) return;
    for (const delivery of deliveries)
      if (delivery.bytes > SMALL_BYTES) leasedJobs.set(delivery, jobIn(this.owned, delivery)!);
  }

  /**
   * Reads what the queue's `outcomeTopic` needs to know about a job whose record is in its row but
   * not in memory, as after a manual retry. The job's end deletes that row, which may have the only
   * copy.
   * @returns undefined if nothing needs to be read
   */
  loadJob(position: Pick<Delivery, 'topicId' | 'offset'>): Promise<unknown> | undefined {
    const delivery = this.lane.find(position);
    if (!delivery?.rowHasRecord || jobIn(this.owned, delivery)) return undefined;
    return this.jobInRow(delivery).then((job) => job && leasedJobs.set(delivery, job));
  }

  /**
   * Reads what the queue's `outcomeTopic` needs to know about a job from its row in
   * `pending_records`, before the job's end deletes that row. Returns undefined if no row has the
   * event.
   * @throws an error of the store
   */
  async jobInRow(position: Pick<Delivery, 'topicId' | 'offset'>): Promise<Job | undefined> {
    try {
      return jobAt(this.owned, position, await this.records.fromRow(this.owned, position));
    } catch (error) {
      if (error instanceof RecordMissing) return undefined;
      throw error;
    }
  }

  /**
   * Adds the event's tenant to the result that a worker sent with its ack, so that deleting the
   * tenant deletes the result too. After a change of owner, the event may have to be read for that.
   * If it is gone, an error replaces the result.
   * @throws LogUnavailable, or an error of the store
   */
  withTenant(
    { json, error }: AckResult,
    position: Pick<Delivery, 'topicId' | 'offset'>,
  ): AckResult | Promise<AckResult> {
    const delivery = this.lane.find(position);
    const known = this.tenantInMemory(delivery);
    if (known !== undefined) return { json, error, tenant: known };
    return this.readTenant(delivery, position).then(
      (tenant) => ({ json, error, tenant }),
      (cause: unknown) => {
        if (cause instanceof RecordMissing) return { error: EVENT_GONE };
        throw cause;
      },
    );
  }

  /**
   * Stores an ack's result with the job's times, even if the ack has no value. Call it in the same
   * turn of the event loop as the ack, so that one checkpoint stores both.
   */
  acked(delivery: QueueDelivery, result: AckResult | null | undefined, now: number): void {
    const { resultSeconds: seconds, isDeleted, hasOutcomes } = this.policy();
    if (hasOutcomes) this.lane.jobs.storeSuccess(delivery, result);
    if (seconds == null) return;
    // A result without a value holds no data of its event, so an unknown tenant is not worth a
    // read.
    const known = delivery.progress === undefined ? undefined : this.tenantInMemory(delivery);
    const tenant = result ? result.tenant : (known ?? this.owned.tenant ?? delivery.tenant);
    // Keep the progress only if the tenant is known, because deleting a tenant must delete it too.
    const keepsProgress = known !== undefined || result?.tenant !== undefined;
    const isGone = Boolean(tenant && isDeleted?.(tenant));
    // The attempt of a late ack was already counted as a failure.
    const attempts = (delivery.endedLease ?? delivery).attempts + 1;
    const write = {
      subscriptionUid: this.lane.subscriptionUid,
      topicId: delivery.topicId,
      offset: delivery.offset,
      // Postgres cannot store NUL in a text.
      tenant: isGone ? undefined : tenant && tenant.replaceAll('\0', '\uFFFD'),
      json: isGone ? undefined : result?.json,
      error: isGone ? TENANT_GONE : result?.error,
      progress: keepsProgress && !isGone ? delivery.progress : undefined,
      attempts,
      startedAt: delivery.startOf(attempts),
      finishedAt: now,
      seconds,
    };
    this.lane.jobs.storeResult(write);
    if (!this.recent.isAwaited) return;
    const names = delivery.record ? this.owned.eventOf(delivery) : delivery.summary;
    if (names) this.recent.acked(this.owned.owner.name.partition, names.messageId, write);
  }

  /** @returns null if the event has no tenant, and undefined if only reading the event can tell */
  private tenantInMemory(delivery: Delivery | undefined): string | null | undefined {
    const { owned } = this;
    if (owned.tenant !== null) return owned.tenant;
    if (delivery?.record) return owned.eventOf(delivery).event.tenant ?? null;
    return delivery?.unloaded ? (delivery.tenant ?? null) : undefined;
  }

  private async readTenant(
    delivery: Delivery | undefined,
    { topicId, offset }: Pick<Delivery, 'topicId' | 'offset'>,
  ): Promise<string | null> {
    const { owned, records } = this;
    const position = { topicId, offset };
    const record = await (delivery
      ? records.read(owned, delivery)
      : records.fromLog(owned, position));
    return ReadEvent.at(record, { ...owned.owner.name, ...position }).event.tenant ?? null;
  }
}
