import { batchLayout, batchSizeAt } from '@millrace/kafka-protocol/records/batch-header.js';
import type { KafkaRestore, MovedPartition } from '#lib/config/kafka.config.js';
import type { EpochEnd } from '../event-log.js';
import { wireIdOf } from '../protocol/fetch.js';

const EPOCH_END = batchLayout.leaderEpoch + 4;
const OFFSETS_END = batchLayout.lastOffsetDelta + 4;

/**
 * Keeps the leader epochs of one partition unique, although a restored Kafka repeats them (ADR 136).
 * Users of the client see only shifted epochs, and Kafka sees only its own. -1 stays -1.
 * After a move, copied batches keep their former epochs, and all others lie above those
 * (docs/design/kafka-client.md#a-log-that-has-moved).
 */
export class EpochShifts {
  /** Kafka's epochs above `after` get the shift of the last such step. */
  private readonly steps: readonly { readonly after: number; readonly shift: number }[];
  /** The lower epochs belong to the Kafka before the move. */
  private readonly first: number;

  /** @param restores oldest first */
  constructor(
    restores: readonly KafkaRestore[],
    topicId: string,
    partition: number,
    private readonly moved?: MovedPartition,
  ) {
    this.first = (moved?.formerEpochs.at(-1)?.leaderEpoch ?? -1) + 1;
    this.steps = restores.map(({ epochs, shift }) => ({
      after: epochs[wireIdOf(topicId)]?.[partition] ?? 0,
      shift,
    }));
  }

  fromKafka(epoch: number): number {
    if (epoch < 0) return epoch;
    return this.first + epoch + (this.steps.findLast(({ after }) => epoch > after)?.shift ?? 0);
  }

  /**
   * An epoch that a restore has lost becomes the last one before it that the copy had. An epoch
   * from before a move becomes the one in which the move ended.
   */
  toKafka(shown: number): number {
    if (shown < 0) return shown;
    if (this.moved !== undefined && shown < this.first) return this.moved.copiedIn;
    const shifted = shown - this.first;
    let limit = Infinity;
    for (const { after, shift } of this.steps.toReversed()) {
      const epoch = Math.min(shifted - shift, limit);
      if (epoch > after) return epoch;
      limit = Math.min(limit, after);
    }
    return Math.min(shifted, limit);
  }

  /** The end of the epoch `shown`, from Kafka's answer about `toKafka(shown)`. */
  endFromKafka(shown: number, { leaderEpoch, endOffset }: EpochEnd): EpochEnd {
    if (this.moved === undefined || shown >= this.first)
      return { leaderEpoch: this.fromKafka(leaderEpoch), endOffset };
    const { formerEpochs } = this.moved;
    const former = formerEpochs.findLast((each) => each.leaderEpoch <= shown) ?? formerEpochs[0]!;
    return {
      leaderEpoch: Math.min(shown, former.leaderEpoch),
      // This Kafka may have lost a part of the copy since.
      endOffset: Math.min(endOffset, former.endOffset),
    };
  }

  /** Shifts the epochs of fetched batches in place. Their checksums do not cover the epoch. */
  shiftBatches(batches: Buffer): void {
    for (let at = 0; at + EPOCH_END <= batches.length;) {
      const field = at + batchLayout.leaderEpoch;
      const epoch = batches.readInt32BE(field);
      // A damaged batch may have any epoch and any size. Its reader reports it.
      batches.writeInt32BE(
        (this.formerEpoch(batches, at, epoch) ?? this.fromKafka(epoch)) | 0,
        field,
      );
      const size = batchSizeAt(batches, at);
      if (size < EPOCH_END) return;
      at += size;
    }
  }

  /** Undefined: no move has copied the batch. */
  private formerEpoch(batches: Buffer, at: number, epoch: number): number | undefined {
    const { moved } = this;
    if (moved === undefined || epoch > moved.copiedIn || at + OFFSETS_END > batches.length)
      return undefined;
    // The first offset may lie before the log's start, where the former epochs are unknown.
    const last =
      Number(batches.readBigInt64BE(at + batchLayout.baseOffset)) +
      batches.readInt32BE(at + batchLayout.lastOffsetDelta);
    if (last >= moved.formerEpochs.at(-1)!.endOffset) return undefined;
    return moved.formerEpochs.find(({ endOffset }) => last < endOffset)?.leaderEpoch;
  }
}
