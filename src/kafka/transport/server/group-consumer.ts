import { Logger } from '@nestjs/common';

import type { EventLog, PartitionGroup } from '#kafka/client/event-log.js';
import { retryUntilAborted } from '#lib/async/back-off.js';
import { PeriodicTask } from '#lib/async/periodic-task.js';
import { waitAtMost, within } from '#lib/async/wait.js';
import type { HealthState } from '#lib/health/health-registry.js';
import { partitionName } from '#model/log/cluster-info.js';
import type { TopicPartition } from '#model/log/log-record.js';
import { PartitionFollower, type TopicLog } from '../follow/partition-follower.js';
import { toConsumedRecord, withoutContent, type RecordHandler } from './consumed-record.js';
import { PartitionWorker, type WorkerRules } from './partition-worker.js';

/** Dependencies of a partition's intake. */
interface IntakeParts {
  readonly log: TopicLog;
  /** The group's committed offset; undefined: it has none. */
  readonly committed: () => Promise<number | undefined>;
  readonly rules: WorkerRules;
  readonly handle: RecordHandler;
  /** Settles unreadable records. It gets the last of their offsets, and no content. */
  readonly handleUnreadable: RecordHandler;
  /** The worker has got a record. */
  readonly onWork: () => void;
  /** The topic was deleted or recreated. */
  readonly onTopicGone: () => void;
}

/** Reads a partition from the group's committed offset, and passes its records to the handler. */
class PartitionIntake {
  readonly worker: PartitionWorker;
  private readonly follower: PartitionFollower;

  constructor(
    readonly address: TopicPartition,
    { log, committed, rules, handle, handleUnreadable, onWork, onTopicGone }: IntakeParts,
  ) {
    this.worker = new PartitionWorker(rules, handle);
    this.follower = new PartitionFollower(log, {
      ...address,
      from: committed,
      onRecord: (record) => {
        this.worker.enqueue(toConsumedRecord(record));
        onWork();
      },
      room: () => this.worker.room(),
      onReset: () => {
        this.worker.restart();
        onTopicGone();
      },
      onUnreadable: (toOffset) => {
        this.worker.enqueue(withoutContent(address, toOffset - 1), handleUnreadable);
        onWork();
      },
    });
    this.follower.start();
  }

  /** Why nothing is read; undefined: no problem. */
  get problem(): string | undefined {
    return this.follower.problem;
  }

  /** Stops reading, and waits until the active records are settled. */
  async close(): Promise<void> {
    this.follower.stop();
    await this.worker.close();
  }

  /** Like `close`, but leaves an offset to commit after which nothing was handled. */
  async handOver(): Promise<void> {
    this.follower.stop();
    await this.worker.handOver();
  }
}

const COMMIT_EVERY_MS = 250;
/** How long active records may take when their partition moves to another process. */
const HAND_OVER_MS = 15_000;
const LEFT_WITHIN_MS = HAND_OVER_MS + 5_000;

/** What a module's consumer reads, and how it handles that. */
export interface GroupConsumerParts {
  readonly log: Pick<EventLog, 'read' | 'joinGroup' | 'admin'>;
  readonly groupId: string;
  readonly topics: readonly string[];
  /** The rules for each partition of a topic. */
  readonly rulesOf: (topic: string) => WorkerRules;
  readonly handle: RecordHandler;
  /** See IntakeParts. */
  readonly handleUnreadable: RecordHandler;
  /** Creates missing topics. */
  readonly prepare: () => Promise<void>;
}

/**
 * A module's member of its consumer group. It reads each assigned partition separately, and each
 * has its own worker, so no record waits for the handler of another partition. It commits the offsets
 * of settled records every 250 ms, and before a partition moves to another process.
 */
export class GroupConsumer {
  private readonly logger: Logger;
  private readonly intakes = new Map<string, PartitionIntake>();
  private readonly stopping = new AbortController();
  private readonly given = Promise.withResolvers<void>();
  private group: PartitionGroup | undefined;
  private joining: Promise<void> | undefined;
  private readonly commits = new PeriodicTask({
    everyMs: COMMIT_EVERY_MS,
    isNeeded: () => [...this.intakes.values()].some(({ worker }) => !worker.isAtRest),
    run: () => this.commit(),
  });
  private problem = 'It has not joined its group yet.';

