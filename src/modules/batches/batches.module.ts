import { Module } from '@nestjs/common';

import { DatabaseModule } from '../../database/database.module.js';
import { PlaceNames } from '../../delivery/place-names.js';
import { transportMigrations } from '../../kafka/transport/persistence/transport-migrations.js';
import { TransportModule } from '../../kafka/transport/transport.module.js';
import { spoolProvider } from './spool/spool.provider.js';

/** Ranges of the log: the files of subscriptions of kind `batch`, and batch jobs. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'batches',
      entities: [],
      migrations: [...transportMigrations],
    }),
    TransportModule.forModule({ module: 'batches' }),
  ],
  controllers: [],
  providers: [PlaceNames, spoolProvider],
})
export class BatchesModule {}
