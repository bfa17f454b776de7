import { Injectable } from '@nestjs/common';

import { requireIfMatch } from '#common/entities/etag.js';
import type { AuditAction } from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import { requireRecurrence } from '../domain/cron.js';
import { halt, started, type Schedule } from '../domain/schedule.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import {
  nameFor,
  shown,
  visible,
  type RequestedSchedule,
  type ShownSchedule,
} from './inspect-schedules.js';
import { RunSchedules } from './run-schedules.js';
import { StoreSteps } from './store-steps.js';

const entryOf = (principal: Principal, action: AuditAction, schedule: Schedule) =>
  auditEntry(principal, action, subjectOf('schedule', schedule));

/** Pauses, resumes and deletes schedules. A run that is due by then still starts. */
@Injectable()
export class ControlSchedule {
  constructor(
    private readonly store: ScheduleStore,
    private readonly storeSteps: StoreSteps,
    private readonly runner: RunSchedules,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
  ) {}

  /** Pauses or resumes a schedule. Idempotent. @throws ScheduleNotFound, ScheduleInvalid */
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
      if (!paused) requireRecurrence(present, now);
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
    return shown(stored!);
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
