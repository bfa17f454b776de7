import { Module } from '@nestjs/common';

import { sqsQueuesState } from '#kafka/contracts/sqs.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { tableSource } from '#kafka/transport/state/table-source.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { ingestClientFor } from '#kits/publishing/ingest-client.js';
import { WritingModule } from '#kits/publishing/writing/writing.module.js';
import { subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordLostChange } from '#kits/telemetry/audit/lost-changes.js';
import { cipherProvider } from '#lib/config/cipher.provider.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { AccessKeys } from './front/access-keys.js';
import { Commands } from './front/commands.js';
import { QueueDirectory } from './front/queue-directory.js';
import { QueuesClient } from './front/queues-client.js';
import { SqsMetrics } from './front/sqs-metrics.js';
import { Actions } from './http/actions.js';
import { SqsHttpRoute } from './http/sqs.controller.js';
import { DeletionHandlers } from './kafka/deletion.handlers.js';
import { MetadataEntity, metadataOf } from './persistence/metadata.entity.js';
import { MetadataStore } from './persistence/metadata.store.js';
import { CreateSqs1798588800019 } from './persistence/migrations/1798588800019-create-sqs.js';
import { MoveTaskEntity } from './persistence/move-task.entity.js';
import { MoveTaskStore } from './persistence/move-task.store.js';
import { ChangeQueue } from './use-cases/change-queue.js';
import { CreateQueue } from './use-cases/create-queue.js';
import { DescribeQueues } from './use-cases/describe-queues.js';
import { ManageMoveTasks } from './use-cases/manage-move-tasks.js';
import { MoveMessages } from './use-cases/move-messages.js';
import { ReceiveMessages } from './use-cases/receive-messages.js';
import { SendMessages } from './use-cases/send-messages.js';
import { SettleMessages } from './use-cases/settle-messages.js';

/** Lets the clients of Amazon SQS use Millrace's queues. It translates, and stores no message. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'sqs',
      entities: [MetadataEntity, MoveTaskEntity],
      migrations: [CreateTransport1798588800001, CreateSqs1798588800019],
    }),
    TransportModule.forModule({ module: 'sqs', sendsRequests: true }),
    WritingModule,
  ],
  controllers: [DeletionHandlers],
  providers: [
    ChangeQueue,
    CreateQueue,
    DescribeQueues,
    ManageMoveTasks,
    MoveMessages,
    ReceiveMessages,
    SendMessages,
    SettleMessages,
    AccessKeys,
    cipherProvider,
    Actions,
    Commands,
    MetadataStore,
    MoveTaskStore,
    QueueDirectory,
    QueuesClient,
    SqsHttpRoute,
    SqsMetrics,
    ...ingestClientFor('sqs'),
    tableSource(sqsQueuesState, MetadataEntity, metadataOf, (tx, change) =>
      recordLostChange(
        tx,
        change,
        subjectOf('subscription', { ...change.state, topic: change.state.id, tenant: null }),
        { fields: ['sqs'] },
      ),
    ),
  ],
})
export class SqsModule {}
