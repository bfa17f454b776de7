import { join } from 'node:path';

import { Module } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { FilesDefinitions } from '#kits/file-settings/files-definitions.js';
import { cipherProvider } from '#lib/config/cipher.provider.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { Quotas } from '#lib/quota/quotas.js';
import { DESTINATIONS, SPOOL } from '../domain/ports.js';
import { MarkerStore } from '../persistence/marker.store.js';
import { FileDestinations } from './destinations/file-destinations.js';
import { DiskSpool } from './spool/disk-spool.js';

const openSpool = ({ dataDir }: ConfigType<typeof storageConfig>, quotas: Quotas): DiskSpool =>
  new DiskSpool(join(dataDir, 'spool'), quotas.of('spool_bytes'));

/** The spool and the destinations, which subscriptions and exports share. */
@Module({
  providers: [
    { provide: SPOOL, inject: [storageConfig.KEY, Quotas], useFactory: openSpool },
    { provide: DESTINATIONS, useClass: FileDestinations },
    FilesDefinitions,
    cipherProvider,
    MarkerStore,
  ],
  exports: [SPOOL, DESTINATIONS, FilesDefinitions],
})
export class PipelineModule {}
