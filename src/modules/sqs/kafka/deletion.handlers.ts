import { Controller, Logger } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { topicDeleted } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionDeleted } from '#kafka/contracts/subscriptions.contracts.js';
import { HandlesEvent } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import type { SubscriptionLifecycle } from '#model/subscriptions/subscription-state.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { MetadataStore } from '../persistence/metadata.store.js';
import { MoveTaskStore } from '../persistence/move-task.store.js';

/** Deletes the rows of queues that are gone, however they were deleted. */
@Controller()
export class DeletionHandlers {
  private readonly logger = new Logger('SQS');

  constructor(
    private readonly directory: QueueDirectory,
    private readonly metadata: MetadataStore,
    private readonly tasks: MoveTaskStore,
  ) {}

  /** A row stays as long as the topic that CreateQueue has made, which a new queue may use again. */
  @HandlesEvent(subscriptionDeleted, 'sqs')
  async onSubscriptionDeleted(
    @Payload() { uid, id, kind, topic }: SubscriptionLifecycle,
    @Ctx() { transaction }: MessageContext,
  ): Promise<void> {
    if (kind !== 'queue') return;
    // DeleteQueue cannot prevent this over REST, or for sources that its caller does not see.
    const sources = this.directory.sourcesLeftBy({ uid, topic });
    if (sources.length > 0)
      this.logger.warn(
        `The queue ${id} was deleted, so the dead letters of ${sources.join(', ')} reach no queue. Create a queue on the topic ${topic}, or remove their RedrivePolicy (deadLetterTopic).`,
      );
    await this.tasks.removeAll(transaction.manager, uid);
    await this.metadata.removeIf(
      transaction,
      id,
      (row) => row.subscriptionUid === uid && row.topicUid === null,
    );
  }

  @HandlesEvent(topicDeleted, 'sqs')
  onTopicDeleted(
    @Payload() { uid, name }: { uid: string; name: string },
    @Ctx() { transaction }: MessageContext,
  ): Promise<void> {
    return this.metadata.removeIf(transaction, name, (row) => row.topicUid === uid);
  }
}
