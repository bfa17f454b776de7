import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { HttpAdapterHost } from '@nestjs/core';
import { setTimeout as sleep } from 'node:timers/promises';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { TopicCreator } from '#kits/publishing/topic-creator.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { messageOf } from '#lib/errors/message-of.js';
import { isOfferedName } from '#model/topics/topic-name-rules.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { urlOfAddress } from '../listening.js';

const ADOPT_EVERY_MS = 1_000;
const SPREAD = { attempts: 100, pauseMs: 50 };

/**
 * Creates missing topics, and adopts those that other programs create. It uses the process's own
 * REST API, so all rules of the catalog apply.
 */
@Injectable()
export class DevTopics implements TopicCreator {
  private readonly logger = new Logger('Millrace');
  private readonly byName: StateIndex<TopicState>;
  private readonly creating = new Map<string, Promise<void>>();
  /** Kafka's topics at the last look. One that the user removes from the catalog stays out. */
  private seen = new Set<string>();

  constructor(
    private readonly host: HttpAdapterHost,
    @Inject(keysConfig.KEY) private readonly keys: ConfigType<typeof keysConfig>,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
    tasks: TaskRunner,
  ) {
    this.byName = topics.indexBy(({ name }) => name);
    tasks.add({
      name: 'Adopting new topics',
      everyMs: ADOPT_EVERY_MS,
      run: () => this.adoptNew(),
    });
  }

  private async adoptNew(): Promise<void> {
    if (!this.host.httpAdapter.getHttpServer().listening) return;
    const names = await this.log.admin.listTopics();
    const isNew = (name: string): boolean =>
      !this.seen.has(name) && !this.byName.get(name) && isOfferedName(name, this.kafka.prefix);
    const added = names.filter(isNew);
    this.seen = new Set(names);
    for (const name of added)
      await this.create(name, '?adopt=true').catch((error) =>
        this.logger.warn(`The topic ${name} was not adopted: ${messageOf(error)}`),
      );
  }

  async ensure(name: string): Promise<void> {
    if (this.byName.get(name) !== undefined || !isOfferedName(name, this.kafka.prefix)) return;
    const creation = this.creating.getOrInsertComputed(name, () =>
      this.create(name)
        .catch((error) =>
          this.logger.warn(`The topic ${name} was not created: ${messageOf(error)}`),
        )
        .finally(() => this.creating.delete(name)),
    );
    await creation;
  }

  /** The empty body changes nothing in a topic that somebody else has just created. */
  private async create(name: string, query = ''): Promise<void> {
    const url = urlOfAddress(this.host.httpAdapter.getHttpServer().address());
    const response = await fetch(`${url}/v1/topics/${name}${query}`, {
      method: 'PUT',
      headers: {
        authorization: `Bearer ${this.keys.adminKey}`,
        'content-type': 'application/json',
      },
      body: '{}',
    });
    const { code, detail } = (await response.json()) as { code?: string; detail?: string };
    if (!response.ok && code !== 'TOPICS.BUSY') throw new Error(detail);
    // If somebody else was first, the response has not waited for the topic's state.
    for (let left = SPREAD.attempts; left > 0 && !this.byName.get(name); left -= 1)
      await sleep(SPREAD.pauseMs);
  }
}
