import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import { shapeFor } from '#kits/subscriptions/domain/shape-for.js';
import type { SubscriptionMatcher } from '#kits/subscriptions/domain/subscription-matcher.js';
import type { OffsetRange } from '#kits/telemetry/attempt-log/attempt-ranges.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { FileEvent } from '../../domain/ports.js';
import {
  countUndecodable,
  selectEvents,
  type Decoder,
  type Piece,
} from '../reading/select-events.js';
import type { OwnedPartition } from './owned-partition.js';

/** For the latency, events of so short a time count as published together, at first. */
const SAME_TIME_MS = 100;
/** Bounds the memory of a batch that stays open for a day. An even number. */
const MAX_RUNS = 256;

/** Neighbours in a file that were published at about one time, in Unix milliseconds. */
interface Run {
  readonly timestamp: number;
  events: number;
  bytes: number;
}

/** The offsets and times of the events in a file. Its range also has events that do not match. */
export class FileOffsets {
  count = 0;
  /** How many of them could not be decoded. */
  undecodable = 0;
  /** The start and the end of each range of consecutive offsets. */
  private readonly bounds: number[] = [];
  private runs: Run[] = [];
  private sameTimeMs = SAME_TIME_MS;

  add(events: readonly FileEvent[]): void {
    const { bounds } = this;
    let run = this.runs.at(-1);
    this.count += events.length;
    this.undecodable += countUndecodable(events);
    for (const { record } of events) {
      if (bounds.at(-1) === record.offset) bounds[bounds.length - 1] = record.offset + 1;
      else bounds.push(record.offset, record.offset + 1);
      if (run === undefined || Math.abs(record.timestamp - run.timestamp) > this.sameTimeMs)
        run = this.beginRun(record.timestamp);
      run.events += 1;
      run.bytes += record.bytes;
    }
  }

  /** Counts the file as written. @param now Unix milliseconds */
  countIn(counts: DeliveryCounts, now: number): void {
    counts.succeededAttempts += 1;
    for (const { events, bytes, timestamp } of this.runs)
      counts.delivered(events, bytes, timestamp, now);
  }

  *ranges(): Iterable<OffsetRange> {
    for (let index = 0; index < this.bounds.length; index += 2) {
      const offset = this.bounds[index]!;
      yield { offset, count: this.bounds[index + 1]! - offset };
    }
  }

  private beginRun(timestamp: number): Run {
    if (this.runs.length === MAX_RUNS) this.joinRuns();
    const run = { timestamp, events: 0, bytes: 0 };
    this.runs.push(run);
    return run;
  }

  /** Joins the runs in pairs. Later runs are as long as these are on average. */
  private joinRuns(): void {
    const { runs } = this;
    this.runs = Array.from({ length: MAX_RUNS / 2 }, (_, pair) => {
      const [{ timestamp, events, bytes }, next] = [runs[2 * pair]!, runs[2 * pair + 1]!];
      return { timestamp, events: events + next.events, bytes: bytes + next.bytes };
    });
    const spanMs = runs.at(-1)!.timestamp - runs[0]!.timestamp;
    this.sameTimeMs = Math.max(2 * this.sameTimeMs, spanMs / this.runs.length);
  }
}

/** Starts to time the writing of a file. @returns a function that records its end in the attempt log */
export function startFileAttempt(
  { services, partition }: OwnedPartition,
  target: { readonly topicId: string; readonly file: string },
  offsets: FileOffsets,
): (error?: AttemptFault) => void {
  const { recorder, subscription, clock } = services;
  const startedAt = clock.monotonicMs();
  return (error) => {
    const status = error === undefined ? 'delivered' : 'failed';
    const facts = { ...target, partition, status, trigger: 'schedule', error } as const;
    const at = clock.now().getTime();
    const durationMs = Math.round(clock.monotonicMs() - startedAt);
    for (const { offset, count } of offsets.ranges()) {
      recorder?.record(subscription, facts, { offset, count, at, durationMs });
    }
  };
}

/** The events among the records that a subscription gets, shaped. See `selectEvents`. */
export const matchingEvents = (
  { services: { subscription, decodingReports } }: OwnedPartition,
  records: readonly LogRecord[],
  decoder: Decoder | undefined,
  matcher: SubscriptionMatcher,
): Iterable<Piece> =>
  selectEvents(
    records,
    decoder,
    (event, { topicId, partition, offset, leaderEpoch }) =>
      matcher.matches(topicId, { event, partition, offset, leaderEpoch }),
    (event) => shapeFor(subscription, event, decodingReports),
  );
