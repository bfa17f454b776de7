import {
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';

import { StateTables } from '#kafka/transport/state/state-tables.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { PartitionWatch } from '#kits/subscriptions/health/partition-watch.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { forEachYielding } from '#lib/async/for-each-yielding.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { messageOf } from '#lib/errors/message-of.js';
import { FileStore } from '../../persistence/file.store.js';
import { RequestStore } from '../../persistence/request.store.js';
import { MarkFolders } from '../../use-cases/mark-folders.js';
import { FileEngineFactory } from './file-engine-factory.js';
import type { FileEngine } from './file-engine.js';
import type { BatchSubscription } from './writer-ports.js';

const POLL_EVERY_MS = 1_000;
const MIRROR_EVERY_MS = 5_000;
const MARK_EVERY_MS = 5_000;
const SWEEP_EVERY_MS = 600_000;

/** Runs the file engine and its periodic work for the lifetime of the process. */
@Injectable()
export class WritingProcess implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Batches');
  private readonly ended = new AbortController();
  private readonly requestTask = this.task('Reading seeks and flushes', POLL_EVERY_MS, () =>
    this.noticeRequests(),
  );
  private readonly allTasks = [
    this.requestTask,
    this.task('Committing floors to Kafka', MIRROR_EVERY_MS, () => this.engine.mirrorFloors()),
    this.task('Marking folders', MARK_EVERY_MS, () => this.mark()),
    this.task('Shortening the lists of files', SWEEP_EVERY_MS, () => this.files.sweep()),
  ];
  private readonly engine: FileEngine;
  private listeners: readonly (() => void)[] = [];

  constructor(
    factory: FileEngineFactory,
    private readonly decoder: RecordDecoder,
    private readonly directory: SubscriptionDirectory<'batch'>,
    private readonly requests: RequestStore,
    private readonly files: FileStore,
    private readonly markFolders: MarkFolders,
    private readonly tables: StateTables,
    partitions: PartitionWatch,
    failovers: FailoverWatch,
    private readonly tasks: TaskRunner,
  ) {
    this.engine = factory.create((message) => this.logger.warn(message));
    failovers.onFailover('batches', () => this.engine.startOver());
    partitions.watch('batches', this.engine);
  }

  onApplicationBootstrap(): void {
    this.begin().catch((error: unknown) => {
      this.logger.error(`Writing files cannot start: ${messageOf(error)}`);
    });
  }

  async onModuleDestroy(): Promise<void> {
    this.ended.abort();
    for (const stopListening of this.listeners) stopListening();
    await this.engine.stop();
  }

  /** Checks for seeks and flushes now. Other processes check every second. */
  wake(): void {
    this.requestTask.wake();
  }

  private async begin(): Promise<void> {
    const { engine, directory } = this;
    await this.tables.complete();
    if (this.ended.signal.aborted) return;
    const put = (each: BatchSubscription): void => engine.put(each.uid, each);
    this.listeners = [
      directory.onChange((uid, subscription) => engine.put(uid, subscription)),
      this.decoder.onChange(() => [...directory.values()].forEach(put)),
    ];
    await forEachYielding(directory.values(), put, () => this.ended.signal.aborted);
    for (const task of this.allTasks) task.wake();
  }

  /** Does not wait, so that a hanging destination does not delay the markers of others. */
  private mark(): void {
    for (const each of this.engine.led) void this.markFolders.execute(each, this.ended.signal);
  }

  private async noticeRequests(): Promise<void> {
    for (const request of await this.requests.pending())
      this.engine.writer(request.subscriptionUid, request.partition)?.notice(request);
  }

  private task(name: string, pauseMs: number, work: () => Promise<void> | void): PeriodicTask {
    return this.tasks.add({
      name,
      pauseMs: () => pauseMs,
      run: () => (this.engine.isIdle ? undefined : work()),
    });
  }
}
