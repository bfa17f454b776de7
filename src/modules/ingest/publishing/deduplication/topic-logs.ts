import { setTimeout as pause } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';

import { BoundedScan } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogOffsetOutOfRange, LogTopicGone, LogUnavailable } from '#kafka/client/log.errors.js';
import { TRIES_BEFORE_GONE } from '#kafka/client/publish/batch-dispatcher.js';
import { waitAtMost } from '#lib/async/wait.js';
import type { Holder } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { StoredPosition } from '../../domain/deduplication.js';
import type { PartitionEnd, SearchRange, TopicLog } from './ports.js';
import { RESERVATION_HEADER } from './reservation-terms.js';

/** An older end is still a lower bound of new offsets, but makes a search longer. */
const FRESH_MS = 1_000;
const USABLE_MS = 30_000;
const REFRESH_WAIT_MS = 100;
const RETRY_AFTER_MS = 100;
/** A record follows its lower bound within seconds. Beyond this size, the event counts as absent. */
const MAX_SEARCH_BYTES = 256 * 1024 * 1024;
/**
 * A search ends after this many records in a row that are a minute younger than the reservations.
 */
const MAX_LATER_RECORDS = 1_000;
const LATER_BY_MS = 60_000;
const SEARCH_WITHIN_MS = 30_000;

interface Ends {
  /** Kafka's id of the topic. */
  readonly id: string;
  readonly ends: readonly PartitionEnd[];
  readonly askedAt: number;
}

/** Reads end offsets, leader epochs and reserved records from Kafka. */
@Injectable()
export class TopicLogs {
  /** An entry goes with the topic's state, when the topic changes or is deleted. */
  private readonly known = new WeakMap<TopicState, Ends>();
  private readonly asking = new WeakMap<TopicState, Promise<Ends>>();

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly quotas: Quotas,
  ) {}

  /**
   * @param holder searches count towards its share of the scans
   * @throws LogTopicGone, LogUnavailable
   */
  async open(topic: TopicState, holder: Holder): Promise<TopicLog> {
    const { id, ends } = await this.endsOf(topic);
    const { name } = topic;
    return {
      id,
      ends,
      intactUntil: async (partition, leaderEpoch) =>
        (await this.log.admin.epochEnd(name, partition, leaderEpoch))?.endOffset ?? 0,
      search: (range, marks) => {
        const timeUp = AbortSignal.timeout(SEARCH_WITHIN_MS);
        return this.quotas.scan(holder, timeUp, () =>
          this.search({ name, id }, range, marks, timeUp),
        );
      },
    };
  }

  private async endsOf(topic: TopicState): Promise<Ends> {
    const former = this.known.get(topic);
    const ageMs = this.clock.monotonicMs() - (former?.askedAt ?? 0);
    if (former === undefined || ageMs > USABLE_MS) return this.refresh(topic);
    if (ageMs < FRESH_MS) return former;
    // One broker that hangs must not stop the other partitions. The sending reports Kafka's faults.
    const fresh = this.refresh(topic).catch(() => former);
    return (await waitAtMost(REFRESH_WAIT_MS, fresh)) ?? former;
  }

  private refresh(topic: TopicState): Promise<Ends> {
    return this.asking.getOrInsertComputed(topic, () =>
      this.ask(topic).finally(() => this.asking.delete(topic)),
    );
  }

  private async ask(topic: TopicState): Promise<Ends> {
    const askedAt = this.clock.monotonicMs();
    const { id, partitions } = await this.describe(topic.name);
    const numbers = partitions.map(({ partition }) => partition);
    const offsets = await this.log.admin.knownOffsets(topic.name, 'latest', numbers);
    const former = this.known.get(topic);
    const ends: PartitionEnd[] = [];
    for (const { partition, leaderEpoch } of partitions) {
      const formerOffset = former?.id === id ? former.ends[partition]?.offset : undefined;
      ends[partition] = { offset: offsets.get(partition) ?? formerOffset ?? 0, leaderEpoch };
    }
    this.known.set(topic, { id, ends, askedAt });
    return { id, ends, askedAt };
  }

  private async describe(name: string) {
    for (let tries = 1; ; tries += 1) {
      const description = await this.log.admin.describeTopic(name);
      if (description !== undefined) return description;
      if (tries === TRIES_BEFORE_GONE) throw new LogTopicGone(`Topic ${name} does not exist.`);
      await pause(RETRY_AFTER_MS);
    }
  }

  private async search(
    topic: { readonly name: string; readonly id: string },
    range: SearchRange,
    marks: ReadonlySet<string>,
    timeUp: AbortSignal,
  ): Promise<ReadonlyMap<string, StoredPosition>> {
    await using scan = new BoundedScan(this.log, topic, await this.readablePart(topic.name, range));
    const found = new Map<string, StoredPosition>();
    const latest = this.clock.now().getTime() - range.ageMs + LATER_BY_MS;
    let laterRecords = 0;
    try {
      for (let bytes = 0; found.size < marks.size && bytes < MAX_SEARCH_BYTES; scan.take()) {
        const record = await scan.peek(timeUp);
        if (record === undefined) break;
        const { partition, offset, leaderEpoch, headers } = record;
        // A moved dead letter may still have the mark from its first topic.
        const mark =
          headers.findLast(({ name }) => name === RESERVATION_HEADER)?.value.toString() ?? '';
        if (marks.has(mark)) found.set(mark, { partition, offset, leaderEpoch });
        bytes += record.bytes;
        // One record proves nothing, because a foreign producer chooses its timestamps.
        laterRecords = record.timestamp > latest ? laterRecords + 1 : 0;
        if (laterRecords === MAX_LATER_RECORDS) break;
      }
      return found;
    } catch (cause) {
      // The next search begins with the log's new bounds.
      if (!timeUp.aborted && !(cause instanceof LogOffsetOutOfRange)) throw cause;
      throw new LogUnavailable('The search for an earlier event did not finish.', {}, { cause });
    }
  }

  private async readablePart(topic: string, { partition, from, to = Infinity }: SearchRange) {
    const [starts, ends] = await Promise.all([
      this.log.admin.offsets(topic, 'earliest', [partition]),
      // An open transaction may hide the record. The scan then waits for its end.
      this.log.admin.offsets(topic, 'highWatermark', [partition]),
    ]);
    return {
      partition,
      from: Math.max(from, starts.get(partition) ?? 0),
      to: Math.min(to, ends.get(partition) ?? 0),
    };
  }
}