  constructor(private readonly parts: GroupConsumerParts) {
    this.logger = new Logger(`Consumer ${parts.groupId}`);
  }

  /** Joins the group, and retries while Kafka is not available. */
  start(): void {
    this.joining = this.join();
  }

  /** Resolves when this member gets its first partitions, or after `ms`. */
  async joined(ms: number): Promise<void> {
    await waitAtMost(ms, this.given.promise);
  }

  /** Ready once it is a member, and while it can read all its partitions. */
  health(): HealthState {
    if (this.group?.lastHeartbeatAt === undefined) {
      return { ok: false, detail: this.group?.error?.message ?? this.problem };
    }
    const stuck = [...this.intakes.values()].find(({ problem }) => problem !== undefined);
    return stuck === undefined
      ? { ok: true }
      : { ok: false, detail: `${partitionName(stuck.address)} cannot be read: ${stuck.problem}` };
  }

  /**
   * Accepts no more records, finishes the active ones, commits and leaves the group. If that takes
   * too long, for example without Kafka, it gives up: uncommitted records are read again.
   */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.joining;
    const late = () => new Error(`not done within ${LEFT_WITHIN_MS} ms`);
    await within(LEFT_WITHIN_MS, this.group?.leave() ?? Promise.resolve(), late).catch(
      (error: unknown) => this.logger.warn(`Leaving the group failed: ${String(error)}`),
    );
    void this.commits.stop();
  }

  private async join(): Promise<void> {
    const { log, groupId, topics } = this.parts;
    await this.prepare();
    if (this.stopping.signal.aborted) return;
    this.group = log.joinGroup({
      groupId,
      topics,
      rebalanceTimeoutMs: HAND_OVER_MS,
      listener: {
        onAssigned: (partitions) => this.take(partitions),
        onRevoked: (partitions) => this.handBack(partitions),
        onLost: (partitions) => this.lose(partitions),
      },
    });
  }

  private async prepare(): Promise<void> {
    await retryUntilAborted(this.stopping.signal, this.parts.prepare, (error, failures) => {
      this.problem = `Its topics cannot be created: ${String(error)}`;
      if (failures === 1) this.logger.warn(this.problem);
    });
  }

  private take(partitions: readonly TopicPartition[]): void {
    const { log, groupId, rulesOf, handle, handleUnreadable } = this.parts;
    for (const address of partitions) {
      const intake = new PartitionIntake(address, {
        log,
        committed: () => log.admin.committedOffset(groupId, address),
        rules: rulesOf(address.topic),
        handle,
        handleUnreadable,
        onWork: () => this.commits.start(),
        onTopicGone: () => void this.prepare(),
      });
      this.intakes.set(partitionName(address), intake);
    }
    this.given.resolve();
  }

  /** Commits continue until the last record is settled. */
  private async handBack(partitions: readonly TopicPartition[]): Promise<void> {
    const given = this.among(partitions);
    await Promise.all(given.map((intake) => intake.handOver()));
    await this.commits.idle();
    await this.commits.run();
    this.forget(given);
    // The topic may have been deleted.
    void this.prepare();
  }

  private lose(partitions: readonly TopicPartition[]): void {
    const lost = this.among(partitions);
    this.forget(lost);
    for (const intake of lost) void intake.close();
  }

  private among(partitions: readonly TopicPartition[]): readonly PartitionIntake[] {
    return partitions.flatMap((address) => this.intakes.get(partitionName(address)) ?? []);
  }

  /** Keeps a partition that was assigned again meanwhile. */
  private forget(intakes: readonly PartitionIntake[]): void {
    for (const intake of intakes) {
      const name = partitionName(intake.address);
      if (this.intakes.get(name) === intake) this.intakes.delete(name);
    }
  }

  /** Commits settled offsets. A failure causes only duplicates, and the next round tries again. */
  private async commit(): Promise<void> {
    const settled = [...this.intakes.values()].flatMap(({ address, worker }) => {
      const offset = worker.uncommitted;
      return offset === undefined ? [] : [{ ...address, offset, worker }];
    });
    if (settled.length === 0 || this.group === undefined) return;
    try {
      await this.group.commit(settled);
      for (const { worker, offset } of settled) worker.committed = offset;
    } catch (error) {
      this.logger.debug(`Offsets could not be committed, will retry: ${String(error)}`);
    }
  }
}
