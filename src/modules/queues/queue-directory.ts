import { Injectable } from '@nestjs/common';

import { requireSubscription, seesSubscription } from '../../auth/permissions.js';
import type { Principal } from '../../auth/principal.js';
import {
  subscriptionsState,
  type SubscriptionState,
} from '../../kafka/contracts/subscriptions.contracts.js';
import { InjectStateTable } from '../../kafka/transport/state/inject-state-table.decorator.js';
import type { StateIndex, StateTable } from '../../kafka/transport/state/state-table.js';
import { QueueBroken, QueueNotFound } from './domain/queues.errors.js';

/** The queues that this process knows. */
@Injectable()
export class QueueDirectory {
  private readonly byId: StateIndex<SubscriptionState>;

  constructor(
    @InjectStateTable(subscriptionsState) private readonly table: StateTable<SubscriptionState>,
  ) {
    this.byId = table.indexBy(({ id }) => id);
  }

  /**
   * A queue that the caller may use. Waits up to a second for one that was just created.
   * @throws QueueNotFound, QueueBroken, SubscriptionForbidden
   */
  async require(principal: Principal, id: string): Promise<SubscriptionState> {
    requireSubscription(principal, id);
    const state = await this.byId.lookup(id);
    if (state?.kind !== 'queue' || !seesSubscription(principal, state)) throw new QueueNotFound(id);
    if (state.status === 'broken') throw new QueueBroken(id, state.reason);
    return state;
  }

  /** The present state of a queue; undefined: it was deleted. */
  get(uid: string): SubscriptionState | undefined {
    return this.table.get(uid);
  }
}
