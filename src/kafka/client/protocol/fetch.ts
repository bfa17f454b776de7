import type { Decoded, Encodable } from '@millrace/kafka-protocol/grammar/field.js';
import { byTopic } from '@millrace/kafka-protocol/messages/by-topic.js';
import { Isolation } from '@millrace/kafka-protocol/messages/constants.js';
import { fetchApi } from '@millrace/kafka-protocol/messages/fetch.js';
import type { PartitionAddress } from './partition-address.js';

/** A partition in a fetch request. */
export interface FetchPart extends PartitionAddress {
  readonly leaderEpoch: number;
  readonly offset: number;
  readonly maxBytes: number;
}

/** The part of a request that updates a fetch session. */
export interface SessionUpdate {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  /** New and changed partitions; in the first request all. */
  readonly parts: readonly FetchPart[];
  /** Partitions that the broker must not return any more. */
  readonly forgotten: readonly FetchPart[];
}

/** A fetch request. The broker waits up to `maxWaitMs` for at least one byte. */
export interface FetchRequest {
  readonly parts: readonly FetchPart[];
  readonly maxWaitMs: number;
  readonly maxBytes: number;
  /** Default: none. */
  readonly session?: Pick<SessionUpdate, 'sessionId' | 'sessionEpoch' | 'forgotten'>;
}

/** A partition in a fetch response. `topic` is its id if the request had ids, else its name. */
export interface FetchResult {
  readonly topic: string;
  readonly partition: number;
  readonly errorCode: number;
  /** The end of the readable log: the last stable offset, or the high watermark. */
  readonly endOffset: number;
  readonly startOffset: number;
  /** Aborted transactions that may have records in this response; null under READ_UNCOMMITTED. */
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: number }[] | null;
  /** Record batches as stored. */
  readonly records: Buffer;
}

const NOTHING = Buffer.alloc(0);

/** Our encoding of UUIDs has no dashes. */
export const wireIdOf = (topicId: string): string => topicId.replaceAll('-', '');

const withoutSession = { sessionId: 0, sessionEpoch: -1, forgotten: [] };

const topicsOf = <Part extends FetchPart>(
  parts: readonly Part[],
): (readonly [names: { readonly topic: string; readonly topicId: string }, readonly Part[]])[] =>
  Array.from(
    byTopic(parts, ({ topicId }) => topicId),
    ([topicId, ofTopic]) => [{ topic: ofTopic[0]!.topic, topicId: wireIdOf(topicId) }, ofTopic],
  );

/** From version 13 on a request contains topic ids, before names. */
export const fetchRequest = (
  { parts, maxWaitMs, maxBytes, session = withoutSession }: FetchRequest,
  isolationLevel: Isolation,
): Encodable<typeof fetchApi.request> => ({
  maxWaitMs,
  minBytes: 1,
  maxBytes,
  isolationLevel,
  sessionId: session.sessionId,
  sessionEpoch: session.sessionEpoch,
  topics: topicsOf(parts).map(([{ topic, topicId }, ofTopic]) => ({
    topic,
    topicId,
    partitions: ofTopic.map((part) => ({
      partition: part.partition,
      currentLeaderEpoch: part.leaderEpoch,
      fetchOffset: part.offset,
      partitionMaxBytes: part.maxBytes,
    })),
  })),
  forgottenTopicsData: topicsOf(session.forgotten).map(([names, ofTopic]) => ({
    ...names,
    partitions: ofTopic.map(({ partition }) => partition),
  })),
});

/** Copies the records if they would keep a much larger response in memory. */
function ownBytes(records: Buffer): Buffer {
  return records.length * 2 < records.buffer.byteLength ? Buffer.from(records) : records;
}

/** The partitions of a response. */
export const fetchResults = (
  { responses }: Decoded<typeof fetchApi.response>,
  isolation: Isolation,
): readonly FetchResult[] =>
  responses.flatMap(({ topic, topicId, partitions }) =>
    partitions.map((one) => ({
      topic: topic || topicId,
      partition: one.partitionIndex,
      errorCode: one.errorCode,
      endOffset: isolation === Isolation.READ_COMMITTED ? one.lastStableOffset : one.highWatermark,
      startOffset: one.logStartOffset,
      aborted: isolation === Isolation.READ_COMMITTED ? (one.abortedTransactions ?? []) : null,
      records: one.records?.[0] ? ownBytes(one.records[0]) : NOTHING,
    })),
  );
