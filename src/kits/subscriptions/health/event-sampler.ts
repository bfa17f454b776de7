import { Inject, Injectable, Logger } from '@nestjs/common';
import pLimit from 'p-limit';

import { BoundedScan, peekUntil } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { messageOf } from '#lib/errors/message-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { WaitingRange, Retention, Sample, Standing } from '../domain/wait-watch.js';

/** Limits the load of one call. The other standings keep their older samples until their turn. */
const READS = 32;
/** A place that does not move needs only one read, so a call goes on with these for this time. */
const UNMOVED_READS_MS = 1_000;
const READS_AT_ONCE = 4;
const READ_MS = 2_000;
const SAMPLED_EVENTS = 50;
const SAMPLED_BYTES = 128 * 1024;
const ASK_AGAIN_MS = 30_000;
/** A topic whose retention nobody has needed for this long may be deleted. */
const FORGET_AFTER_MS = 300_000;

/** A standing with its topic. */
export interface TopicStanding<Kind extends WaitingRange = Standing> {
  readonly topic: string;
  readonly standing: Kind;
}

const limitOf = (text: string | undefined): number => (Number(text) >= 0 ? Number(text) : Infinity);

const isOutdated = ({ sample, range }: WaitingRange): boolean =>
  sample?.from !== range.from || (sample.at === null && sample.to !== range.to);

const needsEpoch = ({ position, range, epoch }: Standing, now: number): boolean =>
  (position.leaderEpoch ?? -1) >= 0 &&
  position.topicId === range.topicId &&
  now - (epoch?.askedAt ?? 0) >= ASK_AGAIN_MS;

/** Groups the standings that ask Kafka the same question. The oldest answers come first. */
function inTurns<Kind extends WaitingRange>(
  all: readonly TopicStanding<Kind>[],
  about: (standing: Kind) => readonly [question: unknown, askedAt: number | undefined],
): readonly (readonly TopicStanding<Kind>[])[] {
  const askedAt = ({ standing }: TopicStanding<Kind>) => about(standing)[1] ?? 0;
  const groups = Map.groupBy(
    all.toSorted((a, b) => askedAt(a) - askedAt(b)),
    ({ topic, standing }) => [topic, standing.partition, about(standing)[0]].join('/'),
  );
  return [...groups.values()];
}

/** Finds out how old waiting events are, how long their topics keep them, and where a log was cut. */
@Injectable()
export class EventSampler {
  private readonly logger = new Logger('Health');
  private readonly retentions = new Map<
    string,
    Retention & { readonly compacts: boolean; readonly readAt: number }
  >();
  private hasFailed = false;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** The retention of a topic in which `sample` has found waiting events. */
  retentionOf(topic: string): Retention | undefined {
    return this.retentions.get(topic);
  }

  /** Those topics that Kafka compacts, or whose settings it has never returned. `sample` logs that. */
  async maybeCompacted(topics: ReadonlySet<string>): Promise<ReadonlySet<string>> {
    const [limit, now] = [pLimit(READS_AT_ONCE), this.clock.now().getTime()];
    await Promise.allSettled([...topics].map((each) => limit(() => this.readRetention(each, now))));
    return new Set([...topics].filter((each) => this.retentions.get(each)?.compacts ?? true));
  }

