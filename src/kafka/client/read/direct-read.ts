import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { OffsetLookup } from '../admin/offset-lookup.js';
import { retrying } from '../cluster/retrying.js';
import type { KnownRange } from '../event-log.js';
import { LogOffsetOutOfRange, LogTopicGone, LogUnavailable } from '../log.errors.js';
import type { FetchResult } from '../protocol/fetch.js';
import type { PartitionAddress } from '../protocol/partition-address.js';
import { TRIES_BEFORE_GONE } from '../publish/batch-dispatcher.js';
import type { DamageCheck } from './damage-check.js';
import { decodeFetched, isSuspicious, type FetchedChunks } from './fetched.js';
import type { Fetcher, Leader } from './fetcher.js';

const DIRECT_BYTES = 512 * 1024;
const RETRY_WITHIN_MS = 5_000;

/**
 * Reads at an offset over the catch-up connection. Only this class decides whether an error means a
 * moved leader, a deleted topic or an offset out of range.
 */
export class DirectRead {
  constructor(
    private readonly fetcher: Fetcher,
    private readonly offsets: OffsetLookup,
    private readonly damageCheck: DamageCheck,
  ) {}

  /**
   * Returns the records at `offset`; none at the end of the log.
   * @throws LogOffsetOutOfRange
   * @throws LogTopicGone
   * @throws LogUnavailable
   */
  async read(
    address: PartitionAddress,
    offset: number,
    range?: KnownRange,
  ): Promise<FetchedChunks> {
    let failed = false;
    let missing = 0;
    return retrying(async () => {
      try {
        const leader = await this.fetcher[failed ? 'relocate' : 'locate'](address);
        const found = await this.fetch(address, offset, leader, range);
        return isSuspicious(found, offset) ? await this.damageCheck.at(address, offset) : found;
      } catch (error) {
        failed = true;
        if (!(error instanceof LogTopicGone)) throw error;
        missing += 1;
        if (missing >= TRIES_BEFORE_GONE) throw error;
        throw new LogUnavailable(error.message, {}, { cause: error });
      }
    }, RETRY_WITHIN_MS);
  }

  private async fetch(
    address: PartitionAddress,
    offset: number,
    leader: Leader,
    range: KnownRange | undefined,
  ): Promise<FetchedChunks> {
    const options = { offset, maxBytes: range?.bytes ?? DIRECT_BYTES, by: 'catch-up' } as const;
    let result: FetchResult;
    try {
      result = await this.fetcher.fetchOne(address, leader, options);
    } catch (error) {
      // A silent leader uses up the time for retries, so its successor is asked here.
      const next = leader.inSync.length > 1 ? await this.fetcher.relocate(address) : leader;
      if (next.leaderEpoch <= leader.leaderEpoch) throw error;
      return this.fetch(address, offset, next, range);
    }
    if (result.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      throw await this.outOfRange(address, offset);
    }
    // Kafka answers only if the request has the leader's epoch.
    const found = decodeFetched(result, address, offset, undefined, range?.until);
    return { ...found, currentEpoch: leader.leaderEpoch };
  }

  /** If the offset is valid by now, the caller may retry. */
  private async outOfRange(
    address: PartitionAddress,
    requested: number,
  ): Promise<LogOffsetOutOfRange | LogUnavailable> {
    const { topic, partition } = address;
    await this.fetcher.relocate(address);
    const startOffset = (await this.offsets.offsets(topic, 'earliest', [partition])).get(partition);
    const endOffset = (await this.offsets.offsets(topic, 'latest', [partition])).get(partition);
    if (startOffset === undefined || endOffset === undefined) {
      return new LogUnavailable(`The offsets of ${topic}/${partition} are unknown now.`);
    }
    const { leaderEpoch } = await this.fetcher.locate(address);
    return requested >= startOffset && requested <= endOffset
      ? new LogUnavailable(`The offsets of ${topic}/${partition} are changing.`)
      : new LogOffsetOutOfRange({ requested, startOffset, endOffset }, leaderEpoch);
  }
}
