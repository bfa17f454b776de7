import { Module } from '@nestjs/common';

import { DatabaseModule } from '../../database/database.module.js';
import { PlaceNames } from '../../delivery/place-names.js';
import { transportMigrations } from '../../kafka/transport/persistence/transport-migrations.js';
import { TransportModule } from '../../kafka/transport/transport.module.js';
import { destinationProviders } from './destinations/file-destinations.js';
import { CreateDirectoryMarkers1798170300000 } from './persistence/migrations/1798170300000-create-directory-markers.js';

/** Ranges of the log: the files of subscriptions of kind `batch`, and batch jobs. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'batches',
      entities: [],
      migrations: [...transportMigrations, CreateDirectoryMarkers1798170300000],
    }),
    TransportModule.forModule({ module: 'batches' }),
  ],
  controllers: [],
  providers: [PlaceNames, ...destinationProviders],
})
export class BatchesModule {}
