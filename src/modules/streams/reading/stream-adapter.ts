import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EpochEnd, type EventLog } from '#kafka/client/event-log.js';
import type { StreamStats } from '#kafka/contracts/streams.contracts.js';
import type { Progress } from '#kits/subscriptions/domain/progress.js';
import type { KindAdapter, Seek } from '#kits/subscriptions/kind-adapter.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { streamStatus, type StreamStatusRow } from '../domain/stream-status.js';
import { PositionStore } from '../persistence/position.store.js';

/** Connects streams to the subscription kit. */
@Injectable()
export class StreamAdapter implements KindAdapter<StreamStatusRow> {
  readonly statusOf = streamStatus;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly positions: PositionStore,
  ) {}

  /** The committed cursor, and who reads the stream. @throws DatabaseUnavailable */
  async stats({ uid }: SubscriptionState, progress: Progress): Promise<StreamStats> {
    const { readers, leased } = await this.positions.readers(uid);
    const partitions = progress.partitions.map(
      ({ partition, committedOffset, behind: _behind, ...offsets }) => ({
        partition,
        committedOffset,
        ...offsets,
        leased: leased.includes(partition),
      }),
    );
    return { readers, ...progress, partitions };
  }

  /** The stream's readers continue at the new offsets. */
  async seek(subscription: SubscriptionState, seek: Seek): Promise<OperationState | undefined> {
    return this.positions.seek(subscription, seek, await this.epochEnds(subscription, seek));
  }

  /** Shows a truncation that no reader has met. The events after its cut were never committed. */
  private async epochEnds({ uid, topic }: SubscriptionState, seek: Seek) {
    const positions = (await this.positions.committed([uid])).get(uid);
    const ends = new Map<number, EpochEnd>();
    const ask = async (partition: number): Promise<void> => {
      const { topicId, leaderEpoch = -1 } = positions?.[partition] ?? {};
      if (topicId !== seek.topicId || leaderEpoch < 0) return;
      const end = await this.log.admin.epochEnd(topic, partition, leaderEpoch);
      if (end !== undefined) ends.set(partition, { ...end, leaderEpoch });
    };
    await Promise.all(Object.keys(seek.offsets).map(Number).map(ask));
    return ends;
  }
}
