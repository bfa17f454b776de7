import { Injectable } from '@nestjs/common';
import { decodePageCursor, readPage, type PageOrder } from '#common/collections/paging.js';
import { CursorInvalid } from '#common/http/request-errors.js';
import type { DeadLetterPage, PageRequest } from '#kafka/contracts/delivery-requests.js';
import {
  DeadLetterStore,
  isRowId,
  type DeadLetterPosition,
} from '../persistence/dead-letter.store.js';

/** Returns a page of a subscription's dead letters, the earliest first, without payloads. */
@Injectable()
export class FindDeadLetters {
  constructor(private readonly deadLetters: DeadLetterStore) {}

  /** @throws CursorInvalid, DatabaseUnavailable */
  async execute({ subscriptionUid, limit, after: cursor }: PageRequest): Promise<DeadLetterPage> {
    const { data, nextCursor } = await readPage({ limit, cursor }, ORDER, (count, after) =>
      this.deadLetters.list(subscriptionUid, count, after),
    );
    return { deadLetters: data, next: nextCursor };
  }
}

const ORDER: PageOrder<{ deadAt: string; id: string }, DeadLetterPosition> = {
  keyOf: ({ deadAt, id }) => [Date.parse(deadAt), id],
  positionOf: (cursor) => {
    const [diedMs, id] = decodePageCursor(cursor, 2);
    const deadAt = new Date(Number(diedMs));
    if (Number.isNaN(deadAt.getTime()) || !isRowId(String(id))) throw new CursorInvalid();
    return { deadAt, id: String(id) };
  },
};
