import { Inject, Injectable, Logger } from '@nestjs/common';
import pLimit from 'p-limit';

import { BoundedScan, peekUntil } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { idKey, type StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { messageOf } from '#lib/errors/message-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { causeOf } from '#model/events/correlation.js';
import type { TopicOffsets } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { fitsTenant } from '../domain/system-map.js';

/** One sample of a topic reads the newest events of a few partitions. */
const SAMPLE = { partitions: 3, events: 100, bytes: 1_000_000, withinMs: 2_000 };
/** Limits one round. The topics with the oldest samples come first. */
const ROUND = { topics: 100, withinMs: 3_000 };
const READS_AT_ONCE = 4;
const RESAMPLE_AFTER_MS = 5_000;
/** A rare publisher is not in every sample, so it stays on the map for this time. */
const REMEMBERED_MS = 86_400_000;
const MAX_REMEMBERED = 500;
const SOURCE = /^\/sources\/(.{1,255})$/;

/** Who has published a topic's newest events, as the events claim. */
export interface PublisherSample {
  /** The share of the sampled events by the uid of a subscription; 0: only an earlier sample had it. */
  readonly subscriptions: Map<string, { readonly share: number; readonly seenAt: number }>;
  /** The same by the id of a source. */
  readonly sources: ReadonlyMap<string, number>;
}

/** The samples so far. */
export interface PublisherSamples {
  readonly byTopic: ReadonlyMap<string, PublisherSample>;
  /** The topics with events that have not had their turn, or could not be read. */
  readonly unsampled: readonly string[];
}

interface KeptSample extends PublisherSample {
  readonly at: number;
  readonly ends: TopicOffsets;
}

/**
 * Learns from the log which handlers publish to a topic. A Nest service emits straight to Kafka, so
 * no route sees its events. It reads only while somebody looks at the map.
 */
@Injectable()
export class TopicPublishers {
  readonly reading: CachedReading<PublisherSamples>;
  private readonly logger = new Logger('Map');
  private readonly byId: StateIndex<SubscriptionState>;
  private readonly samples = new Map<string, KeptSample>();

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @InjectStateTable(subscriptionsState) subscriptions: StateTable<SubscriptionState>,
  ) {
    this.byId = subscriptions.indexBy(idKey);
    topics.onChange((_, topic, previous) => topic ?? this.samples.delete(previous?.name ?? ''));
    this.reading = new CachedReading(() => this.sampleAll(), {
      clock,
      onError: (error) => this.logger.warn(`Publishers cannot be sampled: ${messageOf(error)}`),
    });
  }

  private async sampleAll(): Promise<PublisherSamples> {
    const names = [...this.topics.values()].map(({ name }) => name);
    const [starts, ends] = await Promise.all([
      this.log.admin.offsetsOfTopics(names, 'earliest'),
      this.log.admin.offsetsOfTopics(names, 'latest'),
    ]);
    const now = this.clock.now().getTime();
    const sampledAt = (topic: string) => this.samples.get(topic)?.at ?? 0;
    const due = [...ends]
      .map(([topic, end]) => ({ topic, end, ranges: this.rangesOf(topic, starts.get(topic), end) }))
      .filter(
        ({ topic, ranges }) => ranges.length > 0 && now - sampledAt(topic) >= RESAMPLE_AFTER_MS,
      )
      .sort((one, other) => sampledAt(one.topic) - sampledAt(other.topic));
    const limit = pLimit(READS_AT_ONCE);
    const roundIsOver = AbortSignal.timeout(ROUND.withinMs);
    const results = await Promise.allSettled(
      due
        .slice(0, ROUND.topics)
        .map(({ topic, end, ranges }) =>
          limit(() => (roundIsOver.aborted ? undefined : this.sample(topic, end, ranges, now))),
        ),
    );
    // One unreadable topic must not take the arrows of all others away.
    const failed = results.find((result) => result.status === 'rejected');
    if (failed) this.logger.warn(`A topic's publishers are unknown: ${messageOf(failed.reason)}`);
    for (const { subscriptions } of this.samples.values())
      for (const [uid, { seenAt }] of subscriptions)
        if (now - seenAt >= REMEMBERED_MS) subscriptions.delete(uid);
    const unsampled = due.map(({ topic }) => topic).filter((topic) => !this.samples.has(topic));
    return { byTopic: this.samples, unsampled };
  }

  /** The newest offsets of those partitions that have grown most since the last sample. */
  private rangesOf(topic: string, starts: TopicOffsets | undefined, ends: TopicOffsets) {
    const last = this.samples.get(topic)?.ends;
    const sampled = last?.topicId === ends.topicId ? last.offsets : undefined;
    return [...ends.offsets]
      .map(([partition, to]) => {
        const start = starts?.offsets.get(partition) ?? to;
        const growth = to - Math.max(start, sampled?.get(partition) ?? 0);
        return { partition, from: Math.max(start, to - SAMPLE.events), to, growth };
      })
      .filter(({ growth }) => growth > 0)
      .sort((one, other) => other.growth - one.growth)
      .slice(0, SAMPLE.partitions);
  }

  private async sample(
    topic: string,
    ends: TopicOffsets,
    ranges: ReturnType<TopicPublishers['rangesOf']>,
    now: number,
  ): Promise<void> {
    const claims: ReturnType<TopicPublishers['claimOf']>[] = [];
    const timeUp = AbortSignal.timeout(SAMPLE.withinMs);
    for (const range of ranges) {
      await using scan = new BoundedScan(this.log, { name: topic, id: ends.topicId }, range);
      for (let bytes = 0; bytes < SAMPLE.bytes; scan.take()) {
        const record = await peekUntil(scan, timeUp);
        if (record === undefined) break;
        bytes += record.bytes;
        claims.push(this.claimOf(fromRecord(record)));
      }
    }
    const sources = new Map<string, number>();
    const subscriptions = new Map(
      [...(this.samples.get(topic)?.subscriptions ?? [])]
        .slice(0, MAX_REMEMBERED)
        .map(([uid, { seenAt }]) => [uid, { share: 0, seenAt }]),
    );
    const share = 1 / claims.length;
    for (const { uid, source } of claims) {
      if (uid)
        subscriptions.set(uid, {
          share: share + (subscriptions.get(uid)?.share ?? 0),
          seenAt: now,
        });
      if (source) sources.set(source, share + (sources.get(source) ?? 0));
    }
    this.samples.set(topic, { at: now, ends, subscriptions, sources });
  }

  private claimOf(event: ReturnType<typeof fromRecord>) {
    const named = this.byId.get(causeOf(event).publishedBy ?? '');
    const uid = named && fitsTenant(named, event.tenant ?? null) ? named.uid : undefined;
    return { uid, source: SOURCE.exec(event.source)?.[1] };
  }
}
