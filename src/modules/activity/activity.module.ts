import { Module } from '@nestjs/common';

import { noteActivityStatuses } from '#kafka/contracts/activity.contracts.js';
import { clearActivity } from '#kafka/contracts/tenant-deletion.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { OpaqueIds } from '#kits/auth/portal/opaque-ids.js';
import { tenantDeletionHandlers } from '#kits/auth/tenant-fence/kafka/tenant-deletion.handlers.js';
import { CreateTenantFence1798588800004 } from '#kits/auth/tenant-fence/persistence/migrations/1798588800004-create-tenant-fence.js';
import { SchemaRegistryModule } from '#kits/schema-registry/schema-registry.module.js';
import { statusNoteHandlers } from '#kits/status-waits/kafka/status-note.handlers.js';
import { statusWaiterFor } from '#kits/status-waits/status-waiter.js';
import { EventSampler } from '#kits/subscriptions/health/event-sampler.js';
import { cipherProvider } from '#lib/config/cipher.provider.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { AttemptLog } from './attempts/domain/attempt.js';
import { AttemptsController } from './attempts/http/attempts.controller.js';
import { PortalDeliveriesController } from './attempts/http/portal.controller.js';
import { RetentionController } from './attempts/http/retention.controller.js';
import { WebhookDeliveriesController } from './attempts/http/webhook-deliveries.controller.js';
import { DeliveriesHandlers } from './attempts/kafka/deliveries.handlers.js';
import { EncryptionHandlers } from './attempts/kafka/encryption.handlers.js';
import { ReportReader } from './attempts/kafka/report-reader.js';
import { AttemptStore } from './attempts/persistence/attempt.store.js';
import { PeriodStore } from './attempts/persistence/period.store.js';
import { ReportListeners } from './attempts/persistence/report-listeners.js';
import { ReportStore } from './attempts/persistence/report.store.js';
import { NamesInTopics } from './attempts/reading/names-in-topics.js';
import { AwaitMessages } from './attempts/use-cases/await-messages.js';
import { DescribeDeliveries } from './attempts/use-cases/describe-deliveries.js';
import { ExpireAttempts } from './attempts/use-cases/expire-attempts.js';
import { FindDeliveries } from './attempts/use-cases/find-deliveries.js';
import { GetDelivery } from './attempts/use-cases/get-delivery.js';
import { GetRetention } from './attempts/use-cases/get-retention.js';
import { ListAttempts } from './attempts/use-cases/list-attempts.js';
import { ListDeliveries } from './attempts/use-cases/list-deliveries.js';
import { LocateDeliveries } from './attempts/use-cases/locate-deliveries.js';
import { StoreReports } from './attempts/use-cases/store-reports.js';
import { SummarizeAttempts } from './attempts/use-cases/summarize-attempts.js';
import { AuditLogController } from './audit/http/audit-log.controller.js';
import { AuditHandlers } from './audit/kafka/audit.handlers.js';
import { AuditEntity } from './audit/persistence/audit.entity.js';
import { AuditStore } from './audit/persistence/audit.store.js';
import { ExpireAuditEntries } from './audit/use-cases/expire-audit-entries.js';
import { ListAuditEntries } from './audit/use-cases/list-audit-entries.js';
import { SaveReads } from './audit/use-cases/save-reads.js';
import { ConsoleModule } from './console/console.module.js';
import { CountersController } from './counters/http/counters.controller.js';
import { ListsController } from './counters/http/lists.controller.js';
import { TenantActivityHandlers } from './counters/kafka/tenant-activity.handlers.js';
import { CounterStore } from './counters/persistence/counter.store.js';
import { LastDeliveryStore } from './counters/persistence/last-delivery.store.js';
import { SampleStore } from './counters/persistence/sample.store.js';
import { TenantActivityStore } from './counters/persistence/tenant-activity.store.js';
import { TopicSizes } from './counters/reading/topic-sizes.js';
import { AssessTenants } from './counters/use-cases/assess-tenants.js';
import { GetCounts } from './counters/use-cases/get-counts.js';
import { GetOverview } from './counters/use-cases/get-overview.js';
import { GetRates } from './counters/use-cases/get-rates.js';
import { GetSeries } from './counters/use-cases/get-series.js';
import { ListSubscriptionFigures } from './counters/use-cases/list-subscription-figures.js';
import { ListTopicFigures } from './counters/use-cases/list-topic-figures.js';
import { SampleEachMinute } from './counters/use-cases/sample-each-minute.js';
import { SampleTopics } from './counters/use-cases/sample-topics.js';
import { SelectCounters } from './counters/use-cases/select-counters.js';
import { SurveyBacklogs } from './counters/use-cases/survey-backlogs.js';
import { EventDeliveriesController } from './events/http/event-deliveries.controller.js';
import { StoredEvents } from './events/reading/stored-events.js';
import { AwaitEvents } from './events/use-cases/await-events.js';
import { GetEventDeliveries } from './events/use-cases/get-event-deliveries.js';
import { ListEvents } from './events/use-cases/list-events.js';
import { OpenWaits } from './events/use-cases/open-waits.js';
import { SearchEvents } from './events/use-cases/search-events.js';
import { GroupsController } from './groups/http/groups.controller.js';
import { GroupStore } from './groups/persistence/group.store.js';
import { GroupQueues } from './groups/reading/group-queues.js';
import { GroupReadings } from './groups/reading/group-readings.js';
import { GroupMetrics } from './groups/use-cases/group-metrics.js';
import { MuteGroup } from './groups/use-cases/mute-group.js';
import { SampleGroups } from './groups/use-cases/sample-groups.js';
import { ShowGroups } from './groups/use-cases/show-groups.js';
import { LookupsHandlers } from './lookups/kafka/lookups.handlers.js';
import { BlockStore } from './lookups/persistence/block.store.js';
import { BlockFilters } from './lookups/reading/block-filters.js';
import { BuildFilters } from './lookups/use-cases/build-filters.js';
import { ExcludeBlocks } from './lookups/use-cases/exclude-blocks.js';
import { FilterPartition } from './lookups/use-cases/filter-partition.js';
import { MapController } from './map/http/map.controller.js';
import { MapHandlers } from './map/kafka/map.handlers.js';
import { TopicPublishers } from './map/reading/topic-publishers.js';
import { DrawMap } from './map/use-cases/draw-map.js';
import { IncidentsHandlers } from './notifications/kafka/incidents.handlers.js';
import { IncidentStore } from './notifications/persistence/incident.store.js';
import { AnnounceFailover } from './notifications/use-cases/announce-failover.js';
import { SendNotifications } from './notifications/use-cases/send-notifications.js';
import { CreateActivity1798588800016 } from './persistence/migrations/1798588800016-create-activity.js';
import { AddMutePatterns1798588800211 } from './persistence/migrations/1798588800211-add-mute-patterns.js';
import { DeliveryModules } from './reading/delivery-modules.js';
import { ReadableTopics } from './reading/readable-topics.js';
import { VisibleSubscriptions } from './reading/visible-subscriptions.js';
import { TimelinesController } from './timelines/http/timelines.controller.js';
import { CheckDeliveries } from './timelines/use-cases/check-deliveries.js';
import { GatherChain } from './timelines/use-cases/gather-chain.js';
import { GetTimeline } from './timelines/use-cases/get-timeline.js';
import { SurveyChains } from './timelines/use-cases/survey-chains.js';

/**
 * Shows what happened: attempts, an event's deliveries, counters, consumer groups, the map,
 * notifications and the audit log.
 */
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
        AddMutePatterns1798588800211,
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
    MapHandlers,
    statusNoteHandlers(noteActivityStatuses),
    tenantDeletionHandlers(clearActivity, CounterStore),
  ],
  providers: [
    // Attempts
    OpaqueIds,
    cipherProvider,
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
    GetRates,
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
    // An event's deliveries
    statusWaiterFor('activity'),
    AwaitEvents,
    OpenWaits,
    DeliveryModules,
    ListEvents,
    SearchEvents,
    GetEventDeliveries,
    ReadableTopics,
    StoredEvents,
    // Consumer groups
    EventSampler,
    GroupMetrics,
    GroupQueues,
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
