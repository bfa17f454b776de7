import type { AckResult } from '#kafka/contracts/lease-shapes.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';
import { ReadEvent } from '#shared/delivery/engine/read-event.js';
import { RecordMissing, type RecordLoader } from '#shared/delivery/engine/record-loader.js';
import type { SubscriberLane } from '#shared/delivery/engine/subscriber.js';
import type { PullPolicy } from '../../domain/queue-policy.js';
import type { LeasingLane } from '../core/leasing-lane.js';

const EVENT_GONE = 'The topic had lost the event before its ack, so its result was not kept.';
const TENANT_GONE = "The event's tenant is deleted, so its result was not kept.";

/** Adds the results of a lane's acks to the checkpoints that store these acks (ADR 241). */
export class LaneResults {
  /** The tenants of leased events, because a large record leaves memory during its lease. */
  private readonly tenants = new WeakMap<Delivery, string | null>();

  constructor(
    private readonly owned: SubscriberLane,
    private readonly lane: LeasingLane,
    private readonly records: RecordLoader,
    private readonly policy: () => PullPolicy,
  ) {}

  /** Notes the tenants of deliveries whose records are still loaded. */
  leased(deliveries: readonly Delivery[]): void {
    if (this.policy().resultSeconds == null) return;
    for (const delivery of deliveries)
      this.tenants.set(delivery, this.owned.eventOf(delivery).event.tenant ?? null);
  }

  /**
   * Gives a result the tenant of its event. After a change of owner, that needs a read.
   * @throws LogUnavailable, or an error of the store
   */
  async withTenant(
    result: AckResult,
    { topicId, offset }: Pick<Delivery, 'topicId' | 'offset'>,
  ): Promise<AckResult> {
    try {
      return { ...result, tenant: await this.tenantAt({ topicId, offset }) };
    } catch (error) {
      if (error instanceof RecordMissing) return { error: EVENT_GONE };
      throw error;
    }
  }

  /**
   * Stores an ack's result, or removes an earlier result if the ack has none. Call it in the same
   * turn of the event loop as the ack, so that one checkpoint stores both.
   */
  acked(delivery: Delivery, result: AckResult | null | undefined): void {
    const { resultSeconds: seconds, isDeleted } = this.policy();
    if (seconds == null) return;
    const kept = result?.tenant && isDeleted?.(result.tenant) ? { error: TENANT_GONE } : result;
    this.lane.storeResult({ ...delivery.nameFor(this.lane.subscriptionUid), ...kept, seconds });
  }

  private async tenantAt(position: Pick<Delivery, 'topicId' | 'offset'>): Promise<string | null> {
    const { owned, records } = this;
    const delivery = this.lane.find(position);
    const known = owned.tenant ?? (delivery && this.tenants.get(delivery));
    if (known !== undefined) return known;
    const record = await (delivery
      ? records.read(owned, delivery)
      : records.fromLog(owned, position));
    return ReadEvent.at(record, { ...owned.owner.name, ...position }).event.tenant ?? null;
  }
}
