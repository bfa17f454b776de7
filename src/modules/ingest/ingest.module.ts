import { Module } from '@nestjs/common';

import { clearSchemaFaults } from '#kafka/contracts/tenant-deletion.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { tenantDeletionHandlers } from '#kits/auth/tenant-fence/kafka/tenant-deletion.handlers.js';
import { CreateTenantFence1798588800004 } from '#kits/auth/tenant-fence/persistence/migrations/1798588800004-create-tenant-fence.js';
import { CompiledSchemas } from '#kits/publishing/compiled-schemas.js';
import { EventRoutes } from '#kits/publishing/event-routes.js';
import { RecordSchemas } from '#kits/publishing/record-schemas.js';
import { TopicRules } from '#kits/publishing/topic-rules.js';
import { WritingModule } from '#kits/publishing/writing/writing.module.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { PublishHttpRoute } from './http/publish.controller.js';
import { SchemaFaultsController } from './http/schema-faults.controller.js';
import { PublishHandlers } from './kafka/publish.handlers.js';
import { StoreHandlers } from './kafka/store.handlers.js';
import { CreateIngest1798588800012 } from './persistence/migrations/1798588800012-create-ingest.js';
import { CheckRecords1798588800302 } from './persistence/migrations/1798588800302-check-records.js';
import { PostgresReservationStore } from './persistence/reservation.store.js';
import { SchemaFaultEntity } from './persistence/schema-fault.entity.js';
import { SchemaFaultStore } from './persistence/schema-fault.store.js';
import { TopicLogs } from './publishing/deduplication/topic-logs.js';
import { CheckRecords } from './use-cases/check-records.js';
import { CountSchemaFaults } from './use-cases/count-schema-faults.js';
import { DropRepeatedCalls } from './use-cases/drop-repeated-calls.js';
import { ExpireReservations } from './use-cases/expire-reservations.js';
import { LimitReservations } from './use-cases/limit-reservations.js';
import { LimitTenantRates } from './use-cases/limit-tenant-rates.js';
import { ListSchemaFaults } from './use-cases/list-schema-faults.js';
import { PublishEachEvent } from './use-cases/publish-each-event.js';
import { PublishEvents } from './use-cases/publish-events.js';
import { StoreEntries } from './use-cases/store-entries.js';
import { StoreOnce } from './use-cases/store-once.js';

/** Publishes events and counts their schema faults. Only deduplicated publishing needs the database. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'ingest',
      entities: [SchemaFaultEntity],
      migrations: [
        CreateTransport1798588800001,
        CreateIngest1798588800012,
        CreateTenantFence1798588800004,
        CheckRecords1798588800302,
      ],
    }),
    TransportModule.forModule({ module: 'ingest' }),
    WritingModule,
  ],
  controllers: [
    PublishHandlers,
    StoreHandlers,
    SchemaFaultsController,
    tenantDeletionHandlers(clearSchemaFaults, SchemaFaultStore),
  ],
  providers: [
    CompiledSchemas,
    TopicRules,
    StoreEntries,
    PublishEvents,
    PublishEachEvent,
    StoreOnce,
    DropRepeatedCalls,
    TopicLogs,
    PostgresReservationStore,
    ExpireReservations,
    LimitReservations,
    LimitTenantRates,
    EventRoutes,
    PublishHttpRoute,
    CountSchemaFaults,
    RecordSchemas,
    CheckRecords,
    ListSchemaFaults,
    SchemaFaultStore,
  ],
})
export class IngestModule {}
