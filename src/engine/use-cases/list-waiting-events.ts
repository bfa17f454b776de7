import { Injectable } from '@nestjs/common';
import type { WaitingPage, WaitingRequest } from '#kafka/contracts/delivery-requests.js';
import { laneProgressOf } from '#kits/subscriptions/domain/progress.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { ReadBacklogs } from '#kits/subscriptions/use-cases/read-backlogs.js';
import { decodePageCursor, readPage, type PageOrder } from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import type { WaitingEvent } from '#model/deliveries/delivery-shapes.js';
import { withoutSeek } from '../core/stored-states.js';
import {
  WaitingStore,
  type StoredWaiting,
  type WaitingPosition,
} from '../persistence/waiting.store.js';

/** Returns a page of a subscription's pending records, without payloads. */
@Injectable()
export class ListWaitingEvents {
  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly read: ReadBacklogs,
    private readonly store: WaitingStore,
  ) {}

  /** @throws SubscriptionNotFound, CursorInvalid, LogUnavailable, DatabaseUnavailable */
  async execute({
    subscriptionUid,
    limit,
    after: cursor,
    only,
  }: WaitingRequest): Promise<WaitingPage> {
    const subscription = await this.directory.require(subscriptionUid);
    const { partitions, offlinePartitions } = await this.read.progress(
      subscription,
      'highWatermark',
    );
    // Read the pending records after the partitions' progress. In the other order, an event could
    // get its pending record and be passed by the floor in between, and show up in neither.
    const { data, nextCursor } = await readPage({ limit, cursor }, ORDER, (count, after) =>
      this.store.list(subscriptionUid, count, after, only),
    );
    const isOnline = ({ topic, partition }: StoredWaiting): boolean =>
      !offlinePartitions?.includes(partition) ||
      partitions.some((each) => each.topic === topic && each.partition === partition);
    const waiting = data.filter(isOnline).map(shown);
    const behind = partitions.filter(({ lag }) => lag > 0).map(laneProgressOf);
    return { waiting, partitions: behind, offlinePartitions, next: nextCursor };
  }
}

const ORDER: PageOrder<WaitingPosition, WaitingPosition> = {
  keyOf: ({ partition, offset, rowId }) => [partition, offset, rowId],
  positionOf: (cursor) => {
    const [partition, offset, rowId] = decodePageCursor(cursor, 3).map(Number);
    if (![partition, offset, rowId].every(Number.isSafeInteger)) throw new CursorInvalid();
    return { partition, offset, rowId } as WaitingPosition;
  },
};

function shown({
  topic,
  partition,
  offset,
  attempts,
  summary,
  error,
  ...row
}: StoredWaiting): WaitingEvent {
  return {
    ...summary,
    topic,
    topicId: withoutSeek(row.topicId),
    tenant: row.tenant?.toString() || undefined,
    deadAt: row.deadAt?.toISOString(),
    partition,
    offset,
    attempts,
    error,
  };
}
