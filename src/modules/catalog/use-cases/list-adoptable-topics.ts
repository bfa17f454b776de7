import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { decodePageCursor, pageOf, type Page } from '#common/collections/paging.js';
import { contains } from '#common/collections/sorted-page.js';
import { kafkaConfig } from '#common/config/kafka.config.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { isOfferedName } from '#kafka/contracts/topic-name-rules.js';
import { TopicStore } from '../persistence/topic.store.js';

/** Lists the topics that Kafka has and the catalog lacks, without internal ones, sorted by name. */
@Injectable()
export class ListAdoptableTopics {
  constructor(
    private readonly topics: TopicStore,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
  ) {}

  /** @throws CursorInvalid, LogUnavailable */
  async execute(limit: number, cursor?: string, text?: string): Promise<Page<{ name: string }>> {
    const after = cursor === undefined ? '' : String(decodePageCursor(cursor, 1)[0]);
    const inKafka = await this.log.admin.listTopics();
    // Read later: the row of a topic that Millrace is creating exists before the topic.
    const known = new Set(await this.topics.names());
    const rows = inKafka
      .filter((name) => name > after && contains(name, text))
      .filter((name) => isOfferedName(name, this.kafka.prefix) && !known.has(name))
      .map((name) => ({ name }));
    return pageOf(rows, limit, ({ name }) => [name]);
  }
}
