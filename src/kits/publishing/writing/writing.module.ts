import { Module } from '@nestjs/common';

import { CountTenantEvents } from './count-tenant-events.js';
import { EventWriter } from './event-writer.js';
import { PublishMetrics } from './publish-metrics.js';

/** Provides one EventWriter to the modules of a process, so that they count in the same series. */
@Module({
  providers: [EventWriter, PublishMetrics, CountTenantEvents],
  exports: [EventWriter, PublishMetrics],
})
export class WritingModule {}
