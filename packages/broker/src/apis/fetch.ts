import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { Decoded, Encodable } from '@millrace/kafka-protocol/grammar/field.js';
import { Isolation } from '@millrace/kafka-protocol/messages/constants.js';
import { fetchApi } from '@millrace/kafka-protocol/messages/fetch.js';
import { sessionBytes, type Change, type FetchSession } from '../fetch/fetch-session.js';
import type { FetchSessions } from '../fetch/fetch-sessions.js';
import { readWithLongPoll, type LongPoll } from '../fetch/long-poll.js';
import type { PartitionRead } from '../fetch/read-partitions.js';
import { topicToRead, type FetchTopic, type TopicToRead } from '../fetch/topic-to-read.js';
import { requestTopics, updateSession } from '../fetch/update-session.js';
import { api, type RequestContext } from './api.js';
import { firstOccurrence } from './duplicates.js';

type FetchRequest = Decoded<typeof fetchApi.request>;
type FetchResponse = Encodable<typeof fetchApi.response>;

/**
 * Fetch: reads record batches. A full fetch names all partitions, and can start a session. The next
 * fetches of the session, the incremental ones, contain only changes (KIP-227).
 */
export const fetch = api({
  ...fetchApi,
  versions: '4-16',
  handle(input, context) {
    const { sessionId, sessionEpoch } = input;
    const isFull = sessionEpoch === FINAL_EPOCH || sessionEpoch === INITIAL_EPOCH;
    if (!isFull) return continueSession(input, context);
    context.broker.fetchSessions.remove(sessionId);
    // The waiting fetch keeps only the result of these calls: the request is far larger.
    const topics = topicsToRead(input.topics, context);
    return readTopics(topics, pollOf(input, context), context, sessionEpoch === INITIAL_EPOCH);
  },
});

/** A full fetch with this epoch only ends the session that it names. */
const FINAL_EPOCH = -1;
/** A full fetch with this epoch also starts a new session. */
const INITIAL_EPOCH = 0;
/** From this version on, requests name topics by their ids. */
const TOPIC_IDS_SINCE = 13;
/** The broker's fetch.max.bytes in Kafka, which limits every client. */
const MAX_RESPONSE_BYTES = 57_671_680;
/** Memory for a partition of a waiting fetch, with its listener. */
const PARTITION_BYTES = 400;

function pollOf(
  { maxWaitMs, minBytes, maxBytes, isolationLevel }: FetchRequest,
  { closed }: RequestContext,
): LongPoll {
  return {
    maxWaitMs,
    minBytes,
    maxBytes: Math.max(0, Math.min(maxBytes, MAX_RESPONSE_BYTES)),
    committedOnly: isolationLevel === Isolation.READ_COMMITTED,
    closed,
  };
}

/** The topics of a request without repetitions. Counts their memory for the request. */
function topicsToRead(
  topics: readonly FetchTopic[],
  { broker, holdMore }: RequestContext,
): readonly TopicToRead[] {
  const isFirst = firstOccurrence();
  const found = topics.map(({ topic, topicId, partitions: all }) => {
    const partitions = all.filter(({ partition }) => isFirst(`${topic}/${topicId}/${partition}`));
    return topicToRead(broker.topics, { topic, topicId, partitions });
  });
  holdMore(found.reduce((sum, { partitions }) => sum + partitions.length, 0) * PARTITION_BYTES);
  return found;
}

async function readTopics(
  topics: readonly TopicToRead[],
  poll: LongPoll,
  context: RequestContext,
  startsSession: boolean,
): Promise<FetchResponse> {
  const wanted = topics.flatMap(({ partitions }) => partitions);
  const reads = await readWithLongPoll(wanted, poll);
  const sessionId = startsSession ? await startSession(topics, reads, context) : 0;
  let next = 0;
  return {
    sessionId,
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(() => encodePartition(reads[next++]!)),
    })),
  };
}

/** Returns the id of a new session for these topics, or 0 if there is no room for one. */
async function startSession(
  topics: readonly TopicToRead[],
  reads: readonly PartitionRead[],
  { broker, version, closed }: RequestContext,
): Promise<number> {
  const bytes = topics.reduce((sum, each) => sum + sessionBytes(each, each.partitions.length), 0);
  if (bytes === 0) return 0;
  const session = broker.fetchSessions.create(bytes, version >= TOPIC_IDS_SINCE, closed);
  if (session) await requestTopics(session, topics, reads);
  return session?.id ?? 0;
}

function continueSession(
  input: FetchRequest,
  context: RequestContext,
): FetchResponse | Promise<FetchResponse> {
  const session = context.broker.fetchSessions.get(input.sessionId);
  if (!session) return failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
  if (session.epoch !== input.sessionEpoch) return failed(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
  if (session.usesTopicIds !== context.version >= TOPIC_IDS_SINCE) {
    return failed(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
  }
  const epoch = session.begin();
  const poll = pollOf(input, context);
  // The waiting fetch must not keep the request.
  return updateSession(
    session,
    topicsToRead(input.topics, context),
    input.forgottenTopicsData,
  ).then(() => readSession(session, epoch, poll, context.broker.fetchSessions));
}

async function readSession(
  session: FetchSession,
  epoch: number,
  poll: LongPoll,
  sessions: FetchSessions,
): Promise<FetchResponse> {
  if (session.epoch === epoch && session.isEmpty) {
    sessions.remove(session.id);
    return { responses: [] };
  }
  if (!sessions.touch(session)) return failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
  const changes = await session.read(epoch, poll);
  if (!changes) return failed(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
  return { sessionId: session.id, responses: byTopic(changes) };
}

const failed = (errorCode: ErrorCode): FetchResponse => ({ errorCode, responses: [] });

function byTopic(changes: readonly Change[]): FetchResponse['responses'] {
  const topics = new Map<
    string,
    { topic: string; topicId: string; partitions: EncodedPartition[] }
  >();
  for (const {
    topic: { topic, topicId },
    read,
  } of changes) {
    const name = topic || topicId;
    const found = topics.getOrInsert(name, { topic, topicId, partitions: [] });
    found.partitions.push(encodePartition(read));
  }
  return [...topics.values()];
}

type EncodedPartition = ReturnType<typeof encodePartition>;

function encodePartition(read: PartitionRead) {
  return {
    partitionIndex: read.index,
    errorCode: read.error,
    highWatermark: read.highWatermark,
    lastStableOffset: read.lastStableOffset,
    logStartOffset: read.logStartOffset,
    divergingEpoch: read.divergingEpoch,
    abortedTransactions: read.abortedTransactions,
    records: [read.records],
  };
}
