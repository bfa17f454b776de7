import { groupBy } from '#common/collections/group-by.js';
import type { EventLog, PartitionGroup, TopicDescription } from '#kafka/client/event-log.js';
import { LogTopicGone, LogUnavailable } from '#kafka/client/log.errors.js';
import type { LeaderEpochs } from '#kafka/contracts/subscriptions.contracts.js';
import { leaderEpochsOf } from '#shared/subscriptions/positions/topic-ends.js';
import {
  nameOf,
  type CheckpointStore,
  type AcquiredPartition,
  type LaneRow,
  type PartitionCheckpoint,
  type PartitionName,
} from '../core/checkpoint.js';
import { unpackLeases } from '../core/packed-leases.js';
import { reconcileWithLog, type LogBounds, type ReconciledState } from '../core/reconcile.js';
import { FIRST_SEQUENCE, type Ownership } from './partition-owner.js';

/** Dependencies of an acquisition. */
export interface AcquireServices {
  readonly eventLog: EventLog;
  readonly store: CheckpointStore;
  /** Rejects if Kafka does not accept this process as a member of the group. */
  readonly commit: PartitionGroup['commit'];
  /** Whether this process knows that a subscription reads a topic. */
  readonly knows: (subscriptionUid: string, topic: string) => boolean;
}

/** Partitions per acquisition, which limits the rows that are read at once. */
const ACQUIRED_AT_ONCE = 16;

/**
 * Makes this process the owner of partitions. It raises their owner epochs, so former owners can
 * write nothing more, and checks the stored state against the log. A commit that Kafka accepts
 * proves that this process is still in the group.
 * @param onAcquired gets the acquired partitions, group by group. Those of a topic that is gone, or
 * whose state Kafka cannot return now, are left out.
 * @throws LogMembershipLost, LogUnavailable, or an error of the store
 */
export async function acquirePartitions(
  services: AcquireServices,
  partitions: readonly PartitionName[],
  onAcquired: (ownership: Ownership) => void,
): Promise<void> {
  const topics = await describeTopics(services.eventLog, partitions);
  const present = partitions.filter(({ topic }) => topics.has(topic));
  for (let first = 0; first < present.length; first += ACQUIRED_AT_ONCE) {
    const group = present.slice(first, first + ACQUIRED_AT_ONCE);
    for (const ownership of await acquireGroup(services, topics, group)) onAcquired(ownership);
  }
}

async function acquireGroup(
  { eventLog, store, commit, knows }: AcquireServices,
  topics: Topics,
  group: readonly PartitionName[],
): Promise<readonly Ownership[]> {
  const acquired = await store.acquire(group);
  // The bounds are read after the acquisition, because a former owner may have read on until then.
  const boundsByName = await logBoundsOf(eventLog, acquired, topics);
  const ownerships = acquired.flatMap((each): Ownership[] => {
    const log = boundsByName.get(nameOf(each));
    if (log === undefined) return [];
    const unpacked = unpackLeases(each);
    const { topic, partition, ownerEpoch, counts } = unpacked;
    const reconciled = leaveBehind(reconcileWithLog(unpacked, log), (uid) => knows(uid, topic));
    const { topicId, endOffset } = log;
    return [{ name: { topic, partition }, topicId, endOffset, ownerEpoch, reconciled, counts }];
  });
  if (ownerships.length === 0) return [];
  await commit(ownerships.map(({ name, reconciled: { floor } }) => ({ ...name, offset: floor })));
  return storeOwnerships(store, ownerships);
}

/**
 * The live reader passes the events of subscriptions that this process does not know yet. Their
 * positions are stored first, so a crash does not move them to the floor.
 */
function leaveBehind(
  reconciled: ReconciledState,
  knows: (subscriptionUid: string) => boolean,
): ReconciledState {
  const { floor } = reconciled;
  const lanes = reconciled.lanes.map((lane): LaneRow =>
    lane.fromOffset !== null || knows(lane.subscriptionUid)
      ? lane
      : { ...lane, fromOffset: floor, reason: 'start' },
  );
  return { ...reconciled, lanes };
}

/** Stores the result before anything is read. @returns the acquisitions that nobody has replaced */
async function storeOwnerships(
  store: CheckpointStore,
  ownerships: readonly Ownership[],
): Promise<readonly Ownership[]> {
  const fenced = await store.write(ownerships.map(firstCheckpoint));
  const names = new Set(fenced.map(nameOf));
  return ownerships.filter(({ name }) => !names.has(nameOf(name)));
}

