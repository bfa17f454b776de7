import { Module } from '@nestjs/common';

import { clearJobs } from '#kafka/contracts/tenant-deletion.contracts.js';
import { tenantDeletionHandlers } from '#kits/auth/tenant-fence/kafka/tenant-deletion.handlers.js';
import { SchemaRegistryModule } from '#kits/schema-registry/schema-registry.module.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { cipherProvider } from '#lib/config/cipher.provider.js';
import { JobsController } from './http/jobs.controller.js';
import { JobWorkersController } from './http/workers.controller.js';
import { JobsHandlers } from './kafka/jobs.handlers.js';
import { ExportStore } from './persistence/jobs/export.store.js';
import { JobStore } from './persistence/jobs/job.store.js';
import { SliceStore } from './persistence/jobs/slice.store.js';
import { ExportFiles } from './pipeline/exporting/export-files.js';
import { ExportRunner, ExportWorker } from './pipeline/exporting/export-runner.js';
import { PipelineModule } from './pipeline/pipeline.module.js';
import { JobLog } from './pipeline/reading/job-log.js';
import { CreateJob } from './use-cases/jobs/create-job.js';
import { ExpireJobs } from './use-cases/jobs/expire-jobs.js';
import { ManageJobs } from './use-cases/jobs/manage-jobs.js';
import { ReencryptJobs } from './use-cases/jobs/reencrypt-jobs.js';
import { WorkOnSlice } from './use-cases/jobs/work-on-slice.js';

/** Batch jobs: a fixed range of a topic, cut into slices for workers or for an export. */
@Module({
  imports: [PipelineModule, SchemaRegistryModule],
  controllers: [
    JobsController,
    JobWorkersController,
    JobsHandlers,
    tenantDeletionHandlers(clearJobs, ManageJobs),
  ],
  providers: [
    ManageJobs,
    CreateJob,
    ExpireJobs,
    ExportFiles,
    ExportRunner,
    ExportStore,
    ExportWorker,

    JobLog,
    JobStore,
    LogPositions,
    ReencryptJobs,
    cipherProvider,
    SliceStore,
    WorkOnSlice,
  ],
})
export class JobsModule {}
