import { Module } from '@nestjs/common';
import { batchRequests } from '#kafka/contracts/batches.contracts.js';
import { batchHealthReported } from '#kafka/contracts/health.contracts.js';
import { CreateTenantFence1798588800004 } from '#kits/auth/tenant-fence/persistence/migrations/1798588800004-create-tenant-fence.js';
import { SchemaRegistryModule } from '#kits/schema-registry/schema-registry.module.js';
import { SubscriptionKitModule } from '#kits/subscriptions/subscription-kit.module.js';
import { raiseEpochsIn } from '#lib/database/failover/heartbeat-table.js';
import { batchTables } from './persistence/batch-tables.js';
import { FileEntity, SubscriptionEntity } from './persistence/batch.entity.js';
import { jobEntities } from './persistence/jobs/job.entity.js';
import { freeSlices } from './persistence/jobs/slice.store.js';
import { BatchAdapter } from './pipeline/batch-adapter.js';

import { storeOf } from '#kits/subscriptions/persistence/kind.store.js';
import { JobsModule } from './jobs.module.js';
import { BatchesHandlers } from './kafka/batches.handlers.js';
import { FileStore } from './persistence/file.store.js';
import { CreateBatches1798588800015 } from './persistence/migrations/1798588800015-create-batches.js';
import { FileMetrics, PostgresProgressStore } from './persistence/progress.store.js';
import { RequestStore } from './persistence/request.store.js';
import { PipelineModule } from './pipeline/pipeline.module.js';
import { FileEngineFactory } from './pipeline/writing/file-engine-factory.js';
import { WritingProcess } from './pipeline/writing/writing-process.js';
import { FlushBatches } from './use-cases/flush-batches.js';
import { MarkFolders } from './use-cases/mark-folders.js';

/** Ranges of the log: the files of subscriptions of kind `batch`, and batch jobs. */
@Module({
  imports: [
    SubscriptionKitModule.forKind({
      module: 'batches',
      kind: 'batch',
      requests: batchRequests,
      healthReported: batchHealthReported,
      adapter: BatchAdapter,
      tables: batchTables,
      entities: [FileEntity, SubscriptionEntity, ...jobEntities],
      migrations: [CreateBatches1798588800015, CreateTenantFence1798588800004],
      afterFailover: (epoch) =>
        `${raiseEpochsIn('partitions', 'epoch', epoch)}; ${freeSlices(epoch)}`,
      imports: [PipelineModule, JobsModule, SchemaRegistryModule],
      controllers: [BatchesHandlers],
      providers: [
        ...[FileStore, RequestStore].map((each) => storeOf(each, 'batches')),
        FileMetrics,
        FlushBatches,
        MarkFolders,
        PostgresProgressStore,
        WritingProcess,
        FileEngineFactory,
      ],
    }),
  ],
})
export class BatchesModule {}
