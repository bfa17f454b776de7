import { Module } from '@nestjs/common';

import { DeliveryModule } from '../../delivery/delivery.module.js';
import { queueRequests } from '../../kafka/contracts/queues.contracts.js';
import { PurgeController } from './http/purge.controller.js';
import { QueuesController } from './http/queues.controller.js';
import { QueueDirectory } from './queue-directory.js';
import { QueuePolicies } from './queue-policies.js';
import { PeekMessages } from './use-cases/peek-messages.js';
import { PurgeQueue } from './use-cases/purge-queue.js';
import { ReceiveMessages } from './use-cases/receive-messages.js';
import { ReportResults } from './use-cases/report-results.js';

/** Subscriptions of kind `queue`: workers share the events, each of which is leased to one worker. */
@Module({
  imports: [
    DeliveryModule.forKind({
      module: 'queues',
      kind: 'queue',
      requests: queueRequests,
      mode: { policies: QueuePolicies },
      controllers: [PurgeController, QueuesController],
      providers: [
        PeekMessages,
        PurgeQueue,
        QueueDirectory,
        QueuePolicies,
        ReceiveMessages,
        ReportResults,
      ],
    }),
  ],
})
export class QueuesModule {}
