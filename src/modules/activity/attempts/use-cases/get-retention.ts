import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { LogTopicGone } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { attemptsConfig } from '#lib/config/attempts.config.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { expecting } from '#lib/errors/error-code.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { retentionOf, type Retention } from '../domain/retention.js';

const TOPICS_AT_ONCE = 20;
/** Kafka's defaults of `segment.ms` and `log.retention.check.interval.ms`. */
const SEGMENT_MS = 7 * 86_400_000;
const CHECK_MS = 300_000;

/** Says for how long a payload can stay, by the present settings. */
@Injectable()
export class GetRetention {
  constructor(
    private readonly core: TransportCore,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    @Inject(storageConfig.KEY) private readonly storage: ConfigType<typeof storageConfig>,
    @Inject(attemptsConfig.KEY) private readonly attempts: ConfigType<typeof attemptsConfig>,
  ) {}

  /** @throws LogError */
  async execute(): Promise<Retention> {
    await Promise.all([this.topics.caughtUp(), this.subscriptions.caughtUp()]);
    const topics = new Map<string, number>();
    for (const part of chunksOf([...this.topics.values()], TOPICS_AT_ONCE))
      await Promise.all(part.map(async ({ name }) => topics.set(name, await this.secondsIn(name))));
    return retentionOf({
      topics,
      subscriptions: [...this.subscriptions.values()],
      failureSeconds: this.storage.failureSeconds,
      attemptSeconds: this.attempts.enabled ? this.attempts.retentionSeconds : undefined,
    });
  }

  /** It asks Kafka, because only Kafka knows the segments of an adopted topic. */
  private async secondsIn(topic: string): Promise<number> {
    const configs = await this.core.log.admin.topicConfigs(topic).catch(expecting(LogTopicGone));
    if (configs === undefined) return 0;
    const retentionMs = Number(configs['retention.ms'] ?? -1);
    if (retentionMs < 0 || configs['cleanup.policy'] === 'compact') return Infinity;
    return (retentionMs + Number(configs['segment.ms'] ?? SEGMENT_MS) + CHECK_MS) / 1_000;
  }
}
