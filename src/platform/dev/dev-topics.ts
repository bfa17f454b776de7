import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { HttpAdapterHost } from '@nestjs/core';
import { setTimeout as sleep } from 'node:timers/promises';

import { keysConfig } from '#common/config/keys.config.js';
import { messageOf } from '#common/errors/message-of.js';
import { TOPIC_NAME, topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { TopicCreator } from '#shared/publishing/topic-creator.js';
import { urlOfAddress } from '../listening.js';

const SPREAD = { attempts: 100, pauseMs: 50 };

/** Creates missing topics through the process's own REST API, so all rules of the catalog apply. */
@Injectable()
export class DevTopics implements TopicCreator {
  private readonly logger = new Logger('Millrace');
  private readonly byName: StateIndex<TopicState>;
  private readonly creating = new Map<string, Promise<void>>();

  constructor(
    private readonly host: HttpAdapterHost,
    @Inject(keysConfig.KEY) private readonly keys: ConfigType<typeof keysConfig>,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.byName = topics.indexBy(({ name }) => name);
  }

  async ensure(name: string): Promise<void> {
    if (this.byName.get(name) !== undefined || !TOPIC_NAME.test(name)) return;
    const creation =
      this.creating.get(name) ??
      this.create(name)
        .catch((error) =>
          this.logger.warn(`The topic ${name} was not created: ${messageOf(error)}`),
        )
        .finally(() => this.creating.delete(name));
    this.creating.set(name, creation);
    await creation;
  }

  /** The empty body changes nothing in a topic that somebody else has just created. */
  private async create(name: string): Promise<void> {
    const url = urlOfAddress(this.host.httpAdapter.getHttpServer().address());
    const response = await fetch(`${url}/v1/topics/${name}`, {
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
