import { Module } from '@nestjs/common';

import { clearScheduler } from '#kafka/contracts/tenant-deletion.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { tenantDeletionHandlers } from '#kits/auth/tenant-fence/kafka/tenant-deletion.handlers.js';
import { CreateTenantFence1798588800004 } from '#kits/auth/tenant-fence/persistence/migrations/1798588800004-create-tenant-fence.js';
import { EventRoutes } from '#kits/publishing/event-routes.js';
import { ingestClientFor } from '#kits/publishing/ingest-client.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { SchedulerMetrics } from './dispatching/scheduler-metrics.js';
import { ScheduleEventsRoute } from './http/schedule-events.controller.js';
import { ScheduledEventsController } from './http/scheduled-events.controller.js';
import { SchedulesController } from './http/schedules.controller.js';
import { SchedulerHandlers } from './kafka/scheduler.handlers.js';
import { DueEventStore } from './persistence/due-event.store.js';
import { KnownTopics } from './persistence/known-topics.js';
import { CreateScheduler1798588800017 } from './persistence/migrations/1798588800017-create-scheduler.js';
import { FillAliases1798588800235 } from './persistence/migrations/1798588800235-fill-aliases.js';
import { InspectedSchedule, ScheduleEntity } from './persistence/schedule.entity.js';
import { ScheduleStore } from './persistence/schedule.store.js';
import { ScheduledEventStore } from './persistence/scheduled-event.store.js';
import { ChangeScheduledEvent } from './use-cases/change-scheduled-event.js';
import { ClearDeletedTopics } from './use-cases/clear-deleted-topics.js';
import { ClearTenant } from './use-cases/clear-tenant.js';
import { DispatchEvents } from './use-cases/dispatch-events.js';
import { ExpireFailedEvents } from './use-cases/expire-failed-events.js';
import { FindScheduledEvents } from './use-cases/find-scheduled-events.js';
import { FollowClock } from './use-cases/follow-clock.js';
import { ForgetOldEvents } from './use-cases/forget-old-events.js';
import { ManageSchedules } from './use-cases/manage-schedules.js';
import { PublishDueEvents } from './use-cases/publish-due-events.js';
import { PutSchedule } from './use-cases/put-schedule.js';
import { RunSchedules } from './use-cases/run-schedules.js';
import { ScheduleEvents } from './use-cases/schedule-events.js';
import { StoreScheduledEvents } from './use-cases/store-scheduled-events.js';
import { StoreSteps } from './use-cases/store-steps.js';

/** Publishes events later: once at a given time, or again and again by a schedule. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'scheduler',
      entities: [InspectedSchedule, ScheduleEntity],
      migrations: [
        CreateTransport1798588800001,
        CreateScheduler1798588800017,
        FillAliases1798588800235,
        CreateTenantFence1798588800004,
      ],
    }),
    TransportModule.forModule({ module: 'scheduler', sendsRequests: true }),
  ],
  controllers: [
    ScheduledEventsController,
    SchedulesController,
    SchedulerHandlers,
    tenantDeletionHandlers(clearScheduler, ClearTenant),
  ],
  providers: [
    ...ingestClientFor('scheduler'),
    EventRoutes,
    ScheduleEventsRoute,
    ScheduleEvents,
    StoreScheduledEvents,
    FindScheduledEvents,
    ChangeScheduledEvent,
    DispatchEvents,
    PublishDueEvents,
    FollowClock,
    ExpireFailedEvents,
    ForgetOldEvents,
    SchedulerMetrics,
    ScheduledEventStore,
    DueEventStore,
    PutSchedule,
    ManageSchedules,
    RunSchedules,
    StoreSteps,
    ScheduleStore,
    ClearTenant,
    ClearDeletedTopics,
    KnownTopics,
  ],
})
export class SchedulerModule {}
