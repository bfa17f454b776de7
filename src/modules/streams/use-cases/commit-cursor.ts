import { Injectable } from '@nestjs/common';

import type { Principal } from '#kits/auth/principal.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { cursorOf } from '../domain/cursor.js';
import { LeaseLost } from '../domain/streams.errors.js';
import { PositionStore } from '../persistence/position.store.js';
import { Readers } from '../reading/readers.js';

/**
 * Commits a cursor, where the subscription's next reader starts. It rejects partitions that another
 * reader has taken since, but still commits the others.
 */
@Injectable()
export class CommitCursor {
  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly positions: PositionStore,
    private readonly readers: Readers,
    private readonly awaited: AwaitedEvents,
  ) {}

  /** @throws SubscriptionNotFound, CursorInvalid, LeaseLost, DatabaseUnavailable */
  async execute(principal: Principal, id: string, text: string): Promise<void> {
    const subscription = await this.directory.requireVisible(principal, id);
    const cursor = cursorOf(subscription.uid, text);
    if (cursor.positions.length === 0) return;
    const { committed, lost } = await this.positions.commit(subscription.uid, cursor);
    for (const { partition, offset } of cursor.positions)
      this.awaited.passed({ subscriptionUid: subscription.uid, partition }, offset);
    if (lost.length > 0) throw new LeaseLost(lost, committed);
    this.readers.noteCommit(cursor.readerId, text);
  }
}
