import {
  Injectable,
  Logger,
  type BeforeApplicationShutdown,
  type OnApplicationBootstrap,
} from '@nestjs/common';

import { PeriodicTask } from '#common/async/periodic-task.js';
import { messageOf } from '#common/errors/message-of.js';
import { ReconcileTopics } from '../use-cases/reconcile-topics.js';

/** Maximum delay until Millrace detects a change in Kafka if nobody reads the topic. */
const INTERVAL_MS = 30_000;

/** Reconciles the catalog with Kafka at startup and regularly. */
@Injectable()
export class TopicReconciler implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private readonly logger = new Logger('Catalog');
  private readonly task = new PeriodicTask({
    pauseMs: () => INTERVAL_MS,
    run: (stopped) => this.reconcile.execute(() => !stopped.aborted),
    onError: (error) =>
      this.logger.warn(`Cannot compare the catalog with Kafka: ${messageOf(error)}`),
  });

  constructor(private readonly reconcile: ReconcileTopics) {}

  onApplicationBootstrap(): void {
    this.task.start({ now: true });
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.task.stop();
  }
}
