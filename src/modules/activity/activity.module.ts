import { Module } from '@nestjs/common';

import { noteFateStatuses } from '#kafka/contracts/activity.contracts.js';
import { clearActivity } from '#kafka/contracts/tenant-deletion.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { OpaqueIds } from '#kits/auth/portal/opaque-ids.js';
import { tenantDeletionHandlers } from '#kits/auth/tenant-fence/kafka/tenant-deletion.handlers.js';
import { CreateTenantFence1798588800004 } from '#kits/auth/tenant-fence/persistence/migrations/1798588800004-create-tenant-fence.js';
import { SchemaRegistryModule } from '#kits/schema-registry/schema-registry.module.js';
import { EventSampler } from '#kits/subscriptions/health/event-sampler.js';
import { statusNoteHandlers } from '#kits/subscriptions/kafka/status-note.handlers.js';
import { statusWaiterFor } from '#kits/subscriptions/waits/status-waiter.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { AttemptLog } from './domain/attempts/attempt.js';
import { AttemptsController } from './http/attempts.controller.js';
import { AuditLogController } from './http/audit-log.controller.js';
import { ConsoleModule } from './http/console/console.module.js';
import { CountersController } from './http/counters.controller.js';
import { EventDeliveriesController } from './http/event-deliveries.controller.js';
import { GroupsController } from './http/groups.controller.js';
import { ListsController } from './http/lists.controller.js';
import { MapController } from './http/map.controller.js';
import { PortalDeliveriesController } from './http/portal.controller.js';
import { RetentionController } from './http/retention.controller.js';
import { TimelinesController } from './http/timelines.controller.js';
import { WebhookDeliveriesController } from './http/webhook-deliveries.controller.js';
import { AuditHandlers } from './kafka/audit.handlers.js';
import { DeliveriesHandlers } from './kafka/deliveries.handlers.js';
import { EncryptionHandlers } from './kafka/encryption.handlers.js';
import { IncidentsHandlers } from './kafka/incidents.handlers.js';
import { LookupsHandlers } from './kafka/lookups.handlers.js';
import { ReportReader } from './kafka/report-reader.js';
import { TenantActivityHandlers } from './kafka/tenant-activity.handlers.js';
import { AttemptStore } from './persistence/attempt.store.js';
import { AuditEntity } from './persistence/audit.entity.js';
import { AuditStore } from './persistence/audit.store.js';
import { BlockStore } from './persistence/block.store.js';
import { CounterStore } from './persistence/counter.store.js';
import { GroupStore } from './persistence/group.store.js';
import { IncidentStore } from './persistence/incident.store.js';
import { LastDeliveryStore } from './persistence/last-delivery.store.js';
import { CreateActivity1798588800016 } from './persistence/migrations/1798588800016-create-activity.js';
import { CreateBlockFilters1798588800058 } from './persistence/migrations/1798588800058-create-block-filters.js';
import { AddAuditPerson1798588800171 } from './persistence/migrations/1798588800171-add-audit-person.js';
import { CreateConsumerGroups1798588800180 } from './persistence/migrations/1798588800180-create-consumer-groups.js';
import { PeriodStore } from './persistence/period.store.js';
import { ReportListeners } from './persistence/report-listeners.js';
import { ReportStore } from './persistence/report.store.js';
import { SampleStore } from './persistence/sample.store.js';
import { TenantActivityStore } from './persistence/tenant-activity.store.js';
import { BlockFilters } from './reading/block-filters.js';
import { DeliveryModules } from './reading/delivery-modules.js';
import { GroupReadings } from './reading/group-readings.js';
import { NamesInTopics } from './reading/names-in-topics.js';
import { ReadableTopics } from './reading/readable-topics.js';
import { StoredEvents } from './reading/stored-events.js';
import { TopicPublishers } from './reading/topic-publishers.js';
import { TopicSizes } from './reading/topic-sizes.js';
import { VisibleSubscriptions } from './reading/visible-subscriptions.js';
import { DescribeDeliveries } from './use-cases/attempts/describe-deliveries.js';
import { ExpireAttempts } from './use-cases/attempts/expire-attempts.js';
import { FindDeliveries } from './use-cases/attempts/find-deliveries.js';
import { GetDelivery } from './use-cases/attempts/get-delivery.js';
import { ListAttempts } from './use-cases/attempts/list-attempts.js';
import { ListDeliveries } from './use-cases/attempts/list-deliveries.js';
import { LocateDeliveries } from './use-cases/attempts/locate-deliveries.js';
import { StoreReports } from './use-cases/attempts/store-reports.js';
import { SummarizeAttempts } from './use-cases/attempts/summarize-attempts.js';
import { ExpireAuditEntries } from './use-cases/audit/expire-audit-entries.js';
import { ListAuditEntries } from './use-cases/audit/list-audit-entries.js';
import { SaveReads } from './use-cases/audit/save-reads.js';
import { AwaitMessages } from './use-cases/await-messages.js';
import { BuildFilters } from './use-cases/blocks/build-filters.js';
import { ExcludeBlocks } from './use-cases/blocks/exclude-blocks.js';
import { FilterPartition } from './use-cases/blocks/filter-partition.js';
import { AssessTenants } from './use-cases/counters/assess-tenants.js';
import { GetCounts } from './use-cases/counters/get-counts.js';
import { GetOverview } from './use-cases/counters/get-overview.js';
import { GetSeries } from './use-cases/counters/get-series.js';
import { ListSubscriptionFigures } from './use-cases/counters/list-subscription-figures.js';
import { ListTopicFigures } from './use-cases/counters/list-topic-figures.js';
import { SampleEachMinute } from './use-cases/counters/sample-each-minute.js';
import { SampleTopics } from './use-cases/counters/sample-topics.js';
import { SelectCounters } from './use-cases/counters/select-counters.js';
import { SurveyBacklogs } from './use-cases/counters/survey-backlogs.js';
import { DrawMap } from './use-cases/draw-map.js';
import { AwaitEvents } from './use-cases/fate/await-events.js';
import { GetFate } from './use-cases/fate/get-fate.js';
import { ListEvents } from './use-cases/fate/list-events.js';
import { OpenWaits } from './use-cases/fate/open-waits.js';
import { SearchEvents } from './use-cases/fate/search-events.js';
import { GetRetention } from './use-cases/get-retention.js';
import { GroupMetrics } from './use-cases/groups/group-metrics.js';
import { MuteGroup } from './use-cases/groups/mute-group.js';
import { SampleGroups } from './use-cases/groups/sample-groups.js';
import { ShowGroups } from './use-cases/groups/show-groups.js';
import { AnnounceFailover } from './use-cases/notifications/announce-failover.js';
import { SendNotifications } from './use-cases/notifications/send-notifications.js';
import { CheckDeliveries } from './use-cases/timeline/check-deliveries.js';
import { GatherChain } from './use-cases/timeline/gather-chain.js';
import { GetTimeline } from './use-cases/timeline/get-timeline.js';
import { SurveyChains } from './use-cases/timeline/survey-chains.js';

