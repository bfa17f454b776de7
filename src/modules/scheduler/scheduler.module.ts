import { Module } from '@nestjs/common';

import { DatabaseModule } from '#common/database/database.module.js';
import { CreateTransport1798228800001 } from '#kafka/transport/persistence/migrations/1798228800001-create-transport.js';
import { TransportModule } from '#kafka/transport/transport.module.js';

/** Publishes events later: once at a given time, or again and again by a schedule. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'scheduler',
      entities: [],
      migrations: [CreateTransport1798228800001],
    }),
    TransportModule.forModule({ module: 'scheduler', sendsRequests: true }),
  ],
})
export class SchedulerModule {}
