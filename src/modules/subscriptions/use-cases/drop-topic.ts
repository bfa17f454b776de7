import { Inject, Injectable } from '@nestjs/common';

import {
  subscriptionBroken,
  subscriptionUpdated,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { entriesOf, withoutTopic } from '../domain/webhook/webhook-topics.js';
import { DeletedQueues } from '../persistence/deleted-queues.js';
import { DeletedTopics } from '../persistence/deleted-topics.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

const ROWS_PER_TRANSACTION = 100;
const EVERY_MS = 30_000;

/**
 * Takes a deleted topic out of its subscriptions, and breaks those that have no other. Few still get
 * its events, or the catalog would have refused. But every customer may have had it before.
 */
@Injectable()
export class DropTopic {
  constructor(
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly deletedTopics: DeletedTopics,
    private readonly deletedQueues: DeletedQueues,
    private readonly store: SubscriptionStore,
    private readonly writer: SubscriptionWriter,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Taking deleted topics out of subscriptions',
      everyMs: EVERY_MS,
      runsAtStart: true,
      run: (stopped) => this.finish(stopped),
    });
  }

  /** Prevents new subscriptions, and takes the first step. */
  async begin(tx: UnitOfWorkTransaction, topicUid: string): Promise<void> {
    await this.deletedTopics.remember(tx.manager, topicUid);
    await this.deletedQueues.forgetTopic(tx.manager, topicUid);
    const uids = await this.store.uidsByTopic(topicUid, ROWS_PER_TRANSACTION, tx.manager);
    await this.step(tx, topicUid, uids);
  }

  /** Takes the remaining steps, also those of a process that has crashed. */
  async finish(stopped: AbortSignal): Promise<void> {
    for (const topicUid of await this.deletedTopics.unfinished()) {
      const uids = await this.store.uidsByTopic(topicUid);
      for (let at = 0; at <= uids.length && !stopped.aborted; at += ROWS_PER_TRANSACTION) {
        const some = uids.slice(at, at + ROWS_PER_TRANSACTION);
        await this.unitOfWork.run((tx) => this.step(tx, topicUid, some));
      }
    }
  }

  /** A step that is not full is the last one. */
  private async step(tx: UnitOfWorkTransaction, topicUid: string, uids: readonly string[]) {
    const at = this.clock.now();
    for (const present of await this.store.lockByUids(tx.manager, uids)) {
      // Another process may have been faster.
      if (!entriesOf(present).some((entry) => entry.topicUid === topicUid)) continue;
      const changed = withoutTopic(present, topicUid, at);
      const event = changed.status === present.status ? subscriptionUpdated : subscriptionBroken;
      if (changed !== present) await this.writer.update(tx, changed, event, at);
    }
    if (uids.length < ROWS_PER_TRANSACTION) await this.deletedTopics.finish(tx.manager, topicUid);
  }
}
