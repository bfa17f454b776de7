import { Injectable } from '@nestjs/common';
import type { PageRequest } from '#kafka/contracts/delivery-requests.js';
import { decodePageCursor, readPage, type Page, type PageOrder } from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import { GROUP_ID, type FailureGroup } from '#model/deliveries/delivery-shapes.js';
import { FailureGroupStore, type GroupPosition } from '../persistence/failure-group.store.js';

/** Returns a page of a subscription's failure groups, the largest first. */
@Injectable()
export class ListFailureGroups {
  constructor(private readonly store: FailureGroupStore) {}

  /** @throws CursorInvalid, DatabaseUnavailable */
  execute({ subscriptionUid, limit, after: cursor }: PageRequest): Promise<Page<FailureGroup>> {
    return readPage({ limit, cursor }, ORDER, (count, after) =>
      this.store.list(subscriptionUid, count, after),
    );
  }
}

const ORDER: PageOrder<FailureGroup, GroupPosition> = {
  keyOf: ({ retrying, deadLetters, id }) => [retrying + deadLetters, id],
  positionOf: (cursor) => {
    const [size, id] = decodePageCursor(cursor, 2);
    if (!Number.isSafeInteger(size) || !GROUP_ID.test(String(id))) throw new CursorInvalid();
    return [Number(size), String(id)];
  },
};
