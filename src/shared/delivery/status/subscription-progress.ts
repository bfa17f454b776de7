import { Inject, Injectable } from '@nestjs/common';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import type { DeliveryProgress } from '#kafka/contracts/delivery-shapes.js';
import { topicViews } from '#kafka/contracts/subscription-topics.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { endsOf } from '#shared/subscriptions/positions/topic-ends.js';
import { ProgressQueries, type StoredProgress } from '../persistence/progress-queries.js';

/** The progress of subscriptions in each partition, compared with the log. */
@Injectable()
export class SubscriptionProgress {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly progress: ProgressQueries,
  ) {}

  /**
   * The progress towards the readable end, which lies before any open transaction. Returns nothing
   * for a topic that is gone.
   * @throws LogUnavailable, DatabaseUnavailable
   */
  async of(subscription: SubscriptionState): Promise<readonly DeliveryProgress[]> {
    return (await this.read(subscription, 'latest')).partitions;
  }

  /**
   * Like `of`, for display and in all of its topics. It names the partitions without a leader instead
   * of failing, and its lag includes open transactions, so that an operator can see one that hangs.
   */
  async known(subscription: SubscriptionState) {
    const all = await Promise.all(
      topicViews(subscription).map((view) => this.read(view, 'highWatermark', [])),
    );
    const offline = new Set(all.flatMap(({ offlinePartitions }) => offlinePartitions ?? []));
    return {
      partitions: all.flatMap(({ partitions }) => partitions),
      offlinePartitions: offline.size === 0 ? undefined : [...offline],
    };
  }

  private async read(
    subscription: SubscriptionState,
    at: 'highWatermark' | 'latest',
    needed?: readonly number[],
  ) {
    const { uid, topic, kafkaTopicId } = subscription;
    const [stored, { ends, offlinePartitions }] = await Promise.all([
      this.progress.partitions(uid, topic),
      endsOf(this.log, topic, needed, at),
    ]);
    // The floors of a deleted topic stay until their owner has noticed the new one of that name.
    const topicId = stored.every((each) => each.topicId === kafkaTopicId)
      ? kafkaTopicId
      : (await this.log.admin.describeTopic(topic))?.id;
    const present = stored.filter((each) => each.topicId === topicId);
    const known = new Map(present.map((each) => [each.partition, each]));
    const partitions = [...ends].map(([partition, endOffset]) =>
      progressOf(subscription, partition, endOffset, known.get(partition)),
    );
    return { partitions, offlinePartitions };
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
  const topic = subscription.topics && { topic: subscription.topic };
  return { ...topic, partition, floorOffset, endOffset, lag, behind: stored?.behind ?? null };
}
