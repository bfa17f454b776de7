import {
  Inject,
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';

import { MESSAGE_LOG, type EventLog, type LogSlice } from '#kafka/client/event-log.js';
import { LogTopicGone, LogUnavailable, LogUnreadable } from '#kafka/client/log.errors.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { ReportTopic } from '#kits/telemetry/attempt-log/report-topic.js';
import { sleep, unlessAborted } from '#lib/async/wait.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { messageOf } from '#lib/errors/message-of.js';
import { ReportStore, type ReportPosition } from '../persistence/report.store.js';
import { StoreReports } from '../use-cases/store-reports.js';

/** Small, because deliveries in the same process wait while a slice is parsed. */
const SLICE_BYTES = 256 * 1024;
/** The pause at the end of the log. Reports that arrive in it share a transaction. */
const LINGER_MS = 100;
const DRAIN_MS = 200;

/**
 * Follows the topic of reports from the stored position. Every process of `activity` does so,
 * without a consumer group: the first one stores a slice, and the others adopt its position.
 */
@Injectable()
export class ReportReader implements LoopOwner, OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger(ReportReader.name);
  private loop: PartitionLoop | undefined;
  private position!: ReportPosition;
  private slice: LogSlice | undefined;
  /** Whether a failover may have taken the stored position back. */
  private isAhead = false;
  private storing: Promise<ReportPosition> | undefined;

  constructor(
    @Inject(MESSAGE_LOG) private readonly log: EventLog,
    private readonly topic: ReportTopic,
    private readonly store: ReportStore,
    private readonly storeReports: StoreReports,
    failovers: FailoverWatch,
  ) {
    failovers.onFailover('activity', () => {
      this.isAhead = true;
      this.loop?.restart();
    });
  }

  async onApplicationBootstrap(): Promise<void> {
    this.position = await this.store.position();
    this.loop = new PartitionLoop(this.log, this, this.position);
    void this.loop.run();
  }

  /** Waits only briefly for a running transaction: if it is cut off, its slice is read again. */
  async onModuleDestroy(): Promise<void> {
    this.loop?.close();
    if (this.storing === undefined) return;
    await Promise.allSettled([unlessAborted(this.storing, AbortSignal.timeout(DRAIN_MS))]);
  }

  get next(): ReadFrom {
    const { topicId, offset } = this.position;
    return {
      topic: this.topic.name,
      partition: 0,
      topicId,
      offset,
      maxBytes: SLICE_BYTES,
    };
  }

  async ready(signal: AbortSignal): Promise<boolean> {
    if (this.isAhead) {
      this.slice = undefined;
      this.position = await this.store.position();
    }
    this.isAhead = false;
    if (this.position.topicId === '') await this.findTopic();
    const { slice } = this;
    if (slice === undefined) return true;
    this.storing = this.storeReports.execute(this.position, slice);
    this.position = await this.storing;
    // Only now. Reading it again would count as a success, and end the loop's backoff.
    this.slice = undefined;
    if (slice.nextOffset >= slice.endOffset) await sleep(LINGER_MS, signal);
    return true;
  }

  take(slice: LogSlice): void {
    if (slice.nextOffset !== this.position.offset) this.slice = slice;
  }

  async onLost(error: PositionLost): Promise<boolean> {
    if (error instanceof LogTopicGone) return this.findTopic();
    // A truncated log is read from its start. The store detects the reports that it has.
    const offset =
      error instanceof LogUnreadable ? error.range.nextOffset : error.bounds.startOffset;
    if (offset === this.position.offset) return false;
    await this.jump(this.position.topicId, offset, error.message);
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    if (failures === 1) this.logger.warn(`Storing attempts will be retried: ${messageOf(error)}`);
  }

  /** Creates the topic if it is missing. @returns whether it is another one than before */
  private async findTopic(): Promise<boolean> {
    const { topic } = this;
    topic.forget();
    await topic.ensure();
    const found = await this.log.admin.describeTopic(topic.name);
    if (found === undefined) throw new LogUnavailable(`Kafka does not know ${topic.name} yet.`);
    if (found.id === this.position.topicId) return false;
    await this.jump(found.id, 0, `${topic.name} was deleted.`);
    return true;
  }

  private async jump(topicId: string, offset: number, reason: string): Promise<void> {
    const from = this.position;
    const to = { topicId, offset, leaderEpoch: -1 };
    const loses = from.topicId !== '';
    this.position = await this.store.advance({ from, to, reports: [], loses });
    if (loses) this.logger.warn(`The attempt log may lack attempts: ${reason}`);
  }
}
