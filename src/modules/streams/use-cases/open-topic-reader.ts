import { Inject, Injectable, Logger } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { holderOf } from '#kits/auth/holder.js';
import type { Principal } from '#kits/auth/principal.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { messageOf } from '#lib/errors/message-of.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { BrowseStart, foundEvent, wantedBy, type BrowseQuery } from '../reading/browse-start.js';
import { neededFor } from '../reading/offsets-at.js';
import { RangeStart } from '../reading/range-start.js';
import { Readers } from '../reading/readers.js';
import { STREAM_LIMITS, type StreamLimits } from '../reading/stream-limits.js';
import type { TopicReader } from '../reading/topic-reader.js';

/** Opens a stream of a topic, without a subscription. */
@Injectable()
export class OpenTopicReader {
  private readonly logger = new Logger('TopicReader');

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(STREAM_LIMITS) private readonly limits: StreamLimits,
    private readonly start: BrowseStart,
    private readonly rangeStart: RangeStart,
    private readonly readers: Readers,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * @throws TopicNotFound, TopicForbidden, RequestInvalid, PositionInvalid, CursorInvalid,
   *   FilterInvalid, RangeNotOver, TooManyReaders, ShuttingDown, LogUnavailable
   */
  async execute(principal: Principal, name: string, query: BrowseQuery): Promise<TopicReader> {
    const wanted = wantedBy(principal, query);
    const topic = await this.start.requireTopic(principal, name);
    const ranges = await this.rangeStart.ranges(topic, query);
    const reader = this.readers.readTopic(holderOf(principal), {
      keyUid: principal.keyUid,
      topic,
      ranges,
      tenant: principal.tenant,
      raw: query.raw ?? false,
      select: (record, whole) => {
        if (!isShownTo(principal.tenant, whole)) return undefined;
        const event = this.decoder.customers.show(principal.tenant, name, whole);
        return wanted(event) ? foundEvent(principal, record, event) : undefined;
      },
    });
    const follows = ranges.every(({ to }) => to === Infinity);
    this.repeat(reader, follows, async () => {
      const { id, partitions } = await this.start.requireTopic(principal, name);
      if (id !== topic.id) reader.end('deleted');
      else if (!follows) await this.checkEnds(reader, name, query.partition);
      else if (query.partition === undefined)
        reader.add(partitions.map(({ partition }) => ({ partition, from: 0, to: Infinity })));
    });
    return reader;
  }

  private async checkEnds(reader: TopicReader, topic: string, only?: number): Promise<void> {
    const ends = await this.log.admin.offsets(topic, 'highWatermark', neededFor(only));
    for (const [partition, end] of ends) reader.cutAt(partition, end);
  }

  /** Checks the topic for changes until the reader ends. */
  private repeat(reader: TopicReader, follows: boolean, check: () => Promise<void>): void {
    const checkOnce = async (): Promise<void> => {
      if (reader.ended !== undefined) return;
      try {
        await check();
      } catch (error) {
        if (error instanceof TopicNotFound) reader.end('deleted');
        else this.logger.warn(`A topic cannot be checked for changes yet: ${messageOf(error)}`);
        // A client that waits for an end connects again, and so learns that Kafka is away.
        if (!follows) reader.end('shutdown');
      }
      this.repeat(reader, follows, check);
    };
    setTimeout(() => void checkOnce(), this.limits.topicRefreshMs).unref();
  }
}
