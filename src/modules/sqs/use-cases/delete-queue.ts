import { Injectable } from '@nestjs/common';

import { deleteTopic } from '#kafka/contracts/catalog.contracts.js';
import { deleteSubscription } from '#kafka/contracts/subscription-commands.contracts.js';
import type { Principal } from '#shared/auth/principal.js';
import { ownsTopic } from '../domain/queue.js';
import { Commands, expecting } from '../front/commands.js';
import { QueueDirectory } from '../front/queue-directory.js';

/** Deletes a queue. Its topic goes too, if CreateQueue has made it and no subscription is left. */
@Injectable()
export class DeleteQueue {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly commands: Commands,
  ) {}

  /** @throws SqsError, and the errors of the commands */
  async execute(principal: Principal, url: string): Promise<void> {
    const { subscription, topic, metadata } = await this.directory.requireCurrent(principal, url);
    await this.commands.send(principal, deleteSubscription, { id: subscription.id });
    if (principal.tenant === null && ownsTopic(metadata, topic))
      await this.commands
        .send(principal, deleteTopic, { name: subscription.topic, data: 'delete' })
        .catch(
          expecting(
            'CATALOG.TOPIC_HAS_SUBSCRIPTIONS',
            'CATALOG.TOPIC_NOT_MANAGED',
            'AUTH.TOPIC_FORBIDDEN',
          ),
        );
    await this.directory.catchUp();
  }
}