const firstCheckpoint = ({
  name,
  topicId,
  ownerEpoch,
  reconciled: { floor, leaderEpoch, lanes, gaps, retire, pending },
}: Ownership): PartitionCheckpoint => ({
  ...name,
  topicId,
  ownerEpoch,
  sequence: FIRST_SEQUENCE,
  floor,
  leaderEpoch,
  lanes,
  gaps,
  retire,
  writes: pending
    .filter(({ wasPacked }) => wasPacked)
    .map((one) => ({ ...one, record: null, summary: null, error: null })),
  ends: [],
  shifts: [],
  operations: [],
  failedRetries: [],
});

/** Topics by name, as Kafka describes them. */
type Topics = ReadonlyMap<string, TopicDescription>;

/** Returns undefined if Kafka cannot answer now: one missing leader must not stop the others. */
async function ifAvailable<Answer>(answer: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof LogUnavailable || error instanceof LogTopicGone) return undefined;
    throw error;
  }
}

/**
 * The topics of partitions, without those that are gone.
 * @throws LogUnavailable if Kafka describes none
 */
async function describeTopics(
  log: EventLog,
  partitions: readonly PartitionName[],
): Promise<Topics> {
  const found = new Map<string, TopicDescription>();
  let failure: unknown;
  for (const name of new Set(partitions.map(({ topic }) => topic))) {
    try {
      const description = await log.admin.describeTopic(name);
      if (description !== undefined) found.set(name, description);
    } catch (error) {
      failure = error;
    }
  }
  if (found.size === 0 && failure !== undefined) throw failure;
  return found;
}

/** The log bounds of acquired partitions, by `nameOf`, without those that Kafka cannot return now. */
async function logBoundsOf(
  log: EventLog,
  acquired: readonly AcquiredPartition[],
  topics: Topics,
): Promise<ReadonlyMap<string, LogBounds>> {
  const boundsByName = new Map<string, LogBounds>();
  const byTopic = groupBy(acquired, ({ topic }) => topic);
  const ofTopics = [...byTopic].map(async ([name, ofTopic]) => {
    const topicId = topics.get(name)?.id;
    if (topicId === undefined) return;
    const offsets = await offsetsOf(log, name, ofTopic);
    await Promise.all(
      ofTopic.map(async (each) => {
        const bounds = await boundsOf(log, each, offsets);
        if (bounds !== undefined) boundsByName.set(nameOf(each), { ...bounds, topicId });
      }),
    );
  });
  await Promise.all(ofTopics);
  return boundsByName;
}

/** First and end offsets of a topic's partitions, as far as Kafka returns them. */
interface TopicOffsets {
  readonly starts: ReadonlyMap<number, number> | undefined;
  readonly ends: ReadonlyMap<number, number> | undefined;
  readonly epochs: LeaderEpochs | undefined;
}

async function offsetsOf(
  log: EventLog,
  topic: string,
  acquired: readonly AcquiredPartition[],
): Promise<TopicOffsets> {
  const { admin } = log;
  const numbers = acquired.map(({ partition }) => partition);
  const [starts, ends] = await Promise.all([
    ifAvailable(admin.knownOffsets(topic, 'earliest', numbers)),
    ifAvailable(admin.knownOffsets(topic, 'latest', numbers)),
  ]);
  return { starts, ends, epochs: await ifAvailable(leaderEpochsOf(log, topic)) };
}

async function boundsOf(
  { admin }: EventLog,
  { topic, partition, stored }: AcquiredPartition,
  { starts, ends, epochs }: TopicOffsets,
): Promise<Omit<LogBounds, 'topicId'> | undefined> {
  const startOffset = starts?.get(partition);
  const endOffset = ends?.get(partition);
  if (startOffset === undefined || endOffset === undefined) return undefined;
  if (stored === undefined || stored.leaderEpoch < 0) {
    return { startOffset, endOffset, epochEnd: undefined, leaderEpoch: epochs?.[partition] };
  }
  const epochEnd = admin.epochEnd(topic, partition, stored.leaderEpoch).then((end) => ({ end }));
  const found = await ifAvailable(epochEnd);
  const { endOffset: end, leaderEpoch } = found?.end ?? {};
  return found && { startOffset, endOffset, epochEnd: end, leaderEpoch };
}
