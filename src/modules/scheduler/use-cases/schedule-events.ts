import { Inject, Injectable } from '@nestjs/common';

import { plainEvent, type CloudEvent } from '#common/events/cloud-event.js';
import { mapBatch } from '#common/events/event.errors.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#shared/auth/principal.js';
import { IdempotencyKeyReused, type Idempotency } from '#shared/ingest/idempotency-key.js';
import { IngestClient } from '#shared/ingest/ingest-client.js';
import {
  laneOf,
  MAX_DAILY_BYTES,
  requireUsableNames,
  tenantLimits,
  type ScheduledEvent,
} from '../domain/scheduled-event.js';
import { IdTaken, TenantFull } from '../domain/scheduler.errors.js';
import { timingOf, type RequestedTime } from '../domain/timing.js';
import {
  ScheduledEventStore,
  type Addition,
  type NewScheduledEvent,
} from '../persistence/scheduled-event.store.js';
import { DispatchEvents, LOOK_EVERY_MS } from './dispatch-events.js';

/** Events to publish later. */
export interface Scheduling {
  readonly topic: string;
  readonly events: readonly CloudEvent[];
  /** Whether errors contain the event's index. */
  readonly batch: boolean;
  readonly principal: Principal;
  readonly time: RequestedTime;
  readonly idempotency: Idempotency | undefined;
}

/** An event that Postgres has. */
export type Accepted = ScheduledEvent & { readonly duplicate?: true };

const each = <Item, Result>(items: readonly Item[], batch: boolean, map: (item: Item) => Result) =>
  batch ? mapBatch(items, map) : items.map(map);

const asDuplicate = (event: ScheduledEvent): Accepted => ({ ...event, duplicate: true });

function accepted({ outcome, scheduled }: Addition): Accepted {
  if (outcome === 'added') return scheduled;
  if (outcome === 'duplicate') return asDuplicate(scheduled);
  const { id, status, publishAt } = scheduled;
  const advice = status === 'waiting' || status === 'failed' ? 'Cancel that one, or use' : 'Use';
  throw new IdTaken(
    `This id belongs to a scheduled event with other content or another time (${status}). ${advice} another id.`,
    { id, status, publishAt },
  );
}

/** Checks events as publishing would, and keeps all of them for later, or none. */
@Injectable()
export class ScheduleEvents {
  constructor(
    private readonly store: ScheduledEventStore,
    private readonly ingest: IngestClient,
    private readonly dispatcher: DispatchEvents,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * Resolves when Postgres has every event. A repeat of a request adds nothing.
   * @throws TimeInvalid, IdTaken, TenantFull, IdempotencyKeyReused, DatabaseUnavailable
   * @throws the errors of `IngestClient.check`
   */
  async execute(scheduling: Scheduling): Promise<readonly Accepted[]> {
    const { topic, events, batch, principal } = scheduling;
    const timing = timingOf(scheduling.time, this.clock.now());
    each(events, batch, requireUsableNames);
    const { topicUid } = await this.ingest.check({ topic, principal, events, batch });
    const rows = events.map((event) => ({
      topic,
      topicUid,
      event: { ...plainEvent(event), tenant: principal.tenant ?? event.tenant },
      timing,
      keyId: principal.keyId,
    }));
    const startedAt = this.clock.monotonicMs();
    const answer = await this.unitOfWork.runWithoutWaiting((transaction) =>
      this.addOnce(transaction, scheduling, rows),
    );
    const soonMs = LOOK_EVERY_MS + this.clock.monotonicMs() - startedAt;
    const isSoon = ({ duplicate, publishAt, createdAt }: Accepted) =>
      !duplicate && publishAt.getTime() - createdAt.getTime() < soonMs;
    if (answer.some(isSoon)) this.dispatcher.wake();
    return answer;
  }

  private async addOnce(
    transaction: UnitOfWorkTransaction,
    scheduling: Scheduling,
    rows: readonly NewScheduledEvent[],
  ): Promise<Accepted[]> {
    const { idempotency } = scheduling;
    if (idempotency === undefined) return this.add(transaction, scheduling, rows);
    const { manager } = transaction;
    const { topicUid, event } = rows[0]!;
    const key = `${laneOf(topicUid!, event.tenant ?? null)} ${idempotency.key}`;
    const first = await this.store.takeKey(manager, key, idempotency.fingerprint);
    if (first.fingerprint !== idempotency.fingerprint) throw new IdempotencyKeyReused();
    if (first.answer !== null) return first.answer.map(asDuplicate);
    const added = await this.add(transaction, scheduling, rows);
    await this.store.keepAnswer(manager, key, added);
    return added;
  }

  private async add(
    { manager }: UnitOfWorkTransaction,
    { batch, idempotency, principal: { tenant } }: Scheduling,
    rows: readonly NewScheduledEvent[],
  ): Promise<Accepted[]> {
    const events = each(await this.store.add(manager, rows), batch, accepted);
    const isRepeat = events.every(({ duplicate }) => duplicate);
    if (tenant === null || (isRepeat && idempotency === undefined)) return events;
    const remembered = Buffer.byteLength(JSON.stringify(events));
    if ((await this.store.countToday(manager, tenant, remembered)) > MAX_DAILY_BYTES)
      throw new TenantFull(
        'This tenant has scheduled too many events today. Try again after 00:00 UTC.',
      );
    const usage = await this.store.usageOf(manager, tenant);
    if (usage.events <= tenantLimits.events && usage.bytes <= tenantLimits.bytes) return events;
    throw new TenantFull(
      `A tenant may have ${tenantLimits.events} waiting and failed events, with ${tenantLimits.bytes} bytes in all. Delete some, or wait until they are published.`,
      { maxEvents: tenantLimits.events, maxBytes: tenantLimits.bytes },
    );
  }
}
