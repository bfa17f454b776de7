import { setImmediate } from 'node:timers/promises';

import { Injectable } from '@nestjs/common';

import type { AuditAction } from '#kafka/contracts/audit.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { seesTenant, seesTopic, tenantFor } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { decodePageCursor, readPage, type Page, type PageOrder } from '#lib/collections/paging.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { CustomerViews } from '#model/events/transform/customer-views.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { eventOfRun, withData } from '../domain/run-event.js';
import { requireRunRule } from '../domain/run-times.js';
import {
  upcomingRuns,
  type Schedule,
  type ScheduleName,
  halt,
  started,
} from '../domain/schedule.js';
import { ScheduleNotFound } from '../domain/scheduler.errors.js';
import { KnownTopics } from '../persistence/known-topics.js';
import type { InspectedSchedule } from '../persistence/schedule.entity.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { RunSchedules } from './run-schedules.js';
import { StoreSteps } from './store-steps.js';

const ORDER: PageOrder<Schedule, ScheduleName> = {
  keyOf: ({ id, tenant }) => [id, tenant ?? ''],
  positionOf: (cursor) => {
    const [id, tenant] = decodePageCursor(cursor, 2);
    return { id: String(id), tenant: String(tenant) };
  },
};

const SHOWN_RUNS = 5;

/** A schedule with its next runs. */
export interface ShownSchedule extends InspectedSchedule {
  readonly nextRuns: readonly Date[];
}

/** Names a schedule in a request. Without `tenant`, the key's own counts. */
export interface RequestedSchedule {
  readonly id: string;
  readonly tenant: string | undefined;
}

/** Selects a page of schedules. */
export interface ScheduleSearch {
  readonly limit: number;
  readonly cursor?: string;
  readonly topic?: string;
  readonly tenant?: string;
}

/** @throws TenantForbidden */
export const nameFor = (principal: Principal, { id, tenant }: RequestedSchedule): ScheduleName => ({
  id,
  tenant: tenantFor(principal, tenant),
});

/** @throws ScheduleNotFound also if the key is limited to other topics */
export function visible<Found extends Schedule>(
  principal: Principal,
  id: string,
  found: Found | undefined,
): Found {
  if (found === undefined || !seesTopic(principal, found.topic)) throw new ScheduleNotFound(id);
  return found;
}

/** Adds the next runs. */
export const shown = (schedule: InspectedSchedule): ShownSchedule => ({
  ...schedule,
  nextRuns: upcomingRuns(schedule, SHOWN_RUNS),
});

const entryOf = (principal: Principal, action: AuditAction, schedule: Schedule) =>
  auditEntry(principal, action, subjectOf('schedule', schedule));

/**
 * Reads, pauses, resumes and deletes schedules. A run that is due at that moment still starts.
 * `PutSchedule` creates and changes schedules.
 */
@Injectable()
export class ManageSchedules {
  private readonly customers: CustomerViews;

  constructor(
    private readonly store: ScheduleStore,
    private readonly storeSteps: StoreSteps,
    private readonly runner: RunSchedules,
    private readonly topics: KnownTopics,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @InjectStateTable(topicsState) table: StateTable<TopicState>,
  ) {
    this.customers = new CustomerViews(table);
  }

  /** @throws TenantForbidden, ScheduleNotFound */
  async get(principal: Principal, requested: RequestedSchedule): Promise<ShownSchedule> {
    const found = await this.store.find(nameFor(principal, requested));
    if (found && this.topics.isDeleted(found)) throw new ScheduleNotFound(requested.id);
    return this.shownTo(principal, visible(principal, requested.id, found));
  }

  /** Lists the schedules within the key's limits. @throws CursorInvalid */
  async list(principal: Principal, search: ScheduleSearch): Promise<Page<ShownSchedule>> {
    const { topic, tenant = principal.tenant } = search;
    const allowed = principal.topics;
    const topics = topic === undefined ? allowed : (allowed ?? [topic]).filter((t) => t === topic);
    const page = await readPage(search, ORDER, async (count, after = { id: '', tenant: '' }) =>
      seesTenant(principal, tenant) ? this.store.list({ tenant, topics }, after, count) : [],
    );
    const data: ShownSchedule[] = [];
    for (const row of page.data) {
      if (this.topics.isDeleted(row)) continue;
      // Five runs take a millisecond or more, and a whole page must not stop the process.
      await setImmediate();
      data.push(this.shownTo(principal, row));
    }
    return { ...page, data };
  }

  /** Pauses or resumes a schedule. Idempotent. @throws ScheduleNotFound, FieldInvalid */
  async setPaused(
    principal: Principal,
    requested: RequestedSchedule,
    paused: boolean,
  ): Promise<ShownSchedule> {
    const { steps, stored } = await this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const { manager } = transaction;
      const { present, now } = await this.lock(transaction, principal, requested);
      if (paused === (present.nextRunAt === null))
        return { steps: [], stored: await this.store.find(present, manager) };
      if (!paused) requireRunRule(present, now);
      const step = paused ? halt(present, now) : { schedule: started(present, now), runs: [] };
      await this.storeSteps.execute(transaction, [step]);
      await this.store.save(manager, {
        ...step.schedule,
        version: present.version + 1,
        updatedAt: now,
      });
      const action = paused ? 'schedule.paused' : 'schedule.resumed';
      recordAction(transaction, entryOf(principal, action, present));
      return { steps: [step], stored: await this.store.find(present, manager) };
    });
    this.storeSteps.committed(steps);
    this.runner.wake();
    return this.shownTo(principal, stored!);
  }

  /** @throws ScheduleNotFound, PreconditionFailed */
  async delete(
    principal: Principal,
    requested: RequestedSchedule,
    ifMatch: string | undefined,
  ): Promise<void> {
    const steps = await this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const { present, now } = await this.lock(transaction, principal, requested);
      requireIfMatch(ifMatch, present);
      const last = [halt(present, now)];
      await this.storeSteps.execute(transaction, last);
      await this.store.remove(transaction.manager, present);
      recordAction(transaction, entryOf(principal, 'schedule.deleted', present));
      return last;
    });
    this.storeSteps.committed(steps);
  }

  private shownTo({ tenant }: Principal, schedule: InspectedSchedule): ShownSchedule {
    if (tenant === null || !this.customers.isInUse) return shown(schedule);
    const whole = eventOfRun(schedule, schedule.updatedAt);
    const { data } = this.customers.show(tenant, schedule.topic, whole);
    return shown(
      data === whole.data ? schedule : { ...schedule, event: withData(schedule.event, data) },
    );
  }

  private async lock(
    { manager }: UnitOfWorkTransaction,
    principal: Principal,
    requested: RequestedSchedule,
  ): Promise<{ readonly present: Schedule; readonly now: Date }> {
    const found = await this.store.lock(manager, nameFor(principal, requested));
    const present = visible(principal, requested.id, found);
    return { present, now: await this.store.now(manager) };
  }
}
