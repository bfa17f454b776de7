import { Injectable } from '@nestjs/common';

import type { BatchStats } from '#kafka/contracts/batches.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { Progress } from '#kits/subscriptions/domain/progress.js';
import type { KindAdapter, Seek } from '#kits/subscriptions/kind-adapter.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { DeliveryStatus, EventPosition } from '#model/deliveries/delivery-status.js';
import type { SubscriptionOf } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { batchStatus, type BatchStatusRow } from '../domain/batch-status.js';
import { FileStore } from '../persistence/file.store.js';
import { RequestStore } from '../persistence/request.store.js';
import { WritingProcess } from './writing/writing-process.js';

type Batch = SubscriptionOf<'batch'>;

/** Connects batch subscriptions to the subscription kit. */
@Injectable()
export class BatchAdapter implements KindAdapter<BatchStatusRow> {
  constructor(
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly files: FileStore,
    private readonly requests: RequestStore,
    private readonly writing: WritingProcess,
  ) {}

  /** The floors, and the state of the destination. @throws DatabaseUnavailable */
  async stats({ uid }: Batch, { partitions, offlinePartitions }: Progress): Promise<BatchStats> {
    const row = await this.files.totals(uid);
    const { files = 0, events = 0, sizeBytes = 0, completeBefore = 0 } = row ?? {};
    return {
      partitions: partitions.map(({ startOffset: _start, behind: _behind, ...shown }) => shown),
      offlinePartitions,
      written: { files, events, sizeBytes },
      conditionalWrites: row?.conditionalWrites ?? null,
      completeBefore: completeBefore === 0 ? null : new Date(completeBefore).toISOString(),
      ...(row?.health ?? { failingSince: null, lastFailure: null }),
    };
  }

  /** Open batches are dropped, and written files stay. */
  async seek(subscription: Batch, seek: Seek): Promise<OperationState | undefined> {
    const operation = await this.requests.seek(subscription, seek);
    this.writing.wake();
    return operation;
  }

  statusOf(subscription: Batch, position: EventPosition, row: BatchStatusRow): DeliveryStatus {
    const retentionSeconds = this.topics.get(subscription.topicUid)?.retentionSeconds;
    return batchStatus(subscription, position, row, retentionSeconds);
  }
}
