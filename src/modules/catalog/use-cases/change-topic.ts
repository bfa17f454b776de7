import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { auditEntry, topicSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { delayProblem } from '#model/events/delay.js';
import { flowSettingsOf, type SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { inTopic } from '#model/subscriptions/subscription-topics.js';
import type { TopicInput } from '#model/topics/topic-state.js';
import {
  OutcomesNotShared,
  RetentionBelowDelay,
  TopicBusy,
  TopicMissingInKafka,
} from '../domain/catalog.errors.js';
import { attributeStarts, movedAttributes, requireUsableHeaders } from '../domain/header-mode.js';
import { schemaSettings } from '../domain/schema-settings.js';
import {
  changedFields,
  changesKafka,
  factsAfter,
  planKafkaChange,
  requireSameInKafka,
  type KafkaChange,
} from '../domain/topic-change.js';
import { differs, topicStateOf, withFacts, type KafkaFacts, type Topic } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';
import { KafkaTopics } from '../provisioning/kafka-topics.js';
import { SchemaStarts } from '../provisioning/schema-starts.js';
import { CheckTopicUsers } from './check-topic-users.js';

/** A topic as Kafka has it before a change, and after it. */
type Transition = readonly [before: Topic, after: Topic];

function record(
  tx: UnitOfWorkTransaction,
  principal: Principal,
  [before, after]: Transition,
): void {
  const fields = changedFields(before, after);
  if (fields.length > 0)
    recordAction(tx, auditEntry(principal, 'topic.changed', topicSubject(before), { fields }));
}

/**
 * Changes an active topic first in Kafka, then in Postgres, while its row is locked. After a crash
 * in between, the next read of the topic updates the row. So the audit log gets a change in Kafka
 * before it is made, once a dry run has passed.
 */
@Injectable()
export class ChangeTopic {
  constructor(
    private readonly topics: TopicStore,
    private readonly kafka: KafkaTopics,
    private readonly positions: LogPositions,
    private readonly schemaStarts: SchemaStarts,
    private readonly users: CheckTopicUsers,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
  ) {}

  /**
   * @throws PreconditionFailed, TopicNotManaged, TopicMissingInKafka, PartitionsCannotShrink,
   *   ReorderNotAllowed, ReplicationFixed, RetentionBelowDelay, SchemaSettingsConflict, OutcomesNotShared,
   *   HeadersInUse, TransportUnavailable
   * @throws TopicBusy if the topic was deleted meanwhile
   */
  async execute(
    principal: Principal,
    uid: string,
    input: TopicInput,
    ifMatch: string | undefined,
  ): Promise<Topic> {
    const isRecorded = await this.unitOfWork.runWithoutWaiting(async (tx) => {
      const planned = await this.plan(await this.lock(tx, uid, ifMatch), input);
      if (!changesKafka(...planned)) return false;
      record(tx, principal, planned);
      return true;
    });
    return this.unitOfWork.run(async (tx) => {
      const topic = await this.lock(tx, uid, ifMatch);
      const [before, changed] = await this.change(topic, input);
      if (!isRecorded) record(tx, principal, [before, changed]);
      if (!differs(topic, changed)) return topic;
      const portalBoundary =
        changed.portal === topic.portal
          ? topic.portalBoundary
          : await this.positions.fixStart(topic.name, 'latest');
      const starts = await this.movedPlaces(topic, input);
      // The older records lose their type, and with it their schema.
      const losesTypes = topic.typeFrom && movedAttributes(topic, input).includes('type');
      const schemasSince = await this.schemaStarts.of(
        losesTypes ? { ...changed, schemasSince: null } : changed,
      );
      const stored = {
        ...changed,
        ...starts,
        portalBoundary,
        schemasSince,
        version: topic.version + 1,
      };
      await this.topics.update(tx.manager, stored);
      tx.publishState(topicsState, uid, stored.version, topicStateOf(stored));
      return stored;
    });
  }

  /** The result that `execute` would have. @throws its errors */
  dryRun(uid: string, input: TopicInput, ifMatch: string | undefined): Promise<Topic> {
    return this.unitOfWork.rehearse(async (tx) => {
      const [, after] = await this.plan(await this.lock(tx, uid, ifMatch), input);
      return after;
    });
  }

  /** A new place applies from the topic's end, so that it shows no older record to a tenant. */
  private async movedPlaces(topic: Topic, input: TopicInput): Promise<Partial<Topic>> {
    const moved = movedAttributes(topic, input);
    if (moved.length === 0) return {};
    const end = await this.schemaStarts.end(topic.name);
    return { attributesSince: attributeStarts(topic, moved, end), sampledAttributes: null };
  }

  private async lock(
    { manager }: UnitOfWorkTransaction,
    uid: string,
    ifMatch: string | undefined,
  ): Promise<Topic> {
    const topic = await this.topics.lock(manager, uid);
    if (topic === undefined || topic.status !== 'active') throw new TopicBusy(topic?.name ?? uid);
    requireIfMatch(ifMatch, topic);
    return topic;
  }

  /** Checks a change, also in Kafka, and makes none. */
  private async plan(topic: Topic, input: TopicInput): Promise<Transition> {
    const wanted = withOwnSettings(topic, input);
    requireUsableHeaders(wanted);
    const found = await this.kafka.facts(topic.name);
    const facts = found ?? (await this.kafka.tryToMake(toRecreate(wanted, input)));
    const current = withFacts(found ? wanted : withoutKafkaId(wanted), facts);
    const change = kafkaChangeOf(current, input, facts);
    if (found && change) await this.kafka.tryToChange(topic.name, change);
    // Last, so that a dry run checks the rest also for a caller who will change the queues first.
    await this.requireTimeForDelays(topic, input);
    await this.requireSharedOutcomes(topic, wanted);
    return [withFacts(topic, found), withFacts(current, factsAfter(facts, input))];
  }

  private async change(topic: Topic, input: TopicInput): Promise<Transition> {
    const { name } = topic;
    const wanted = withOwnSettings(topic, input);
    requireUsableHeaders(wanted);
    const found = await this.kafka.facts(name);
    const isNew = found === undefined && (await this.kafka.make(toRecreate(wanted, input)));
    const facts = found ?? (await this.kafka.factsOfExisting(name));
    const current = withFacts(isNew ? withoutKafkaId(wanted) : wanted, facts);
    const change = kafkaChangeOf(current, input, facts);
    if (change) await this.kafka.change(name, change);
    const result = change ? await this.kafka.factsOfExisting(name) : facts;
    return [withFacts(topic, found), withFacts(current, result)];
  }

  private async requireSharedOutcomes(topic: Topic, wanted: Topic): Promise<void> {
    if (topic.openToTenants || topic.portal || !(wanted.openToTenants || wanted.portal)) return;
    await this.users.catchUp();
    for (const { id, kind, settings } of this.subscriptions.values())
      if (kind === 'queue' && settings.outcomeTopic === topic.name && !settings.shareOutcomes)
        throw new OutcomesNotShared(id);
  }

  private async requireTimeForDelays(topic: Topic, input: TopicInput): Promise<void> {
    const { retentionSeconds } = input;
    if (retentionSeconds === topic.retentionSeconds) return;
    await this.users.catchUp();
    const [first, ...others] = [...this.subscriptions.values()].flatMap((subscription) => {
      const { id, kind, settings } = subscription;
      const delaySeconds = Math.max(
        kind === 'queue' ? settings.delaySeconds : 0,
        flowSettingsOf(subscription).debounce?.seconds ?? 0,
      );
      if (delaySeconds === 0) return [];
      const readsIt = inTopic(subscription, topic.name)?.topicUid === topic.uid;
      return readsIt && delayProblem(delaySeconds, retentionSeconds) !== undefined
        ? [{ id, delaySeconds }]
        : [];
    });
    if (first === undefined) return;
    const otherIds = others.map(({ id }) => id);
    throw new RetentionBelowDelay(first.id, first.delaySeconds, otherIds);
  }
}

/** A topic that this request creates again stays managed under its new id. */
const withoutKafkaId = (topic: Topic): Topic => ({ ...topic, kafkaTopicId: null });

/** Applies the settings that Kafka does not have. */
const withOwnSettings = (topic: Topic, input: TopicInput): Topic => ({
  ...topic,
  ...schemaSettings(input, topic),
  requireTenant: input.requireTenant ?? topic.requireTenant,
  openToTenants: input.openToTenants ?? topic.openToTenants,
  portal: input.portal ?? topic.portal,
  customerTransform:
    input.customerTransform === undefined ? topic.customerTransform : input.customerTransform,
  decode: input.decode ?? topic.decode,
  cloudEventsHeaders: input.cloudEventsHeaders ?? topic.cloudEventsHeaders,
  copiedHeaders: (input.cloudEventsHeaders ?? 'check') === 'check' ? topic.copiedHeaders : null,
  tenantFrom: input.tenantFrom === undefined ? topic.tenantFrom : input.tenantFrom,
  typeFrom: input.typeFrom === undefined ? topic.typeFrom : input.typeFrom,
  maxEventBytes: input.maxEventBytes ?? topic.maxEventBytes,
  deduplicationSeconds: input.deduplicationSeconds ?? topic.deduplicationSeconds,
});

/** @returns undefined if Kafka has all that the request asks for */
function kafkaChangeOf(
  topic: Topic,
  input: TopicInput,
  facts: KafkaFacts,
): KafkaChange | undefined {
  if (!topic.managed) {
    requireSameInKafka(topic.name, input, facts);
    return undefined;
  }
  const change = planKafkaChange(topic.name, input, facts, topic.maxEventBytes);
  const isEmpty = change.partitions === undefined && Object.keys(change.configs).length === 0;
  return isEmpty ? undefined : change;
}

/**
 * PUT creates a managed topic again that was deleted in Kafka, or that a new Kafka lacks. Only now
 * can its replication factor change.
 */
function toRecreate(topic: Topic, { replicationFactor }: TopicInput): Topic {
  if (topic.managed)
    return { ...topic, replicationFactor: replicationFactor ?? topic.replicationFactor };
  throw new TopicMissingInKafka(
    `"${topic.name}" was deleted in Kafka. Create it there again, or delete it here.`,
    { topic: topic.name },
  );
}
