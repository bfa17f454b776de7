import { Injectable, Logger } from '@nestjs/common';

import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { untilNextTick } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import { advance, RUNS_AT_ONCE, type Schedule, type Step } from '../domain/schedule.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { StoreSteps } from './store-steps.js';

/** If the process that has stored a schedule dies, another one finds it within this time. */
const IDLE_MS = 5_000;
/** The pause while a due schedule waits for its last run, or another process has it. */
const HELD_MS = 250;
const AFTER_ERROR_MS = 1_000;
const SCHEDULES_AT_ONCE = 100;

/** Starts the runs of schedules at their time. Every process does this; row locks divide the work. */
@Injectable()
export class RunSchedules {
  private readonly logger = new Logger('Schedules');
  /** Left to other processes until they change: a time zone may be newer than this Node. */
  private readonly unreadable: string[] = [];
  private pauseMs = IDLE_MS;
  private readonly running = this.tasks.add({
    name: 'Running schedules',
    pauseMs: (): number => (this.running.isFailing ? AFTER_ERROR_MS : this.pauseMs),
    run: () => this.execute(),
    runsAtStart: true,
  });

  constructor(
    private readonly store: ScheduleStore,
    private readonly storeSteps: StoreSteps,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    private readonly tasks: TaskRunner,
  ) {}

  /** Call it after a commit that has set the next run of a schedule. */
  wake(): void {
    this.running.wake();
  }

  private async execute(): Promise<void> {
    if (!(await this.store.mayHaveAny())) return void (this.pauseMs = untilNextTick(IDLE_MS));
    const { steps, pauseMs } = await this.unitOfWork.runWithoutWaiting((transaction) =>
      this.startDueRuns(transaction),
    );
    this.pauseMs = pauseMs;
    this.storeSteps.committed(steps);
  }

  private async startDueRuns(transaction: UnitOfWorkTransaction) {
    const { manager } = transaction;
    const now = await this.store.now(manager);
    const due = await this.store.lockDue(manager, now, this.unreadable, SCHEDULES_AT_ONCE);
    const steps = this.stepsOf(due, now);
    if (steps.length > 0) {
      await this.storeSteps.execute(transaction, steps);
      return { steps, pauseMs: 0 };
    }
    const outlook = await this.store.outlook(manager, now);
    const longest = outlook.due ? HELD_MS : IDLE_MS;
    return { steps, pauseMs: Math.max(0, Math.min(Math.ceil(outlook.ms ?? longest), longest)) };
  }

  /** Stops after enough runs for one transaction. The other schedules stay due. */
  private stepsOf(due: readonly Schedule[], now: Date): Step[] {
    const steps: Step[] = [];
    let runs = 0;
    for (const schedule of due) {
      if (runs >= RUNS_AT_ONCE) break;
      try {
        const step = advance(schedule, now);
        steps.push(step);
        runs += step.runs.length;
      } catch (error) {
        this.unreadable.push(`${schedule.uid} ${schedule.version}`);
        this.logger.error(
          `This process cannot run the schedule ${schedule.id}: ${messageOf(error)}`,
        );
      }
    }
    return steps;
  }
}
