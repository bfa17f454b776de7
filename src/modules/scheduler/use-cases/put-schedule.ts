import { Inject, Injectable } from '@nestjs/common';

import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { requireScope, requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { TenantFence } from '#kits/auth/tenant-fence/tenant-fence.js';
import { IngestClient } from '#kits/publishing/ingest-client.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { newUid } from '#lib/entities/ids.js';
import { FieldInvalid } from '#lib/http/request-errors.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { TOPIC_NAME } from '#model/topics/topic-state.js';
import { requireUnambiguous } from '../domain/cron.js';
import { cappedTemplate, eventOfRun, requireTemplate, sourceOfRuns } from '../domain/run-event.js';
import { requireRunRule } from '../domain/run-times.js';
import {
  changedFields,
  redefine,
  SCHEDULES_PER_TENANT,
  started,
  type Schedule,
  type ScheduleDefinition,
  type ScheduleName,
  type Step,
} from '../domain/schedule.js';
import { requireUsableNames } from '../domain/scheduled-event.js';
import { TooManySchedules } from '../domain/scheduler.errors.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import {
  nameFor,
  shown,
  visible,
  type RequestedSchedule,
  type ShownSchedule,
} from './manage-schedules.js';
import { RunSchedules } from './run-schedules.js';
import { StoreSteps } from './store-steps.js';

type CheckedDefinition = ScheduleDefinition & Pick<Schedule, 'topicUid'>;

/** The conditions of a PUT. */
export interface PutOptions {
  readonly ifMatch: string | undefined;
  /** Checks and shows, but stores nothing. */
  readonly dryRun: boolean | undefined;
}

/**
 * Creates a schedule, or changes it to a definition. Idempotent: an unchanged one keeps its next
 * run and its entity tag. It never resumes a schedule.
 */
@Injectable()
export class PutSchedule {
  constructor(
    private readonly store: ScheduleStore,
    private readonly storeSteps: StoreSteps,
    private readonly runner: RunSchedules,
    private readonly ingest: IngestClient,
    private readonly fence: TenantFence,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * @throws FieldInvalid, TooManySchedules, ScheduleNotFound, PreconditionFailed
   * @throws the errors of the publish route, for the event of a run
   */
  async execute(
    principal: Principal,
    requested: RequestedSchedule,
    definition: ScheduleDefinition,
    { ifMatch, dryRun }: PutOptions,
  ): Promise<{ readonly schedule: ShownSchedule; readonly created: boolean }> {
    const name = nameFor(principal, requested);
    const checked = await this.check(principal, name, definition);
    const put = async (transaction: UnitOfWorkTransaction) => {
      const { manager } = transaction;
      await this.fence.pass(manager, [name.tenant]);
      const present = await this.store.lock(manager, name);
      requireIfMatch(ifMatch, present && visible(principal, name.id, present));
      if (definition.everySeconds === null) requireUnambiguous(definition.cron);
      const steps = await (present === undefined
        ? this.create(transaction, principal, name, checked)
        : this.change(transaction, principal, present, checked));
      const stored = await this.store.find(name, manager);
      return { steps, stored: stored!, created: present === undefined };
    };
    const { steps, stored, created } = await (dryRun
      ? this.unitOfWork.rehearse(put)
      : this.unitOfWork.runWithoutWaiting(put));
    if (!dryRun) {
      this.storeSteps.committed(steps);
      this.runner.wake();
    }
    return { schedule: shown(stored), created };
  }

  private async check(principal: Principal, name: ScheduleName, definition: ScheduleDefinition) {
    const { topic } = definition;
    const now = this.clock.now();
    // Otherwise a schedule would let a key publish that may only manage.
    requireScope(principal, 'publish');
    requireTopic(principal, topic);
    if (!TOPIC_NAME.test(topic)) throw new FieldInvalid('topic', 'No topic can have this name.');
    requireRunRule(definition, now, principal.tenant !== null);
    requireTemplate(definition.event);
    const event = eventOfRun({ ...name, ...definition }, now);
    requireUsableNames(event);
    const { topicUid } = await this.ingest.check({
      topic,
      principal,
      event,
      ownSource: sourceOfRuns(name),
    });
    return {
      ...definition,
      topicUid,
      event: cappedTemplate(principal.tenant, definition.event, event),
    };
  }

  private async create(
    transaction: UnitOfWorkTransaction,
    principal: Principal,
    name: ScheduleName,
    definition: CheckedDefinition,
  ): Promise<readonly Step[]> {
    const { manager } = transaction;
    const { tenant, keyId } = principal;
    if (tenant !== null && (await this.store.countOf(manager, tenant)) >= SCHEDULES_PER_TENANT)
      throw new TooManySchedules(SCHEDULES_PER_TENANT);
    const now = await this.store.now(manager);
    const entity = { uid: newUid(), version: 1, keyId, createdAt: now, updatedAt: now };
    const noRuns = { nextRunAt: null, lastRunAt: null, lastSkipped: null };
    const schedule = started({ ...name, ...definition, ...entity, ...noRuns }, now);
    await this.store.save(manager, schedule);
    const subject = subjectOf('schedule', schedule);
    recordAction(transaction, auditEntry(principal, 'schedule.created', subject));
    return [];
  }

  private async change(
    transaction: UnitOfWorkTransaction,
    principal: Principal,
    present: Schedule,
    definition: CheckedDefinition,
  ): Promise<readonly Step[]> {
    const fields = changedFields(present, definition);
    if (fields.length === 0) return [];
    const now = await this.store.now(transaction.manager);
    const { step, changed } = redefine(present, definition, now);
    await this.storeSteps.execute(transaction, [step]);
    const entity = { version: present.version + 1, keyId: principal.keyId, updatedAt: now };
    await this.store.save(transaction.manager, { ...changed, ...entity });
    const subject = subjectOf('schedule', changed);
    recordAction(transaction, auditEntry(principal, 'schedule.changed', subject, { fields }));
    return [step];
  }
}
