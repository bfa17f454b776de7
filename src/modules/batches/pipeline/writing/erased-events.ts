import { LogError } from '#kafka/client/log.errors.js';
import { FRESH_MS } from '#kafka/client/read/chunk-cache.js';
import type { OwnedPartition } from './owned-partition.js';

/** When a batch got its first event, in Unix milliseconds, and that event's offset. */
export interface BatchStart {
  readonly openedAt: number;
  readonly firstOffset: number;
}

/**
 * Whether compaction or DeleteRecords may have erased events since the batch collected them. The
 * retention moves the log's start just like DeleteRecords, so its events count too
 * (docs/design/files.md). False if Kafka cannot answer, because the batch may be the only copy.
 */
export async function mayHaveErasedEvents(
  { services, partition }: OwnedPartition,
  { openedAt, firstOffset }: BatchStart,
): Promise<boolean> {
  const now = services.clock.now().getTime();
  if (now - openedAt <= FRESH_MS) return false;
  const { admin } = services.eventLog;
  const { topic } = services.subscription;
  try {
    const configs = await admin.topicConfigs(topic);
    if (configs['cleanup.policy']?.includes('compact')) return true;
    const starts = await admin.knownOffsets(topic, 'earliest', [partition]);
    return (starts.get(partition) ?? 0) > firstOffset;
  } catch (error) {
    if (error instanceof LogError) return false;
    throw error;
  }
}
