import { Global, Module } from '@nestjs/common';

import { TransportCoreModule } from '#kafka/transport/transport-core.module.js';
import { ReportTopic } from './report-topic.js';
import { Reporter } from './reporter.js';

/** Provides the process's Reporter to all its modules. */
@Global()
@Module({
  imports: [TransportCoreModule],
  providers: [Reporter, ReportTopic],
  exports: [Reporter, ReportTopic],
})
export class ReportsModule {}
