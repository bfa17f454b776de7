import { LogOffsetOutOfRange, LogTopicGone } from '#kafka/client/log.errors.js';
import type { PositionLost } from '#kafka/client/partition-loop.js';
import { skippedAfter } from '#kafka/client/skipped-after.js';
import { newestRevision, rematchOffset } from '#kits/subscriptions/domain/subscription-matcher.js';
import { reconcile, type Reconciled } from '#model/log/position.js';
import { movedTo, type Progress } from '../../domain/progress.js';
import type { OwnedPartition } from './owned-partition.js';
import type { WriterServices } from './writer-ports.js';

type Compared = Reconciled & { readonly partitions?: number };

/**
 * Checks the stored position against the log. If events are gone, it records the gap and moves on.
 * @param lost the error of a read at the position, if there was one
 * @returns whether the position has moved
 * @throws LogTopicGone, LogUnavailable, Fenced, DatabaseUnavailable
 */
export async function checkPosition(owned: OwnedPartition, lost?: PositionLost): Promise<boolean> {
  const { progress } = owned;
  const skipped = lost && skippedAfter(lost, progress.position);
  const leaderEpoch = lost instanceof LogOffsetOutOfRange ? lost.leaderEpoch : undefined;
  const { position, gap, partitions }: Compared = skipped
    ? { position: { topicId: skipped.topicId, offset: skipped.to, leaderEpoch }, gap: skipped }
    : await compareWithLog(owned, lost);
  if (gap === undefined) return false;
  const recreatedWith = gap.reason === 'deleted' ? partitions : undefined;
  await owned.save(movedTo(progress, position), { gaps: [gap], recreatedWith });
  return true;
}

/** Goes back over events that an outdated filter has skipped, but not into the range of a file. */
export function rematched({ services, partition, progress }: OwnedPartition): Partial<Progress> {
  const { position, rangeFrom, filterRevision } = progress;
  const offset = rematchOffset(services.subscription, partition, { ...position, filterRevision });
  return {
    position: { ...position, offset: Math.max(rangeFrom, offset) },
    filterRevision: newestRevision(services.subscription),
  };
}

/**
 * Describes the topic. For a while, the group may assign a partition that a recreated topic lacks.
 * @throws LogTopicGone, LogUnavailable
 */
export async function requirePartition(
  { eventLog, subscription: { topic } }: WriterServices,
  partition: number,
) {
  const described = await eventLog.admin.describeTopic(topic);
  if (described === undefined || partition >= described.partitions.length)
    throw new LogTopicGone(`${topic}/${partition} does not exist.`);
  return described;
}

/** Detects a recreated topic, and a truncated log even if it has grown again (KIP-320). */
async function compareWithLog(
  { services, partition, progress: { position } }: OwnedPartition,
  lost: PositionLost | undefined,
): Promise<Compared> {
  const { admin } = services.eventLog;
  const { topic } = services.subscription;
  const described = await requirePartition(services, partition);
  const hasEpoch = position.leaderEpoch >= 0 && described.id === position.topicId;
  const epoch = hasEpoch ? await admin.epochEnd(topic, partition, position.leaderEpoch) : undefined;
  const logEnd = lost instanceof LogOffsetOutOfRange ? lost.bounds.endOffset : Infinity;
  const endOffset = Math.min(logEnd, epoch?.endOffset ?? Infinity);
  // In the log, this epoch now ends at the cut, so the next check detects another cut too.
  const { leaderEpoch } = epoch ?? position;
  const reconciled = reconcile(position, {
    topicId: described.id,
    startOffset: 0,
    endOffset,
    leaderEpoch,
  });
  return { ...reconciled, partitions: described.partitions.length };
}
