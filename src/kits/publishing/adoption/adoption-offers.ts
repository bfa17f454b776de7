import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { hasScope, isUnlimited } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { waitAtMost } from '#lib/async/wait.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { messageOf } from '#lib/errors/message-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { missingTopicOf, TopicNotFound } from '#model/events/topic.errors.js';
import { isOfferedName } from '#model/topics/topic-name-rules.js';

const WINDOW_MS = 1_000;
const QUESTIONS_PER_WINDOW = 20;
/** A repeated name gets only the first of them, so that one busy client leaves some for others. */
const REPEATS_PER_WINDOW = 5;
/** The offer is not worth a slow response. */
const WAIT_MS = 1_000;

/**
 * Tells an operator that a topic which the catalog lacks exists in Kafka
 * (docs/design/topics.md#adoption).
 */
@Injectable()
export class AdoptionOffers {
  private readonly logger = new Logger('Adoption');
  private window = { until: -Infinity, asked: 0, answers: new Map<string, Promise<boolean>>() };

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * The error to respond with: the given one, or a TopicNotFound with the offer. Never rejects.
   * Only a key that may adopt every topic makes it ask Kafka.
   */
  async addTo(error: unknown, caller: Principal | undefined): Promise<unknown> {
    const topic = missingTopicOf(error);
    if (topic === undefined || !isOfferedName(topic, this.kafka.prefix)) return error;
    if (caller === undefined || !hasScope(caller, 'manage') || !isUnlimited(caller)) return error;
    return (await this.exists(topic)) ? new TopicNotFound(topic, { adoptable: true }) : error;
  }

  /** Asks anew while the budget lasts, because a user may just have created or deleted the topic. */
  private async exists(topic: string): Promise<boolean> {
    const now = this.clock.monotonicMs();
    if (now >= this.window.until)
      this.window = { until: now + WINDOW_MS, asked: 0, answers: new Map() };
    const { asked, answers } = this.window;
    if (asked < (answers.has(topic) ? REPEATS_PER_WINDOW : QUESTIONS_PER_WINDOW)) {
      this.window.asked += 1;
      answers.set(topic, this.ask(topic));
    }
    return answers.get(topic) ?? false;
  }

  private async ask(topic: string): Promise<boolean> {
    try {
      return (await waitAtMost(WAIT_MS, this.log.admin.hasTopic(topic))) ?? false;
    } catch (error) {
      // A Kafka with ACLs refuses every name outside them, so this is no reason for a warning.
      this.logger.debug(`Kafka does not say whether it has ${topic}: ${messageOf(error)}`);
      return false;
    }
  }
}
