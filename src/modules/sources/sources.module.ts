import { Module } from '@nestjs/common';

import { DatabaseModule } from '#common/database/database.module.js';
import { CreateTransport1798228800001 } from '#kafka/transport/persistence/migrations/1798228800001-create-transport.js';
import { TransportModule } from '#kafka/transport/transport.module.js';

/** Receives the webhooks of providers, verifies them, and publishes them as events. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'sources',
      entities: [],
      migrations: [CreateTransport1798228800001],
    }),
    TransportModule.forModule({ module: 'sources', sendsRequests: true }),
  ],
})
export class SourcesModule {}
