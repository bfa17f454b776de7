import type { Breaker } from '#engine/core/breaker.js';
import type { KeptRecord } from '#engine/core/checkpoint.js';
import type { Delivery } from '#engine/core/delivery.js';
import { RecordMissing } from '#engine/runtime/record-loader.js';
import type { Subscriber, SubscriberLane } from '#engine/runtime/subscriber.js';
import { expecting } from '#lib/errors/error-code.js';
import { msUntilExpiring, NOT_SENT, type Retention } from '../core/expiring-events.js';
import type { PushServices } from './push-services.js';

/** The webhook whose backlog is saved. */
type Webhook = Omit<Subscriber, 'services'> & {
  readonly services: PushServices;
  readonly breaker: Pick<Breaker, 'state'>;
  pump(): unknown;
};

/** The stored failures are measured every 2 s, so a round may take only a small part of their space. */
const ROUND = { everyMs: 250, shareOfSpace: 1 / 100 };
/** A topic with a limit in bytes can fill at any speed. */
const LOOK_AGAIN_MS = { withSize: 2_000, withoutSize: 60_000, afterError: 5_000 };
/** See `BYTES` in the engine's first migration. */
const ROW_BYTES = 400;

/**
 * Turns the events that wait behind an open breaker into dead letters, just before Kafka deletes
 * them. It stops at half of the webhook's space for failures, which new deliveries will need. If
 * the outage disables the webhook, it goes on with the events from before, and then halts the lanes.
 */
export class ExpiringBacklog {
  private lookAt = 0;
  private isSaving = false;

  constructor(private readonly webhook: Webhook) {}

  /** Starts a round if one is due. @returns when to call again, as a monotonic time */
  review(mono: number): number {
    if (!this.isSaving && mono >= this.lookAt) void this.round();
    return this.isSaving ? Infinity : this.lookAt;
  }

  /** Makes the next round due, because the webhook's status has changed. */
  lookSoon(): void {
    this.lookAt = 0;
  }

  private get maySave(): boolean {
    const { breaker, failureShare, mayRead, halted } = this.webhook;
    return mayRead && (halted || breaker.state !== 'closed') && failureShare === undefined;
  }

  /** When the outage has disabled the webhook, in Unix milliseconds; Infinity: it has not. */
  private get disabledAt(): number {
    return this.webhook.haltsLate ? Date.parse(this.webhook.state.since) : Infinity;
  }

  /** A lane has nothing more to save. @returns when to look at it again */
  private finish(owned: SubscriberLane, waitMs: number): number {
    if (!this.webhook.haltsLate || !owned.mayDeliver) return waitMs;
    owned.lane.halt(this.disabledAt, owned.owner.liveOffset);
    owned.progressed();
    return Infinity;
  }

  private async round(): Promise<void> {
    const { lanes, services, state } = this.webhook;
    this.isSaving = true;
    let waitMs = this.maySave ? LOOK_AGAIN_MS.withoutSize : LOOK_AGAIN_MS.afterError;
    const bytes = (services.failureBytes * ROUND.shareOfSpace) / lanes.size;
    try {
      for (const owned of lanes) waitMs = Math.min(waitMs, await this.save(owned, bytes));
    } catch (error) {
      const text = `${state.id}: cannot save expiring events yet: ${String(error)}`;
      services.log.warn(text, { id: state.id, did: 'could not save expiring events' });
      waitMs = LOOK_AGAIN_MS.afterError;
    }
    this.lookAt = services.clock.monotonicMs() + Math.max(waitMs, ROUND.everyMs);
    this.isSaving = false;
    this.webhook.pump();
  }

  /** @returns when to look at the lane again, in milliseconds */
  private async save(owned: SubscriberLane, bytes: number): Promise<number> {
    const retention = this.webhook.services.retentionOf(owned.state.topicUid);
    const hasSize = (retention.retentionBytes ?? -1) >= 0;
    const keptMs = (retention.retentionSeconds ?? -1) * 1_000;
    if (owned.lane.halted) return Infinity;
    const isTooLate = this.webhook.services.clock.now().getTime() > this.disabledAt + keptMs;
    if (keptMs < 0 ? !hasSize : isTooLate) return this.finish(owned, Infinity);
    const reliesOnLog = (each: Delivery) => each.isWaiting && !each.rowHasRecord && !each.hasFailed;
    const waiting = [...owned.lane.deliveries].filter(reliesOnLog);
    let left = bytes;
    for (const delivery of waiting.sort((one, other) => one.offset - other.offset)) {
      const record = delivery.record ?? (await this.read(owned, delivery));
      if (!this.maySave || !owned.mayDeliver) break;
      if (record === undefined || !reliesOnLog(delivery)) continue;
      // Older events of a tenant or a key may wait outside of the lane, and follow those just saved.
      const isDone = left === bytes;
      if (record.timestamp > this.disabledAt) return isDone ? this.finish(owned, 0) : 0;
      const size = ROW_BYTES + (record.value?.length ?? 0);
      const ms = this.msUntil(owned, retention, delivery.offset, record);
      if (ms > 0 && !isDone && owned.lane.overflows) return 0;
      if (ms > 0) return hasSize ? Math.min(ms, LOOK_AGAIN_MS.withSize) : ms;
      owned.lane.outcomes.giveUp(delivery, record, NOT_SENT);
      this.webhook.services.countsOf(owned.state.topic).deadLetters += 1;
      owned.progressed();
      if ((left -= size) <= 0) break;
    }
    const { overflows, position } = owned.lane;
    const hasMore = waiting.length > 0 || overflows || position.isBefore(owned.owner.liveOffset);
    if (!hasMore) return this.finish(owned, LOOK_AGAIN_MS.afterError);
    return this.maySave ? 0 : LOOK_AGAIN_MS.afterError;
  }

  private msUntil(owned: SubscriberLane, retention: Retention, offset: number, record: KeptRecord) {
    const laterBytes = (owned.owner.liveOffset - offset) * (record.value?.length ?? 0);
    const ageMs =
      record.timestamp < 0 ? 0 : this.webhook.services.clock.now().getTime() - record.timestamp;
    return msUntilExpiring(retention, ageMs, laterBytes);
  }

  /** @returns undefined if the event is gone already. Its attempt will record the gap. */
  private read(owned: SubscriberLane, delivery: Delivery): Promise<KeptRecord | undefined> {
    return this.webhook.services.records.fromLog(owned, delivery).catch(expecting(RecordMissing));
  }
}
