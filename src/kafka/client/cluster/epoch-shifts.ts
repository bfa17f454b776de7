import { batchLayout, batchSizeAt } from '@millrace/kafka-protocol/records/batch-header.js';
import type { KafkaRestore } from '#common/config/kafka.config.js';
import { wireIdOf } from '../protocol/fetch.js';

const EPOCH_END = batchLayout.leaderEpoch + 4;

/**
 * Keeps the leader epochs of one partition unique, although a restored Kafka repeats them (ADR 136).
 * Users of the client see only shifted epochs, and Kafka sees only its own. -1 stays -1.
 */
export class EpochShifts {
  /** Kafka's epochs above `after` get the shift of the last such step. */
  private readonly steps: readonly { readonly after: number; readonly shift: number }[];

  /** @param restores oldest first */
  constructor(restores: readonly KafkaRestore[], topicId: string, partition: number) {
    this.steps = restores.map(({ epochs, shift }) => ({
      after: epochs[wireIdOf(topicId)]?.[partition] ?? 0,
      shift,
    }));
  }

  fromKafka(epoch: number): number {
    return epoch + (this.steps.findLast(({ after }) => epoch > after)?.shift ?? 0);
  }

  /** An epoch that a restore has lost becomes the last one before it that the copy had. */
  toKafka(shifted: number): number {
    let limit = Infinity;
    for (const { after, shift } of this.steps.toReversed()) {
      const epoch = Math.min(shifted - shift, limit);
      if (epoch > after) return epoch;
      limit = Math.min(limit, after);
    }
    return Math.min(shifted, limit);
  }

  /** Shifts the epochs of fetched batches in place. Their checksums do not cover the epoch. */
  shiftBatches(batches: Buffer): void {
    for (let at = 0; at + EPOCH_END <= batches.length;) {
      const field = at + batchLayout.leaderEpoch;
      // A damaged batch may have any epoch and any size. Its reader reports it.
      batches.writeInt32BE(this.fromKafka(batches.readInt32BE(field)) | 0, field);
      const size = batchSizeAt(batches, at);
      if (size < EPOCH_END) return;
      at += size;
    }
  }
}
