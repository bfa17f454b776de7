import { Injectable } from '@nestjs/common';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { countSubscriptions } from '#kafka/contracts/subscriptions.contracts.js';
import { findUndelivered } from '#kafka/contracts/webhooks.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectRequestClient, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, topicSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import {
  CatalogReadOnly,
  DataDeleteRequired,
  TopicHasSubscriptions,
  TopicHasUndelivered,
  TopicNotManaged,
} from '../domain/catalog.errors.js';
import type { Topic } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';
import { TopicIntents } from '../provisioning/topic-intents.js';
import { CheckDependents } from './check-dependents.js';

/** Options of a deletion. */
export interface DeleteTopicOptions {
  readonly deleteData: boolean;
  /** Whether to delete it although something publishes to it. */
  readonly force?: boolean;
  readonly ifMatch?: string;
}

/** Deletes a managed topic with its events, or removes an adopted one from the catalog. */
@Injectable()
export class DeleteTopic {
  constructor(
    private readonly topics: TopicStore,
    private readonly intents: TopicIntents,
    private readonly dependents: CheckDependents,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @InjectRequestClient('catalog') private readonly requests: RequestClient,
  ) {}

  /**
   * @throws TopicNotFound, DataDeleteRequired, TopicNotManaged, TopicHasSubscriptions, TopicHasUndelivered
   * @throws TopicHasDependents; RequestTimedOut if a module that may use the topic does not respond
   */
  async execute(principal: Principal, name: string, options: DeleteTopicOptions): Promise<void> {
    requireTopic(principal, name);
    if (principal.tenant !== null) throw new CatalogReadOnly();
    const found = await this.topics.find(name);
    const topic = found && (await this.intents.finish(found));
    if (topic === undefined) throw new TopicNotFound(name);
    requireIfMatch(options.ifMatch, topic);
    requireConfirmation(topic, options.deleteData);
    await this.requireNoSubscriptions(topic);
    if (!options.force) await this.dependents.beforeDeletion(topic);
    if (topic.managed) await this.deleteWithData(principal, topic, options);
    else await this.forget(principal, topic, options);
  }

  private async requireNoSubscriptions({
    uid,
    name,
    portal,
    portalBoundary,
  }: Topic): Promise<void> {
    const { count, wasRemoved } = await this.requests.request(countSubscriptions, {
      topicUid: uid,
    });
    if (count > 0) throw new TopicHasSubscriptions(name, count, portal || Boolean(portalBoundary));
    if (!wasRemoved) return;
    const { ids } = await this.requests.request(findUndelivered, { topicUid: uid });
    if (ids.length > 0) throw new TopicHasUndelivered(name, ids);
  }

  private async deleteWithData(
    principal: Principal,
    topic: Topic,
    { ifMatch }: DeleteTopicOptions,
  ): Promise<void> {
    const deleting = await this.unitOfWork.run(async (tx) => {
      const locked = await this.topics.lock(tx.manager, topic.uid);
      if (locked === undefined) return undefined;
      if (locked.status === 'active') {
        requireIfMatch(ifMatch, locked);
        await this.intents.beginDeleting(tx, locked);
        recordAction(tx, deletionOf(principal, locked));
      }
      return { ...locked, status: 'deleting' as const };
    });
    if (deleting !== undefined) await this.intents.finish(deleting);
  }

  private async forget(
    principal: Principal,
    topic: Topic,
    { ifMatch }: DeleteTopicOptions,
  ): Promise<void> {
    await this.unitOfWork.run(async (tx) => {
      const locked = await this.topics.lock(tx.manager, topic.uid);
      if (locked === undefined) return;
      requireIfMatch(ifMatch, locked);
      await this.intents.withdraw(tx, { ...locked, version: locked.version + 1 });
      await this.intents.forget(tx, locked, false);
      recordAction(tx, deletionOf(principal, locked));
    });
  }
}

const deletionOf = (principal: Principal, topic: Topic): AuditEntry =>
  auditEntry(principal, 'topic.deleted', topicSubject(topic), { dataDeleted: topic.managed });

const requireConfirmation = ({ name, managed }: Topic, deleteData: boolean): void => {
  if (managed && !deleteData) throw new DataDeleteRequired(name);
  if (!managed && deleteData)
    throw new TopicNotManaged(
      `Millrace adopted "${name}" and does not delete its events. Omit ?data=delete to remove the topic only from the catalog.`,
      { topic: name },
    );
};
