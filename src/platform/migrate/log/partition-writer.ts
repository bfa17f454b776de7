import { deleteRecordsV2 } from '@platformatic/kafka/apis';

import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { produceApi } from '@millrace/kafka-protocol/messages/produce.js';
import type { BrokerConnection } from '#kafka/client/network/broker-connection.js';
import type { PartitionAddress } from '#kafka/client/protocol/partition-address.js';
import { FILLER } from '#kafka/client/protocol/read-committed.js';
import { partitionName } from '#model/log/cluster-info.js';
import { MigrationFailed } from '../migrate.errors.js';
import { TIMEOUT_ADVICE, type FillerTransaction } from './filler-transaction.js';
import { assertAccepted, PATIENCE_MS, type KafkaSide } from './kafka-side.js';
import { repack, repeated, type Packed } from './repack.js';
import { endOfCopy, hasHoles, type Survey } from './survey.js';

const IN_FLIGHT = { batches: 128, bytes: 2 * 1024 * 1024 };
/** Amid holes, the leader may be this far ahead of its followers. */
const UNREPLICATED_BYTES = 1024 * 1024;
const ACKS = { all: -1, leader: 1 };
/** No key, no value and no header. */
const PADDING = Buffer.from([1, 1, 0]);
/** About 90 MB. The padding is deleted in such steps, so that Kafka can free the disk meanwhile. */
const PADDING_STEP = 10_000_000;

/** The target has a wrong record at some offset. Only a new topic helps. */
export class CopyDiffers extends MigrationFailed {}

/** Appends records to a partition of the target, each at the offset that it has in the source. */
export class PartitionWriter {
  private readonly sent: Promise<void>[] = [];
  private sentBytes = 0;
  private isInTransaction = false;
  private unreplicatedBytes = 0;

  /** @param next the partition's end */
  constructor(
    private readonly target: KafkaSide,
    private readonly leader: BrokerConnection,
    private readonly produceVersion: number,
    private readonly address: PartitionAddress,
    private readonly fillers: FillerTransaction,
    private next: number,
  ) {}

  /** Writes the rest of the partition. @throws CopyDiffers, MigrationFailed, LogUnavailable */
  async copy(source: KafkaSide, plan: Survey, onOffset: (next: number) => void): Promise<void> {
    if (this.next > plan.firstHole) return;
    await this.pad(plan.start);
    const from = this.next;
    let timestamp = 0;
    for await (const batches of source.read(plan.address, from, plan.end)) {
      for (const batch of repack(batches, from)) {
        // With the time of an earlier record, a filler is never the result of a search by time.
        if (batch.offset > this.next) await this.fill(plan, batch.offset, timestamp);
        await this.send(batch);
        timestamp = batch.timestamp;
      }
      onOffset(this.next);
    }
    if (hasHoles(plan)) await this.fill(plan, endOfCopy(plan) - 1, timestamp);
    await this.drain();
    if (hasHoles(plan)) await this.fillers.abort();
  }

  private async pad(start: number): Promise<void> {
    const { topic: name, partition: partitionIndex } = this.address;
    for (let deleted = 0; deleted < start;) {
      deleted = Math.min(start, this.next + PADDING_STEP);
      while (this.next < deleted) await this.send(repeated(PADDING, this.next, deleted, 0));
      await this.drain();
      const topics = [{ name, partitions: [{ partitionIndex, offset: BigInt(deleted) }] }];
      const answer = await this.leader.call(
        deleteRecordsV2.api,
        [topics, PATIENCE_MS],
        PATIENCE_MS,
      );
      assertAccepted(`to delete records of ${name}`, answer.topics[0]?.partitions[0]?.errorCode);
    }
  }

  private async fill({ firstHole }: Survey, end: number, timestamp: number): Promise<void> {
    if (this.next === firstHole) {
      // So the marker of a killed run never lies before the first hole.
      await this.drain();
      await this.fillers.begin(this.address);
      this.isInTransaction = true;
    }
    while (this.next < end) {
      const batch = repeated(FILLER, this.next, end, timestamp);
      this.fillers.include(batch);
      await this.send(batch, this.fillers.id);
    }
  }

  private async send(batch: Packed, transactionalId: string | null = null): Promise<void> {
    this.target.signal.throwIfAborted();
    const stored = this.produce(batch, transactionalId);
    // A later `send` or `drain` throws the error.
    stored.catch(() => undefined);
    this.next = batch.offset + batch.count;
    this.sent.push(stored);
    while (this.sent.length > (this.sentBytes > IN_FLIGHT.bytes ? 1 : IN_FLIGHT.batches))
      await this.sent.shift();
  }

  private async drain(): Promise<void> {
    while (this.sent.length > 0) await this.sent.shift();
  }

  /**
   * Kafka serves a connection's requests one by one, so each hole would wait twice for the followers.
   * The transaction's marker waits for them instead, and the comparison finds a lost batch.
   */
  private acksFor(batch: Buffer): number {
    this.unreplicatedBytes += batch.length;
    if (this.isInTransaction && this.unreplicatedBytes < UNREPLICATED_BYTES) return ACKS.leader;
    this.unreplicatedBytes = 0;
    return ACKS.all;
  }

  private async produce({ offset, bytes }: Packed, transactionalId: string | null): Promise<void> {
    const { topic: name, partition: index } = this.address;
    const topicData = [{ name, partitionData: [{ index, records: bytes }] }];
    const acks = this.acksFor(bytes);
    const request = { transactionalId, acks, timeoutMs: PATIENCE_MS, topicData };
    this.sentBytes += bytes.length;
    const { responses } = await this.leader.send(
      [produceApi, this.produceVersion],
      request,
      PATIENCE_MS,
    );
    this.sentBytes -= bytes.length;
    const result = responses[0]?.partitionResponses[0];
    const what = `offset ${offset} of ${partitionName(this.address)}`;
    if (result?.errorCode === ErrorCode.INVALID_PRODUCER_EPOCH)
      throw new MigrationFailed(
        `Kafka has ended the transaction before ${what}. ${TIMEOUT_ADVICE}`,
      );
    assertAccepted(what, result?.errorCode);
    if (result?.baseOffset !== offset) throw new CopyDiffers(`Another record has taken ${what}.`);
  }
}
