import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import {
  batchesIn,
  endOffsetOf,
  type BatchView,
} from '@millrace/kafka-protocol/records/batches.js';
import { KafkaAdmin } from '#kafka/client/admin/kafka-admin.js';
import { Cluster } from '#kafka/client/cluster/cluster.js';
import { retrying } from '#kafka/client/cluster/retrying.js';
import { TopicDirectory } from '#kafka/client/cluster/topic-directory.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { ClusterOptions } from '#kafka/client/network/connection-options.js';
import type { PartitionAddress } from '#kafka/client/protocol/partition-address.js';
import { CommittedBatches } from '#kafka/client/protocol/read-committed.js';
import { Fetcher } from '#kafka/client/read/fetcher.js';
import { partitionName } from '#model/log/cluster-info.js';
import { MigrationFailed } from '../migrate.errors.js';

/** The limit for one request, and for the retries of one step. */
export const PATIENCE_MS = 30_000;
const FETCH_BYTES = 2 * 1024 * 1024;
/** A retry does not help against errors with these names. */
const LASTING = /AUTHORIZATION|TOO_LARGE|INVALID|POLICY|CORRUPT|OUT_OF_RANGE|MEMBER/;

/** @throws MigrationFailed for a lasting error, and LogUnavailable for any other */
export function assertAccepted(what: string, code: number = ErrorCode.UNKNOWN_SERVER_ERROR): void {
  if (code === ErrorCode.NONE) return;
  const message = `Kafka refused ${what}: ${errorName(code)}.`;
  throw LASTING.test(errorName(code)) ? new MigrationFailed(message) : new LogUnavailable(message);
}

/** A fetch can have thousands of batches. In an array, the garbage collector would copy them all. */
function* only(committed: CommittedBatches, batches: Iterable<BatchView>): Generator<BatchView> {
  for (const batch of batches) if (committed.includes(batch)) yield batch;
}

/** The source or the target of a move, with Kafka's own topic ids and epochs. */
export class KafkaSide {
  readonly cluster: Cluster;
  readonly admin: KafkaAdmin;
  readonly fetcher: Fetcher;

  constructor(
    { brokers, ssl, tlsFiles, sasl, reachedAt }: ClusterOptions,
    readonly signal: AbortSignal,
  ) {
    this.cluster = new Cluster({ brokers, ssl, tlsFiles, sasl, reachedAt });
    const directory = new TopicDirectory(this.cluster);
    this.admin = new KafkaAdmin(this.cluster, directory);
    this.fetcher = new Fetcher(this.cluster, directory);
  }

  /** Retries after LogUnavailable, until the move ends or the time is over. */
  patiently<T>(attempt: () => Promise<T>): Promise<T> {
    return retrying(() => {
      this.signal.throwIfAborted();
      return attempt();
    }, PATIENCE_MS);
  }

  /** The start or the end of a partition. @throws LogUnavailable */
  offset(address: PartitionAddress, at: 'earliest' | 'highWatermark'): Promise<number> {
    const { topic, partition } = address;
    return this.patiently(async () => (await this.admin.offsets(topic, at)).get(partition)!);
  }

  /**
   * Yields the committed batches of each fetch. The first can begin before `from`.
   * @param split the default checks no CRC: the surveys before and after a copy do
   * @throws UnreadableBatch, RecordsError, MigrationFailed, LogUnavailable
   */
  async *read(
    address: PartitionAddress,
    from: number,
    end: number,
    split = batchesIn,
  ): AsyncGenerator<Generator<BatchView>> {
    const fetchAt = (offset: number) =>
      offset < end ? this.patiently(() => this.fetch(address, offset, split)) : undefined;
    for (let ahead = fetchAt(from); ahead !== undefined;) {
      const { batches, next } = await ahead;
      ahead = fetchAt(next);
      // The next turn throws the error.
      ahead?.catch(() => undefined);
      yield batches;
    }
  }

  private async fetch(address: PartitionAddress, offset: number, split: typeof batchesIn) {
    const options = { offset, maxBytes: FETCH_BYTES, by: 'catch-up' } as const;
    const what = `offset ${offset} of ${partitionName(address)}`;
    try {
      const leader = await this.fetcher.locate(address);
      const result = await this.fetcher.fetchOne(address, leader, options);
      assertAccepted(`to return ${what}`, result.errorCode);
      const next = endOffsetOf(result.records, offset);
      if (next <= offset) throw new LogUnavailable(`Kafka does not return ${what}.`);
      const committed = new CommittedBatches(result.aborted);
      return { batches: only(committed, split(result.records)), next };
    } catch (error) {
      if (error instanceof LogUnavailable) await this.fetcher.relocate(address);
      throw error;
    }
  }
}
