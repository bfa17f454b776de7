import { Injectable } from '@nestjs/common';

import { deleteTopic, putTopic } from '#kafka/contracts/catalog.contracts.js';
import {
  updateSubscription,
  deleteSubscription,
} from '#kafka/contracts/subscription-commands.contracts.js';
import { requireTopic, seesTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { expecting } from '#lib/errors/error-code.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  checkAttributes,
  checkTags,
  invalidAttribute,
  requireDelayWithin,
  settingsFor,
  withChanges,
  type Attributes,
} from '../domain/queue-attributes.js';
import { ownsTopic } from '../domain/queue.js';
import { invalid, missing } from '../domain/sqs.errors.js';
import { Commands } from '../front/commands.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient } from '../front/queues-client.js';
import { MetadataStore } from '../persistence/metadata.store.js';

const mayDelete = (principal: Principal, { name }: TopicState): boolean =>
  principal.tenant === null && seesTopic(principal, name);

/** Changes, purges and deletes a queue. Every method throws SqsError for wrong input. */
@Injectable()
export class ChangeQueue {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly commands: Commands,
    private readonly store: MetadataStore,
    private readonly queues: QueuesClient,
  ) {}

  /** It checks all attributes first. After an outage some may be set: a repeat sets the rest. */
  async setAttributes(principal: Principal, url: string, given: Attributes): Promise<void> {
    const queue = await this.directory.requireCurrent(principal, url);
    const { id, topic, tenant, settings } = queue.subscription;
    const changes = { ...checkAttributes(given, queue.isFifo) };
    // A queue from REST may limit its deliveries without a policy.
    if (changes['RedrivePolicy'] === '' && !settings.deadLetterTopic)
      delete changes['RedrivePolicy'];
    const target = this.directory.requireTarget(principal, { ...queue, topic, tenant }, changes);
    const patch = { queue: settingsFor(changes, target) };
    const stored = queue.topic?.retentionSeconds ?? -1;
    const present = stored < 0 ? Infinity : stored;
    const retentionSeconds = Number(changes['MessageRetentionPeriod'] ?? present);
    requireDelayWithin(patch.queue.delaySeconds ?? settings.delaySeconds, retentionSeconds);
    if (retentionSeconds !== present) {
      if (!ownsTopic(queue.metadata, queue.topic))
        throw invalidAttribute(
          'MessageRetentionPeriod',
          `It would apply to all readers of the topic "${topic}". Change that topic's retentionSeconds.`,
        );
      requireTopic(principal, topic);
    }
    const setRetention = () =>
      this.commands.send(principal, putTopic, {
        name: topic,
        topic: { retentionSeconds },
        adopt: false,
      });
    // The delay must fit into the retention at each moment.
    if (retentionSeconds > present) await setRetention();
    if (Object.keys(patch.queue).length > 0)
      await this.commands.send(principal, updateSubscription, { id, patch });
    if (retentionSeconds < present) await setRetention();
    await this.store.change(queue, ({ attributes }) => ({
      attributes: withChanges(attributes, changes),
    }));
    await this.directory.catchUp();
  }

  async tag(principal: Principal, url: string, added: Attributes = {}): Promise<void> {
    const queue = await this.directory.requireCurrent(principal, url);
    if (Object.keys(added).length === 0) throw missing('Tags');
    await this.store.change(queue, ({ tags }) => ({
      tags: checkTags(queue.name, { ...tags, ...added }),
    }));
  }

  async untag(principal: Principal, url: string, keys: readonly string[] = []): Promise<void> {
    const queue = await this.directory.requireCurrent(principal, url);
    if (keys.length === 0)
      throw invalid('Tag keys must be between 1 and 128 characters in length.');
    await this.store.change(queue, ({ tags }) => ({
      tags: Object.fromEntries(Object.entries(tags).filter(([key]) => !keys.includes(key))),
    }));
  }

  /**
   * Deletes all messages of a queue. As in SQS, a FIFO queue then takes the same ones again.
   * @throws the errors of `QueueDirectory.require`, and of a request
   */
  async purge(principal: Principal, url: string): Promise<void> {
    const queue = await this.directory.require(principal, url);
    await this.queues.purge(principal, queue.subscription.uid);
    if (!queue.isFifo) return;
    await this.store.change(queue, ({ purges }) => ({ purges: purges + 1 }));
    await this.directory.catchUp();
  }

  /**
   * Deletes a queue. Its topic goes too, if CreateQueue has made it and no subscription is left.
   * @throws SqsError, and the errors of the commands
   */
  async delete(principal: Principal, url: string): Promise<void> {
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
        .send(principal, deleteTopic, {
          name: subscription.topic,
          data: 'delete',
          force: Boolean(source),
        })
        .catch(
          expecting('TOPICS.HAS_SUBSCRIPTIONS', 'TOPICS.HAS_UNDELIVERED', 'TOPICS.HAS_DEPENDENTS'),
        );
    await this.directory.catchUp();
  }
}
