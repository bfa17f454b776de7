import { Inject, Injectable } from '@nestjs/common';

import { GroupCommit } from '#common/async/group-commit.js';
import { translateDatabaseError } from '#common/database/database.errors.js';
import { MillraceError } from '#common/errors/millrace-error.js';
import { plainEvent, type CloudEvent } from '#common/events/cloud-event.js';
import { mapBatch } from '#common/events/event.errors.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#shared/auth/principal.js';
import { IdempotencyKeyReused, type Idempotency } from '#shared/publishing/idempotency-key.js';
import { IngestClient } from '#shared/publishing/ingest-client.js';
import { TenantFence } from '#shared/auth/tenant-fence/tenant-fence.js';
import {
  laneOf,
  MAX_DAILY_BYTES,
  requireUsableNames,
  tenantLimits,
  type ScheduledEvent,
} from '../domain/scheduled-event.js';
import { IdTaken, TenantFull } from '../domain/scheduler.errors.js';
import { timingOf, type RequestedTime, type Timing } from '../domain/timing.js';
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

/** Events for one transaction, each with its time. */
interface Work extends Omit<Scheduling, 'time'> {
  readonly timings: readonly Timing[];
}

/** The events of each request; undefined: one of the requests was refused, so none was kept. */
type GroupAnswer = ReadonlyMap<Work, readonly Accepted[]> | undefined;

/** A larger request gains nothing from a group. */
const MAX_GROUPED_EVENTS = 100;

/** Limits a group to about 500 events or 256 KiB of data, which one check takes. */
const weightOf = ({ events }: Work): number =>
  events.reduce((sum, { data }) => sum + 2 + (data?.bytes.length ?? 0) / 256, 0);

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
  /** By topic and key, while they are busy. */
  private readonly groups = new Map<string, GroupCommit<Work, GroupAnswer>>();

  constructor(
    private readonly store: ScheduledEventStore,
    private readonly ingest: IngestClient,
    private readonly fence: TenantFence,
    private readonly dispatcher: DispatchEvents,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * Resolves when Postgres has every event. A repeat of a request adds nothing.
   * @throws TimeInvalid, IdTaken, TenantFull, IdempotencyKeyReused, DatabaseUnavailable
   * @throws the errors of `IngestClient.check`
   */
  async execute({ time, ...request }: Scheduling): Promise<readonly Accepted[]> {
    const { events, batch, idempotency } = request;
    const timing = timingOf(time, this.clock.now());
    each(events, batch, requireUsableNames);
    const work = { ...request, timings: events.map(() => timing) };
    const canJoin = idempotency === undefined && events.length <= MAX_GROUPED_EVENTS;
    return (canJoin ? await this.join(work) : undefined) ?? this.keep(work);
  }

  /** Transactions of one lane run one after the other, so concurrent requests share one. */
  private async join(work: Work): Promise<readonly Accepted[] | undefined> {
    const name = `${work.topic} ${work.principal.keyUid}`;
    const group = this.groups.get(name) ?? new GroupCommit(this.keepTogether.bind(this));
    this.groups.set(name, group);
    try {
      return (await group.run(work, weightOf(work)))?.get(work);
    } finally {
      if (group.isIdle) this.groups.delete(name);
    }
  }

  private async keepTogether(group: readonly Work[]): Promise<GroupAnswer> {
    const events = group.flatMap((work) => work.events);
    const timings = group.flatMap((work) => work.timings);
    try {
      const answer = await this.keep({ ...group[0]!, events, timings });
      return new Map(group.map((work) => [work, answer.splice(0, work.events.length)]));
    } catch (cause) {
      const error = translateDatabaseError(cause);
      if (error instanceof MillraceError && error.kind === 'unavailable') throw error;
      // Each request now runs alone, and the one at fault gets this error.
      return undefined;
    }
  }

  private async keep(work: Work): Promise<Accepted[]> {
    const { topic, events, batch, principal, timings } = work;
    const { topicUid } = await this.ingest.check({ topic, principal, events, batch });
    const rows = events.map((event, index) => ({
      topic,
      topicUid,
      event: { ...plainEvent(event), tenant: principal.tenant ?? event.tenant },
      timing: timings[index]!,
      keyId: principal.keyId,
    }));
    const startedAt = this.clock.monotonicMs();
    const answer = await this.unitOfWork.runWithoutWaiting((transaction) =>
      this.addOnce(transaction, work, rows),
    );
    const soonMs = LOOK_EVERY_MS + this.clock.monotonicMs() - startedAt;
    const isSoon = ({ duplicate, publishAt, createdAt }: Accepted) =>
      !duplicate && publishAt.getTime() - createdAt.getTime() < soonMs;
    if (answer.some(isSoon)) this.dispatcher.wake();
    return answer;
  }

  private async addOnce(
    transaction: UnitOfWorkTransaction,
    work: Work,
    rows: readonly NewScheduledEvent[],
  ): Promise<Accepted[]> {
    const { idempotency } = work;
    const { manager } = transaction;
    await this.fence.pass(
      manager,
      rows.map(({ event }) => event.tenant),
    );
    if (idempotency === undefined) return this.add(transaction, work, rows);
    const { topicUid, event } = rows[0]!;
    const key = `${laneOf(topicUid!, event.tenant ?? null)} ${idempotency.key}`;
    const first = await this.store.takeKey(manager, key, idempotency.fingerprint);
    if (first.fingerprint !== idempotency.fingerprint) throw new IdempotencyKeyReused();
    if (first.answer !== null) return first.answer.map(asDuplicate);
    const added = await this.add(transaction, work, rows);
    await this.store.keepAnswer(manager, key, added);
    return added;
  }

  private async add(
    { manager }: UnitOfWorkTransaction,
    { batch, idempotency, principal: { tenant } }: Work,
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
