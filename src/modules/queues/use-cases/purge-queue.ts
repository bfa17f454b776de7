import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { Principal } from '#kits/auth/principal.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { leaderEpochsOf } from '#kits/subscriptions/positions/topic-ends.js';
import { SubscriptionBroken } from '#kits/subscriptions/subscription.errors.js';
import { SeekSubscription } from '#kits/subscriptions/use-cases/seek-subscription.js';
import { operationEntry } from '#kits/telemetry/audit/audit-entry.js';
import type { StartedSeek } from '#model/deliveries/delivery-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';

/**
 * Finishes all jobs that were stored before the request, also leased, delayed, manually retried
 * and resent ones: the queue moves to the end of its topic. Dead letters stay.
 */
@Injectable()
export class PurgeQueue {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly access: QueueAccess,
    private readonly seek: SeekSubscription,
  ) {}

  /** @throws SubscriptionNotFound, SubscriptionBroken, LogUnavailable, DatabaseUnavailable */
  async execute(principal: Principal, id: string): Promise<StartedSeek> {
    return this.start(principal, await this.access.require(principal, id));
  }

  /** Like `execute`, for a caller whose rights are checked. */
  async start(actor: AuditEntry['actor'], queue: SubscriptionState): Promise<StartedSeek> {
    const { uid, id, topic, filters } = queue;
    const description = await this.log.admin.describeTopic(topic);
    if (description === undefined) throw new SubscriptionBroken(id, null);
    const operationId = newOperationId('queue');
    return this.seek.start({
      type: 'purge',
      operationId,
      subscriptionUid: uid,
      topicId: description.id,
      offsets: Object.fromEntries(await this.log.admin.offsets(topic, 'latest')),
      leaderEpochs: await leaderEpochsOf(this.log, topic),
      filterRevision: filters.at(-1)?.number ?? 0,
      audit: operationEntry(actor, 'subscription.purged', queue, operationId),
    });
  }
}
