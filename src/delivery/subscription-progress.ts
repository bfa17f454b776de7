import { Inject, Injectable } from '@nestjs/common';
import { ProgressQueries, type StoredProgress } from './persistence/progress-queries.js';
import type { DeliveryProgress } from '../kafka/contracts/delivery-shapes.js';
import { EVENT_LOG, type EventLog } from '../kafka/log/event-log.js';
import { LogTopicGone } from '../kafka/log/log.errors.js';
import type { SubscriptionState } from '../kafka/contracts/subscriptions.contracts.js';

/** The progress of subscriptions in each partition, compared with the log. */
@Injectable()
export class SubscriptionProgress {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly progress: ProgressQueries,
  ) {}

  /** Returns nothing for a topic that is gone. @throws LogUnavailable, DatabaseUnavailable */
  async of(subscription: SubscriptionState): Promise<readonly DeliveryProgress[]> {
    const { uid, topic } = subscription;
    const [stored, ends] = await Promise.all([
      this.progress.partitions(uid, topic),
      endsOf(this.log, topic),
    ]);
    const known = new Map(stored.map((each) => [each.partition, each]));
    return [...ends].map(([partition, endOffset]) =>
      progressOf(subscription, partition, endOffset, known.get(partition)),
    );
  }
}

/** The end of each partition; nothing for a topic that is gone. @throws LogUnavailable */
export async function endsOf(log: EventLog, topic: string): Promise<ReadonlyMap<number, number>> {
  try {
    return await log.admin.offsets(topic, 'highWatermark');
  } catch (error) {
    if (error instanceof LogTopicGone) return new Map();
    throw error;
  }
}

function progressOf(
  subscription: SubscriptionState,
  partition: number,
  endOffset: number,
  stored: StoredProgress | undefined,
): DeliveryProgress {
  // Start offsets belong to the topic that existed when the subscription was created.
  const { kafkaTopicId, start: starts } = subscription;
  const isFormer = stored !== undefined && stored.topicId !== kafkaTopicId;
  const start = isFormer ? 0 : (starts[partition] ?? 0);
  const floorOffset = stored?.behind?.fromOffset ?? Math.max(stored?.floor ?? 0, start);
  const lag = Math.max(0, endOffset - floorOffset);
  return { partition, floorOffset, endOffset, lag, behind: stored?.behind ?? null };
}
