import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { requireTopic } from '#kits/auth/permissions.js';
import { ADMIN, type Principal } from '#kits/auth/principal.js';
import { RegistryNotConfigured } from '#kits/schema-registry/registry.errors.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { registryConfig } from '#lib/config/registry.config.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { requireCustomerTransform } from '#model/events/transform/hidden-fields.js';
import { usesRegistry, type TopicInput } from '#model/topics/topic-state.js';
import { CatalogReadOnly } from '../domain/catalog.errors.js';
import { requireAttributePlaces } from '../domain/header-mode.js';
import { requireTopicName } from '../domain/topic-name.js';
import type { Topic } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';
import { KafkaTopics } from '../provisioning/kafka-topics.js';
import { TopicIntents } from '../provisioning/topic-intents.js';
import { ChangeTopic } from './change-topic.js';
import { CheckDependents } from './check-dependents.js';
import { CheckHeaderChange } from './check-header-change.js';
import { CheckTopicUsers } from './check-topic-users.js';
import { CreateTopic } from './create-topic.js';

/** The conditions of a PUT. */
export interface PutTopicOptions {
  readonly ifMatch?: string;
  /** Whether to check the request, also in Kafka, and to change nothing. */
  readonly dryRun?: boolean;
  /** True: never create the topic. False: never adopt it. */
  readonly adopt?: boolean;
  /** Whether a new topic's default is the broker's number of partitions. */
  readonly brokerPartitions?: boolean;
}

/** A topic, and whether it is new in the catalog. */
export interface PutTopicResult {
  readonly topic: Topic;
  readonly created: boolean;
}

const NOTIFIER: Principal = { ...ADMIN, keyId: '(notifications)', keyUid: 'notifications' };

/** Creates, adopts or changes a topic. Idempotent. */
@Injectable()
export class PutTopic {
  constructor(
    private readonly topics: TopicStore,
    private readonly intents: TopicIntents,
    private readonly kafkaTopics: KafkaTopics,
    private readonly createTopic: CreateTopic,
    private readonly changeTopic: ChangeTopic,
    private readonly checkUsers: CheckTopicUsers,
    private readonly checkHeaders: CheckHeaderChange,
    private readonly dependents: CheckDependents,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
    @Inject(registryConfig.KEY) private readonly registry: ConfigType<typeof registryConfig>,
  ) {}

  /** It never adopts a topic, which may be another installation's. @throws like `execute` */
  async ensureForNotifications(name: string): Promise<void> {
    if ((await this.topics.find(name))?.status === 'active') return;
    await this.execute(NOTIFIER, name, { partitions: 1 }, { adopt: false });
  }

  /**
   * @throws the errors of the catalog and of src/kits/auth, LogError, PreconditionFailed,
   *   RegistryNotConfigured, TransformInvalid
   */
  async execute(
    principal: Principal,
    name: string,
    input: TopicInput,
    { ifMatch, dryRun = false, adopt, brokerPartitions }: PutTopicOptions = {},
  ): Promise<PutTopicResult> {
    requireTopicName(name, this.kafka.prefix);
    requireTopic(principal, name);
    if (principal.tenant !== null) throw new CatalogReadOnly();
    requireAttributePlaces(input);
    if (usesRegistry(input) && this.registry.connection === undefined)
      throw new RegistryNotConfigured();
    if (adopt && (await this.kafkaTopics.facts(name)) === undefined) throw new TopicNotFound(name);
    const found = await this.topics.find(name);
    const active = found && (await this.intents.finish(found));
    if (input.customerTransform)
      requireCustomerTransform(input.customerTransform, active?.customerTransform);
    if (active === undefined) requireIfMatch(ifMatch, undefined);
    const rehearsed =
      dryRun &&
      (await (active === undefined
        ? this.createTopic.dryRun(name, input, { adopt, brokerPartitions })
        : this.changeTopic.dryRun(active.uid, input, ifMatch)));
    // After the dry run, which so checks the rest also for a caller who will change the users first.
    if (input.requireTenant) await this.checkUsers.execute(name);
    await this.checkHeaders.execute(name, active, input);
    if (!input.force) await this.dependents.beforeChange(name, active, input);
    if (rehearsed) return { topic: rehearsed, created: false };
    if (active === undefined)
      return {
        topic: await this.createTopic.execute(principal, name, input, { adopt, brokerPartitions }),
        created: true,
      };
    // A topic records only its last change of `portal`, so the endpoints must have applied that one.
    if (input.portal === !active.portal) await this.checkUsers.waitForEndpoints(active);
    const topic = await this.changeTopic.execute(principal, active.uid, input, ifMatch);
    // After `portal: false`, the caller may publish events that no customer must get.
    if (input.portal !== undefined && topic.portalBoundary)
      await this.checkUsers.waitForEndpoints(topic);
    return { topic, created: found?.status === 'creating' };
  }
}
