import { Injectable } from '@nestjs/common';

import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { ReconcileTopics } from '../use-cases/reconcile-topics.js';

/** Maximum delay until Millrace detects a change in Kafka if nobody reads the topic. */
const INTERVAL_MS = 30_000;

/** Reconciles the catalog with Kafka at startup and regularly. */
@Injectable()
export class TopicReconciler {
  private readonly task: PeriodicTask = this.tasks.add({
    name: 'Comparing the catalog with Kafka',
    pauseMs: () => INTERVAL_MS,
    run: (stopped) => this.reconcile.execute(() => !stopped.aborted),
    runsAtStart: true,
    drain: () => this.task.idle(),
  });

  constructor(
    private readonly reconcile: ReconcileTopics,
    private readonly tasks: TaskRunner,
  ) {}
}
