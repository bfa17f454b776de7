import type { EachBatchHandler, EachBatchPayload, OffsetsByTopicPartition } from 'kafkajs';

import type { Member } from './member.js';
import type { PartitionOffset } from './queued-consumer.js';
import { nameOf, type BatchControl } from './session.js';

/** How a service with `eachBatch` commits. */
export interface BatchCommits {
  readonly autoResolves: boolean;
  /** Whether it has set `autoCommitInterval` or `autoCommitThreshold`. */
  readonly commitsEarly: boolean;
  readonly autoCommit: boolean;
  /** Its consumer's `commitOffsets`. */
  commit(offsets: PartitionOffset[]): Promise<void>;
}

type Base = Pick<EachBatchPayload, 'batch' | 'pause'>;

/**
 * Calls a service's `eachBatch` in one session of kafkajs. The payload's own commits would be of all
 * that kafkajs has fetched, also of the records that still wait, so it gets others.
 */
export class KafkaJsBatches {
  /** Set when the session is over. */
  hasEnded = false;
  /** The offset after each partition's last resolved record, until the service has committed it. */
  readonly #uncommitted = new Map<string, PartitionOffset>();

  constructor(
    private readonly handle: EachBatchHandler,
    private readonly member: Member,
    private readonly settings: BatchCommits,
  ) {}

  async call(
    { batch, pause }: Base,
    { keepResolved, ...control }: Omit<BatchControl, 'makeStale'>,
  ): Promise<void> {
    const { autoResolves, commitsEarly, autoCommit } = this.settings;
    const [{ topic, partition }, last] = [batch, batch.lastOffset()];
    const note = (offset: string): void =>
      void this.#uncommitted.set(nameOf(batch), {
        topic,
        partition,
        offset: String(Number(offset) + 1),
      });
    // Most handlers resolve each record, and never ask what is uncommitted.
    let resolved: string | undefined;
    const uncommittedOffsets = (): OffsetsByTopicPartition => {
      if (resolved !== undefined) note(resolved);
      resolved = undefined;
      const byTopic = Map.groupBy(this.#uncommitted.values(), (each) => each.topic);
      return { topics: Array.from(byTopic, ([name, partitions]) => ({ topic: name, partitions })) };
    };
    try {
      await this.handle({
        ...control,
        batch,
        pause,
        uncommittedOffsets,
        resolveOffset: (offset) => control.resolveOffset((resolved = offset)),
        commitOffsetsIfNecessary: async (given) => {
          if (given || commitsEarly) keepResolved();
          if (given || (commitsEarly && !autoCommit))
            await this.#commit((given as OffsetsByTopicPartition) ?? uncommittedOffsets());
        },
      });
      if (autoResolves) resolved = last;
    } finally {
      if (autoCommit) this.#uncommitted.delete(nameOf(batch));
      else if (resolved !== undefined) note(resolved);
    }
  }

  /** For a topic without a queue. The member commits for it, because kafkajs's commits are off. */
  async callFromKafka(payload: EachBatchPayload): Promise<void> {
    const { batch, heartbeat, isRunning, isStale } = payload;
    const lastRecord = batch.messages.at(-1)!.offset;
    let next = NaN;
    const keepResolved = (): void => {
      if (next >= 0 && !this.hasEnded) this.member.passTo(batch, next);
    };
    const resolveOffset = (offset: string): void => {
      payload.resolveOffset(offset);
      // A transaction's marker may follow the last record.
      next = Number(String(offset) === lastRecord ? batch.lastOffset() : offset) + 1;
    };
    try {
      await this.call(payload, { heartbeat, isRunning, isStale, resolveOffset, keepResolved });
      if (this.settings.autoResolves) resolveOffset(lastRecord);
    } finally {
      keepResolved();
    }
  }

  async #commit({ topics = [] }: OffsetsByTopicPartition): Promise<void> {
    const offsets = topics.flatMap(({ topic, partitions }) =>
      partitions.map((each) => ({ ...each, topic, partition: Number(each.partition) })),
    );
    if (offsets.length > 0) await this.settings.commit(offsets);
    for (const each of offsets)
      if (this.#uncommitted.get(nameOf(each))?.offset === String(each.offset))
        this.#uncommitted.delete(nameOf(each));
  }
}
