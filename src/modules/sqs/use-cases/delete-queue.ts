import { Injectable } from '@nestjs/common';

import { deleteTopic, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import { deleteSubscription } from '#kafka/contracts/subscription-commands.contracts.js';
import { seesTopic } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { ownsTopic } from '../domain/queue.js';
import { invalid } from '../domain/sqs.errors.js';
import { Commands, expecting } from '../front/commands.js';
import { QueueDirectory } from '../front/queue-directory.js';

const mayDelete = (principal: Principal, { name, managed }: TopicState): boolean =>
  managed && principal.tenant === null && seesTopic(principal, name);

/** Deletes a queue. Its topic goes too, if CreateQueue has made it and no subscription is left. */
@Injectable()
export class DeleteQueue {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly commands: Commands,
  ) {}

  /** @throws SqsError, and the errors of the commands */
  async execute(principal: Principal, url: string): Promise<void> {
    const queue = await this.directory.requireCurrent(principal, url);
    const { subscription, topic, metadata } = queue;
    const deletesTopic =
      this.directory.neighboursOf(queue).length === 0 &&
      ownsTopic(metadata, topic) &&
      mayDelete(principal, topic!);
    const [source] = this.directory
      .sourcesLeftBy(subscription)
      .flatMap((id) => this.directory.find(principal, id) ?? []);
    // Without the topic, dead letters wait in their queue. With it, they would reach no queue.
    if (source && !deletesTopic)
      throw invalid(
        `The dead letters of ${source.name} would reach no queue. Remove its RedrivePolicy first.`,
      );
    await this.commands.send(principal, deleteSubscription, { id: subscription.id });
    if (deletesTopic)
      await this.commands
        .send(principal, deleteTopic, { name: subscription.topic, data: 'delete' })
        .catch(expecting('CATALOG.TOPIC_HAS_SUBSCRIPTIONS'));
    await this.directory.catchUp();
  }
}
