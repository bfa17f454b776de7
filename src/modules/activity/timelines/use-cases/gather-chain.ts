import { Inject, Injectable, Logger } from '@nestjs/common';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { crc32 } from 'node:zlib';

import { BoundedScan } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { LogError, LogTopicGone } from '#kafka/client/log.errors.js';
import type { OffsetRange } from '#kafka/client/offset-ranges.js';
import type { RequestOf } from '#kafka/contracts/contract.js';
import { listReminders } from '#kafka/contracts/scheduler.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { seesTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { causeOf, correlationIdOf } from '#model/events/correlation.js';
import { messageId as messageIdOf } from '#model/events/message-id.js';
import { millisecondsOf } from '#model/events/record-time.js';
import type { LogRecord } from '#model/log/log-record.js';
import { BlockFilters } from '../../lookups/reading/block-filters.js';
import { ReadableTopics } from '../../reading/readable-topics.js';
import type { Chain } from '../domain/chain.js';
import type { Inquiry } from './check-deliveries.js';

const PARALLEL_TOPICS = 8;
const STEP = { ms: 250, stalledMs: 10_000, recordsPerTurn: 200 };

/** Finds the events of a chain that a key may see. Both methods yield after each bounded step. */
@Injectable()
export class GatherChain {
  private readonly logger = new Logger(GatherChain.name);

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectRequestClient('activity') private readonly client: RequestClient,
    private readonly topics: ReadableTopics,
    private readonly filters: BlockFilters,
  ) {}

  /** Searches the log from where the chain has left it. @param skipped gets the topics that fail */
  async *records(inquiry: Inquiry, chain: Chain, skipped: Set<string>): AsyncGenerator<void> {
    const { correlationId } = chain;
    for (const names of chunksOf(await this.topics.names(inquiry.principal), PARALLEL_TOPICS)) {
      const searches = names.map((name) => this.search(inquiry.principal, chain, name, skipped));
      for (let isDone = false; !isDone; yield) {
        const steps = searches.map((search) => search.next());
        // No step may outlive a failed survey, because the next survey continues with its chain.
        await Promise.allSettled(steps);
        isDone = (await Promise.all(steps)).every(({ done }) => done);
        if (chain.correlationId !== correlationId)
          return yield* this.records(inquiry, chain, skipped);
      }
    }
  }

  /** Replaces the chain's reminders by those that the scheduler has now. */
  async *reminders(inquiry: Inquiry, chain: Chain): AsyncGenerator<void> {
    const { principal, silent } = inquiry;
    const { correlationId: id, tenant: own = null } = chain;
    chain.remove(({ reminder }) => reminder !== undefined);
    const pages: RequestOf<typeof listReminders>[] = [{ id, tenant: own }];
    if (own && own !== principal.tenant) pages.push({ id, tenant: '' });
    try {
      for (const page of pages) {
        const { events, next } = await this.client.request(listReminders, page);
        for (const reminder of events.filter(({ topic }) => seesTopic(principal, topic))) {
          const { messageId, causationId, tenant, topic, type, correlationId = id } = reminder;
          const [likeness, at] = [crc32(topic + type), Date.parse(reminder.publishAt)];
          chain.offer({ messageId, causationId, tenant, likeness, at, reminder }, correlationId);
          if (chain.correlationId !== id) return yield* this.reminders(inquiry, chain);
        }
        if (next) pages.push({ ...page, after: next });
        yield;
      }
    } catch (error) {
      if (!(error instanceof MillraceError)) throw error;
      this.logger.warn(`A timeline lacks its reminders: ${error.message}`);
      silent.add(listReminders.owner);
    }
  }

  private async *search(principal: Principal, chain: Chain, name: string, skipped: Set<string>) {
    const { correlationId } = chain;
    try {
      const topic = await this.log.admin.describeTopic(name);
      if (topic === undefined) return;
      const ends = await this.log.admin.offsets(name, 'latest', []);
      const starts = await this.log.admin.offsets(name, 'earliest', []);
      if (chain.correlationId !== correlationId) return;
      const ranges = topic.partitions.flatMap(({ partition, leaderEpoch }) => {
        const [start, to] = [starts.get(partition), ends.get(partition)];
        if (start === undefined || to === undefined) return [];
        const mark = chain.markOf(topic.id, partition, leaderEpoch);
        return { partition, from: Math.max(start, mark.offset), to, mark };
      });
      if (ranges.length < topic.partitions.length) skipped.add(name);
      for (const range of await this.filters.narrow(topic, ranges, correlationId)) {
        const { mark } = ranges.find(({ partition }) => partition === range.partition)!;
        const take = (record: LogRecord): void => {
          if (chain.correlationId === correlationId) offer(principal, chain, record);
          mark.offset = record.offset + 1;
        };
        for (let { from } = range; from < range.to; yield) {
          const scan = await this.read(topic, { ...range, from }, take);
          if (scan.gaps.length > 0) chain.damagedTopics.add(name);
          from = scan.position;
        }
      }
      for (const { mark, from, to } of ranges) mark.offset = Math.max(from, to);
    } catch (error) {
      if (!(error instanceof LogError || (error as Error).name === 'TimeoutError')) throw error;
      if (!(error instanceof LogTopicGone)) skipped.add(name);
    }
  }

  /** Reads the start of a range. No reader stays open, because the caller may never return. */
  private async read(
    topic: TopicDescription,
    range: OffsetRange,
    take: (record: LogRecord) => void,
  ) {
    await using scan = new BoundedScan(this.log, topic, range);
    const stalled = AbortSignal.timeout(STEP.stalledMs);
    const endsAt = performance.now() + STEP.ms;
    for (let count = 1, record; (record = await scan.peek(stalled)); count += 1) {
      scan.take();
      take(record);
      if (count % STEP.recordsPerTurn === 0) await nextTurn();
      if (performance.now() > endsAt) break;
    }
    return scan;
  }
}

/** It uses only attributes, which neither decoding nor hidden fields change. */
function offer(principal: Principal, chain: Chain, record: LogRecord): void {
  const { topic, topicId, partition, offset } = record;
  const event = fromRecord(record);
  if (!isShownTo(principal.tenant, event)) return;
  const messageId = messageIdOf(topic, event);
  const correlationId = correlationIdOf(event, messageId);
  if (correlationId !== chain.correlationId && messageId !== chain.askedId) return;
  const entry = {
    messageId,
    causationId: causeOf(event).causationId,
    tenant: event.tenant || null,
    likeness: crc32(topic + event.type),
    at: millisecondsOf(record.timestamp),
    position: { topic, topicId, partition, offset },
  };
  chain.offer(entry, correlationId);
}
