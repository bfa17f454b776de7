import { Inject, Injectable } from '@nestjs/common';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { KeyInvalid } from '#kits/auth/auth.errors.js';
import { requireUnexpired } from '#kits/auth/expiry.js';
import { OpenTopics } from '#kits/auth/open-topics.js';
import { seesSubscription } from '#kits/auth/permissions.js';
import { ADMIN, type Principal } from '#kits/auth/principal.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import {
  SubscriptionBroken,
  SubscriptionNotFound,
} from '#kits/subscriptions/subscription.errors.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

/** Checks that a caller may use a queue, also while the caller waits for jobs. */
@Injectable()
export class QueueAccess {
  constructor(
    private readonly directory: SubscriptionDirectory,
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly openTopics: OpenTopics,
  ) {}

  /**
   * Returns a queue if the caller may use it. Waits for a queue that was just created.
   * @throws SubscriptionNotFound, SubscriptionBroken, SubscriptionForbidden
   */
  async require(principal: Principal, id: string): Promise<SubscriptionState> {
    return this.requireStill(principal, await this.directory.requireVisible(principal, id));
  }

  /**
   * The newest known definition of a queue, whose settings may have changed while a request waited.
   * It checks no rights, and returns `queue` itself if the queue has been deleted.
   */
  present(queue: SubscriptionState): SubscriptionState {
    return this.directory.find(queue.uid) ?? queue;
  }

  /**
   * Checks a waiting caller's rights again, and returns the queue's current state.
   * @throws KeyInvalid, KeyExpired, SubscriptionNotFound, SubscriptionBroken
   */
  requireStill(principal: Principal, { uid, id }: SubscriptionState): SubscriptionState {
    const { keyUid } = principal;
    if (keyUid !== ADMIN.keyUid && this.keys.get(keyUid) === undefined) throw new KeyInvalid();
    requireUnexpired(principal, this.clock);
    const state = this.directory.find(uid);
    if (state === undefined || !seesSubscription(this.openTopics.grantTo(principal), state))
      throw new SubscriptionNotFound(id, 'queue');
    if (state.status === 'broken') throw new SubscriptionBroken(id, state.reason);
    return state;
  }
}
