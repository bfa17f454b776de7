import {
  Injectable,
  Logger,
  type BeforeApplicationShutdown,
  type OnApplicationBootstrap,
  type OnApplicationShutdown,
} from '@nestjs/common';

import { messageOf } from '#lib/errors/message-of.js';
import { PeriodicTask, type PeriodicWork } from './periodic-task.js';
import { waitAtMost } from './wait.js';

/** A shutdown waits this long for a run, which may hang on a server that is down. */
const ABANDON_AFTER_MS = 200;

/** Periodic work that lasts as long as the application. */
export type TaskDefinition = PeriodicWork & {
  /** The subject of the task's log entries, such as "Deleting old jobs". */
  readonly name: string;
  /** Whether the task begins with a run. By default, it begins with a pause. */
  readonly runsAtStart?: boolean;
  /**
   * Set it if the task saves data from memory. The task then continues until all requests have
   * ended, and runs once more. The shutdown waits at most this long for that run.
   */
  readonly lastSaveMs?: number;
  /** Waits for work that must not be abandoned. A shutdown calls it after it has stopped the task. */
  readonly drain?: () => Promise<unknown>;
};

/**
 * Starts and stops the periodic tasks of the application, and logs when one begins to fail or
 * recovers. A shutdown has this order:
 *
 * 1. `stop` ends all tasks except those that save data from memory.
 * 2. Deliveries end. Nest then waits for the stopped tasks, which can still call other modules.
 * 3. HTTP requests and Kafka handlers end.
 * 4. `finish` does the last saves.
 * 5. The outboxes are flushed, and the connections to Kafka and Postgres close.
 */
@Injectable()
export class TaskRunner
  implements OnApplicationBootstrap, BeforeApplicationShutdown, OnApplicationShutdown
{
  private readonly logger = new Logger('Tasks');
  private readonly tasks = new Map<PeriodicTask, TaskDefinition>();
  private hasStarted = false;
  private stopping: Promise<unknown> | undefined;
  private finishing: Promise<unknown> | undefined;

  /** Adds a task. It starts with the application, or now if that runs, but not during a shutdown. */
  add(definition: TaskDefinition): PeriodicTask {
    const { name, runsAtStart } = definition;
    const task = new PeriodicTask(definition, {
      onError: (error, failures) => {
        if (failures === 1)
          this.logger.warn(`${name} failed and will be retried: ${messageOf(error)}`);
      },
      onRecovery: () => this.logger.log(`${name} works again.`),
    });
    this.tasks.set(task, definition);
    if (this.stopping !== undefined) void task.stop();
    else if (this.hasStarted) task.start({ now: runsAtStart });
    return task;
  }

  /** Stops and forgets a task that is no longer needed. Resolves when its present run has ended. */
  async remove(task: PeriodicTask): Promise<void> {
    await task.stop();
    this.tasks.delete(task);
  }

  /** Stops the tasks that have no last save. Never rejects. Another call waits for the first. */
  async stop(): Promise<void> {
    await (this.stopping ??= this.endEach(async (task, { lastSaveMs, drain }) => {
      // An early save loses less if the process is killed during the shutdown.
      if (lastSaveMs !== undefined) return task.wake();
      await waitAtMost(ABANDON_AFTER_MS, task.stop());
      await drain?.();
    }));
  }

  /** Stops all tasks and does the last saves. Never rejects. Another call waits for the first. */
  async finish(): Promise<void> {
    await this.stop();
    await (this.finishing ??= this.endEach(async (task, { lastSaveMs, drain }) => {
      if (lastSaveMs === undefined) return;
      // The present run may have begun before the last data arrived.
      const lastSave = task.stop().then(() => task.run());
      await waitAtMost(lastSaveMs, lastSave);
      await drain?.();
    }));
  }

  onApplicationBootstrap(): void {
    this.hasStarted = true;
    for (const [task, { runsAtStart }] of this.tasks) task.start({ now: runsAtStart });
  }

  /** Nest calls the hooks of a global module last, so `stopApp` calls `stop` earlier. */
  beforeApplicationShutdown(): Promise<void> {
    return this.stop();
  }

  /** This serves applications without Kafka. In all others, `TransportRegistry` calls `finish`. */
  onApplicationShutdown(): Promise<void> {
    return this.finish();
  }

  private endEach(
    end: (task: PeriodicTask, definition: TaskDefinition) => Promise<void>,
  ): Promise<unknown> {
    const endings = [...this.tasks].map(([task, definition]) =>
      end(task, definition).catch((error: unknown) =>
        this.logger.warn(`${definition.name} did not finish: ${messageOf(error)}`),
      ),
    );
    return Promise.all(endings);
  }
}
