import { LogOffsetOutOfRange, LogTopicGone } from '../../../kafka/log/log.errors.js';
import type { PositionLost } from '../../../kafka/log/partition-loop.js';
import { reconcile, skippedAfter, type Reconciled } from '../../../kafka/log/position.js';
import { movedTo } from '../domain/progress.js';
import type { OwnedPartition } from './owned-partition.js';

/**
 * Checks the stored place against the log. If events are gone, it records the gap and moves on.
 * @param lost the error of a read at the place, if there was one
 * @returns whether the place has moved
 * @throws LogTopicGone, LogUnavailable, Fenced, DatabaseUnavailable
 */
export async function checkPlace(owned: OwnedPartition, lost?: PositionLost): Promise<boolean> {
  const { progress } = owned;
  const skipped = lost && skippedAfter(lost, progress.place);
  const { position, gap } = skipped
    ? { position: { topicId: skipped.topicId, offset: skipped.to }, gap: skipped }
    : await compareWithLog(owned, lost);
  if (gap === undefined) return false;
  // In the log, this epoch now ends at the cut, so the next check detects another cut too.
  const leaderEpoch = gap.reason === 'truncated' ? progress.place.leaderEpoch : -1;
  await owned.save(movedTo(progress, position, leaderEpoch), { gaps: [gap] });
  return true;
}

/** Detects a recreated topic, and a truncated log even if it has grown again (KIP-320). */
async function compareWithLog(
  { services, partition, progress: { place } }: OwnedPartition,
  lost: PositionLost | undefined,
): Promise<Reconciled> {
  const { admin } = services.eventLog;
  const { topic } = services.subscription;
  const described = await admin.describeTopic(topic);
  if (described === undefined) throw new LogTopicGone(`Topic ${topic} does not exist.`);
  const hasEpoch = place.leaderEpoch >= 0 && described.id === place.topicId;
  const epoch = hasEpoch ? await admin.epochEnd(topic, partition, place.leaderEpoch) : undefined;
  const logEnd = lost instanceof LogOffsetOutOfRange ? lost.bounds.endOffset : Infinity;
  const endOffset = Math.min(logEnd, epoch?.endOffset ?? Infinity);
  return reconcile(place, { topicId: described.id, startOffset: 0, endOffset });
}
