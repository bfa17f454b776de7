import type { EventLog } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import type { OfflinePartitions } from '#kafka/contracts/delivery-shapes.js';
import type { LeaderEpochs } from '#kafka/contracts/subscriptions.contracts.js';

/**
 * The epoch of each partition's leader; nothing for a topic that is gone. Ask for the offsets first,
 * so that no record before them has a newer epoch.
 * @throws LogUnavailable
 */
export async function leaderEpochsOf(log: EventLog, topic: string): Promise<LeaderEpochs> {
  const { partitions = [] } = (await log.admin.describeTopic(topic)) ?? {};
  return Object.fromEntries(partitions.map((each) => [each.partition, each.leaderEpoch]));
}

/**
 * The end of each partition that has a leader; nothing for a topic that is gone.
 * @param needed the partitions that must have one; default: all
 * @param at `latest` ends before the first open transaction
 * @throws LogUnavailable
 */
export async function endsOf(
  log: EventLog,
  topic: string,
  needed?: readonly number[],
  at: 'highWatermark' | 'latest' = 'highWatermark',
): Promise<OfflinePartitions & { readonly ends: ReadonlyMap<number, number> }> {
  try {
    const ends = await log.admin.offsets(topic, at, needed);
    return { ends, offlinePartitions: offlineOf(log, topic, ends) };
  } catch (error) {
    if (error instanceof LogTopicGone) return { ends: new Map() };
    throw error;
  }
}

/** The partitions that `admin.offsets` has left out, if any. That call refreshes their count. */
export function offlineOf(
  log: EventLog,
  topic: string,
  found: Pick<ReadonlySet<number>, 'has'>,
): readonly number[] | undefined {
  const all = Array.from({ length: log.partitionCount(topic) ?? 0 }, (_, partition) => partition);
  const offline = all.filter((partition) => !found.has(partition));
  return offline.length === 0 ? undefined : offline;
}