/** Shows what happened: attempts, an event's fate, counters, consumer groups, the map, notifications and the audit log. */
@Module({
  imports: [
    ConsoleModule,
    DatabaseModule.forModule({
      module: 'activity',
      entities: [AuditEntity],
      migrations: [
        CreateTransport1798588800001,
        CreateActivity1798588800016,
        CreateTenantFence1798588800004,
        CreateBlockFilters1798588800058,
        AddAuditPerson1798588800171,
        CreateConsumerGroups1798588800180,
      ],
    }),
    SchemaRegistryModule,
    TransportModule.forModule({ module: 'activity', sendsRequests: true }),
  ],
  controllers: [
    AttemptsController,
    AuditHandlers,
    AuditLogController,
    RetentionController,
    LookupsHandlers,
    CountersController,
    EventDeliveriesController,
    PortalDeliveriesController,
    IncidentsHandlers,
    GroupsController,
    ListsController,
    MapController,
    EncryptionHandlers,
    TenantActivityHandlers,
    TimelinesController,
    WebhookDeliveriesController,
    DeliveriesHandlers,
    statusNoteHandlers(noteFateStatuses),
    tenantDeletionHandlers(clearActivity, CounterStore),
  ],
  providers: [
    // Attempts
    OpaqueIds,
    { provide: AttemptLog, useExisting: AttemptStore },
    AttemptStore,
    AwaitMessages,
    ExpireAttempts,
    DescribeDeliveries,
    FindDeliveries,
    GetDelivery,
    LocateDeliveries,
    ListDeliveries,
    ListAttempts,
    NamesInTopics,
    PeriodStore,
    ReportListeners,
    ReportReader,
    ReportStore,
    StoreReports,
    VisibleSubscriptions,
    GetRetention,
    // Audit log
    AuditStore,
    ExpireAuditEntries,
    ListAuditEntries,
    SaveReads,
    // Lookups
    SummarizeAttempts,
    BlockFilters,
    BlockStore,
    BuildFilters,
    ExcludeBlocks,
    FilterPartition,
    // Counters
    CounterStore,
    AssessTenants,
    GetOverview,
    GetCounts,
    GetSeries,
    LastDeliveryStore,
    ListSubscriptionFigures,
    ListTopicFigures,
    SampleEachMinute,
    SampleStore,
    SampleTopics,
    SelectCounters,
    SurveyBacklogs,
    TenantActivityStore,
    TopicSizes,
    // Fate
    statusWaiterFor('activity'),
    AwaitEvents,
    OpenWaits,
    DeliveryModules,
    ListEvents,
    SearchEvents,
    GetFate,
    ReadableTopics,
    StoredEvents,
    // Consumer groups
    EventSampler,
    GroupMetrics,
    GroupReadings,
    GroupStore,
    MuteGroup,
    SampleGroups,
    ShowGroups,
    // Map
    DrawMap,
    TopicPublishers,
    // Notifications
    IncidentStore,
    AnnounceFailover,
    SendNotifications,
    // Timelines
    CheckDeliveries,
    GatherChain,
    GetTimeline,
    SurveyChains,
  ],
})
export class ActivityModule {}
