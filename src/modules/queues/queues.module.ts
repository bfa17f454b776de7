import { Injectable, Module } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { MemberStore } from '#engine/persistence/member.store.js';
import { RetryLookups } from '#engine/delivery-module.options.js';
import { DeliveryModule } from '#engine/delivery.module.js';
import { IndexMessageLists1798588800046 } from '#engine/persistence/migrations/1798588800046-index-message-lists.js';
import type { DeliveryPolicies } from '#engine/runtime/ports.js';
import { queueDeadLettersAdded } from '#kafka/contracts/backlog.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { queueHealthReported } from '#kafka/contracts/health.contracts.js';
import { queueRequests, noteMessageStatuses } from '#kafka/contracts/queues.contracts.js';
import { clearResults } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { tenantDeletionHandlers } from '#kits/auth/tenant-fence/kafka/tenant-deletion.handlers.js';
import { ingestClientFor } from '#kits/publishing/ingest-client.js';
import { WritingModule } from '#kits/publishing/writing/writing.module.js';
import { statusNoteHandlers } from '#kits/status-waits/kafka/status-note.handlers.js';
import { statusWaiterFor } from '#kits/status-waits/status-waiter.js';
import { LiveStatuses } from '#kits/subscriptions/kind-adapter.js';
import { storeOf } from '#kits/subscriptions/persistence/kind.store.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { keyRingOf } from '#lib/encryption/key-ring.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { queuePolicy, type PullPolicy } from './domain/queue-policy.js';
import { Receipts } from './domain/receipt.js';
import { QueueJobsController } from './http/jobs.controller.js';
import { PurgeController } from './http/purge.controller.js';
import { QueuesController } from './http/queues.controller.js';
import { WaitsController } from './http/waits.controller.js';
import { OwnerHandlers } from './kafka/owner.handlers.js';
import { QueuesHandlers } from './kafka/queues.handlers.js';
import { QueueAccess } from './leasing/owners/queue-access.js';
import { QueueOwners } from './leasing/owners/queue-owners.js';
import { PullDelivery, pullLimits } from './leasing/runtime/pull-delivery.js';
import { BreakerStore } from './persistence/breaker.store.js';
import { ListingStore } from './persistence/listing.store.js';
import { OutcomeStore } from './persistence/outcome.store.js';
import { PositionStore } from './persistence/position.store.js';
import { ResultStore } from './persistence/result.store.js';
import { StallStore } from './persistence/stall.store.js';
import { AnswerHeartbeat } from './use-cases/answer-heartbeat.js';
import { AskBlockFilters } from './use-cases/ask-block-filters.js';
import { AskOwners } from './use-cases/ask-owners.js';
import { AwaitJobs } from './use-cases/await-jobs.js';
import { CancelJob } from './use-cases/cancel-job.js';
import { CountJobs } from './use-cases/count-jobs.js';
import { CountKafkaWork } from './use-cases/count-kafka-work.js';
import { FindJobEnds } from './use-cases/find-job-ends.js';
import { FindJob } from './use-cases/find-job.js';
import { FindRelatedJobs } from './use-cases/find-related-jobs.js';
import { FollowJob } from './use-cases/follow-job.js';
import { IssueJobToken } from './use-cases/issue-job-token.js';
import { LeaseForModule } from './use-cases/lease-for-module.js';
import { ListJobs } from './use-cases/list-jobs.js';
import { MoveDeadLetters } from './use-cases/move-dead-letters.js';
import { PublishOutcomes } from './use-cases/publish-outcomes.js';
import { PurgeJobs } from './use-cases/purge-jobs.js';
import { PurgeQueue } from './use-cases/purge-queue.js';
import { ReceiveJobs } from './use-cases/receive-jobs.js';
import { SendOutcomes } from './use-cases/send-outcomes.js';
import { SettleJobs } from './use-cases/settle-jobs.js';
import { ShowJobs } from './use-cases/show-jobs.js';
import { SweepResults } from './use-cases/sweep-results.js';

/** Gives the delivery engine the policy of each queue. */
@Injectable()
class QueuePolicies implements DeliveryPolicies<PullPolicy> {
  constructor(
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly tenants: TenantDirectory,
  ) {}

  /** @throws TypeError for another kind, which the directory of this module never returns */
  policyOf(subscription: SubscriptionState): PullPolicy {
    if (subscription.kind !== 'queue') throw new TypeError(`${subscription.id} is not a queue.`);
    const { settings, topicUid } = subscription;
    const policy = queuePolicy(settings, () => this.topics.get(topicUid)?.retentionSeconds);
    return { ...policy, isDeleted: (tenant) => this.tenants.isDeleted(tenant) };
  }
}

/** Subscriptions of kind `queue`: workers share the events, each of which is leased to one worker. */
@Module({
  imports: [
    DeliveryModule.forKind({
      module: 'queues',
      kind: 'queue',
      requests: queueRequests,
      healthReported: queueHealthReported,
      deadLettersAdded: queueDeadLettersAdded,
      stats: CountJobs,
      mode: PullDelivery,
      policies: QueuePolicies,
      limits: pullLimits,
      // A worker may ask any process, which passes the request on.
      sendsRequests: true,
      awaitsSeeks: true,
      reportsStalls: true,
      hasDelays: true,
      migrations: [IndexMessageLists1798588800046],
      imports: [WritingModule],
      controllers: [
        QueuesController,
        QueueJobsController,
        PurgeController,
        WaitsController,
        QueuesHandlers,
        OwnerHandlers,
        statusNoteHandlers(noteMessageStatuses),
        tenantDeletionHandlers(clearResults, ResultStore),
      ],
      providers: [
        {
          provide: Receipts,
          useFactory: (keys: ConfigType<typeof keysConfig>) => new Receipts(...keyRingOf(keys)),
          inject: [keysConfig.KEY],
        },
        ...ingestClientFor('queues'),
        storeOf(ListingStore, 'queues'),
        storeOf(MemberStore, 'queues'),
        storeOf(OutcomeStore, 'queues'),
        storeOf(PositionStore, 'queues'),
        storeOf(ResultStore, 'queues'),
        storeOf(StallStore, 'queues'),
        storeOf(BreakerStore, 'queues'),
        statusWaiterFor('queues'),
        { provide: LiveStatuses, useExisting: AskOwners },
        AnswerHeartbeat,
        CountKafkaWork,
        AskBlockFilters,
        AskOwners,
        FindJob,
        FindRelatedJobs,
        { provide: RetryLookups, useExisting: FindRelatedJobs },
        FindJobEnds,
        AwaitJobs,
        CancelJob,
        FollowJob,
        IssueJobToken,
        LeaseForModule,
        ListJobs,
        MoveDeadLetters,
        PublishOutcomes,
        PullDelivery,
        PurgeJobs,
        PurgeQueue,
        QueueAccess,
        QueueOwners,
        QueuePolicies,
        ReceiveJobs,
        SendOutcomes,
        SettleJobs,
        ShowJobs,
        SweepResults,
      ],
    }),
  ],
})
export class QueuesModule {}