  /**
   * Renews the oldest samples of `waiting`, and the oldest epochs of `unread`. Never rejects: gaps
   * and failures must be reported regardless.
   */
  async sample(
    waiting: readonly TopicStanding<WaitingRange>[],
    unread: readonly TopicStanding[],
    now: number,
  ): Promise<void> {
    const due = inTurns(
      waiting.filter(({ standing }) => isOutdated(standing)),
      ({ range, sample }) => [range.from, sample?.takenAt],
    );
    const epochs = inTurns(
      unread.filter(({ standing }) => needsEpoch(standing, now)),
      ({ position, epoch }) => [position.leaderEpoch, epoch?.askedAt],
    ).slice(0, READS);
    const unmoved = due
      .slice(READS)
      .filter((sharing) => sharing.some(({ standing }) => standing.positionSince < now));
    let endsAt: number | undefined;
    const limit = pLimit(READS_AT_ONCE);
    const topics = [...new Set(waiting.map(({ topic }) => topic))];
    const results = await Promise.allSettled([
      ...topics.map((topic) => limit(() => this.readRetention(topic, now))),
      ...epochs.map((sharing) => limit(() => this.readEpoch(sharing, now))),
      ...due.slice(0, READS).map((sharing) => limit(() => this.readSample(sharing, now))),
      ...unmoved.map((sharing) =>
        limit(async () => {
          endsAt ??= this.clock.monotonicMs() + UNMOVED_READS_MS;
          if (this.clock.monotonicMs() < endsAt) await this.readSample(sharing, now);
        }),
      ),
    ]);
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined && !this.hasFailed)
      this.logger.warn(`Kafka cannot be asked about waiting events: ${messageOf(failed.reason)}`);
    this.hasFailed = failed !== undefined;
  }

  private async readSample(
    sharing: readonly TopicStanding<WaitingRange>[],
    takenAt: number,
  ): Promise<void> {
    const sample = await this.read(sharing[0]!);
    if (sample === undefined) return;
    for (const { standing } of sharing) standing.sample = { ...sample, ...standing.range, takenAt };
  }

  private async readEpoch(sharing: readonly TopicStanding[], askedAt: number): Promise<void> {
    const { topic, standing: first } = sharing[0]!;
    const ended = await this.log.admin.epochEnd(
      topic,
      first.partition,
      first.position.leaderEpoch!,
    );
    const endOffset = ended?.endOffset ?? Infinity;
    for (const { standing } of sharing) standing.epoch = { endOffset, askedAt };
  }

  private async readRetention(topic: string, now: number): Promise<void> {
    if (now - (this.retentions.get(topic)?.readAt ?? 0) < ASK_AGAIN_MS) return;
    const configs = await this.log.admin.topicConfigs(topic);
    // The oldest reading comes first. Without an answer from Kafka, all of them stay.
    this.retentions.delete(topic);
    for (const [name, { readAt }] of this.retentions) {
      if (now - readAt < FORGET_AFTER_MS) break;
      this.retentions.delete(name);
    }
    const deletes = configs['cleanup.policy']?.includes('delete') ?? true;
    this.retentions.set(topic, {
      ms: deletes ? limitOf(configs['retention.ms']) : Infinity,
      bytes: deletes ? limitOf(configs['retention.bytes']) : Infinity,
      compacts: configs['cleanup.policy']?.includes('compact') ?? false,
      readAt: now,
    });
  }

  /** @returns undefined if the time is up, or the events have just expired */
  private async read({
    topic,
    standing,
  }: TopicStanding<WaitingRange>): Promise<Sample | undefined> {
    const { partition, range } = standing;
    await using scan = new BoundedScan(
      this.log,
      { name: topic, id: range.topicId },
      { partition, from: range.from, to: range.to },
    );
    const timeUp = AbortSignal.timeout(READ_MS);
    const first = await peekUntil(scan, timeUp);
    if (first === undefined) return scan.finished ? { at: null, bytes: 0 } : undefined;
    let [count, bytes] = [0, 0];
    let next: typeof first | undefined = first;
    while (next !== undefined) {
      [count, bytes] = [count + 1, bytes + next.bytes];
      scan.take();
      const isEnough: boolean = count === SAMPLED_EVENTS || bytes > SAMPLED_BYTES;
      next = isEnough ? undefined : await peekUntil(scan, timeUp);
    }
    // Kafka's -1 stands for a record without a time.
    const at = first.timestamp < 0 ? Date.now() : first.timestamp;
    return { at, offset: first.offset, bytes: bytes / count };
  }
}
