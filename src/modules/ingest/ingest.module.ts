import { Module } from '@nestjs/common';

import { DatabaseModule } from '#common/database/database.module.js';
import { CreateTransport1798228800001 } from '#kafka/transport/persistence/migrations/1798228800001-create-transport.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { EventRoutes } from '#shared/ingest/event-routes.js';
import { PublishHttpRoute } from './http/publish.controller.js';
import { SchemaFaultsController } from './http/schema-faults.controller.js';
import { PublishHandlers } from './kafka/publish.handlers.js';
import { StoreHandlers } from './kafka/store.handlers.js';
import { CreateIngest1798228800012 } from './persistence/migrations/1798228800012-create-ingest.js';
import { SchemaFaultStore } from './persistence/schema-fault.store.js';
import { CompiledSchemas } from './publishing/compiled-schemas.js';
import { PublishMetrics } from './publishing/publish-metrics.js';
import { TopicRules } from './publishing/topic-rules.js';
import { CheckEvents } from './use-cases/check-events.js';
import { CountSchemaFaults } from './use-cases/count-schema-faults.js';
import { CountTenantEvents } from './use-cases/count-tenant-events.js';
import { ListSchemaFaults } from './use-cases/list-schema-faults.js';
import { PublishEvents } from './use-cases/publish-events.js';
import { StoreEntries } from './use-cases/store-entries.js';

/** Publishes events and counts their schema faults. Publishing does not need the database. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'ingest',
      entities: [],
      migrations: [CreateTransport1798228800001, CreateIngest1798228800012],
    }),
    TransportModule.forModule({ module: 'ingest' }),
  ],
  controllers: [PublishHandlers, StoreHandlers, SchemaFaultsController],
  providers: [
    CompiledSchemas,
    TopicRules,
    CheckEvents,
    StoreEntries,
    PublishMetrics,
    PublishEvents,
    EventRoutes,
    PublishHttpRoute,
    CountSchemaFaults,
    CountTenantEvents,
    ListSchemaFaults,
    SchemaFaultStore,
  ],
})
export class IngestModule {}
