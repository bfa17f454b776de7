import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { leaderEpochsOf } from '#kits/subscriptions/positions/topic-ends.js';
import { RequestInvalid, CursorInvalid } from '#lib/http/request-errors.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import { parseFrom, type From } from '../domain/from.js';
import { RangeNotOver } from '../domain/streams.errors.js';
import { decodeRange, type PartitionRange } from '../domain/topic-range.js';
import type { BrowsedTopic, BrowseWhere } from './browse-start.js';
import { neededFor, offsetsAt, requireOffsets, type Offsets } from './offsets-at.js';

/** A record gets its time before it is sent to Kafka, and sending is given up within this time. */
const IN_FLIGHT_MS = 12_000;
/** A client whose clock is ahead by less than this is asked to wait. */
const CLOCK_SKEW_MS = 15_000;

/** Fixes the range of a topic's stream as offsets. */
@Injectable()
export class RangeStart {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws RequestInvalid, PositionInvalid, CursorInvalid, RangeNotOver, LogUnavailable */
  async ranges(topic: BrowsedTopic, where: BrowseWhere): Promise<readonly PartitionRange[]> {
    const { name } = topic;
    const { partition: only, cursor } = where;
    const ends = await this.log.admin.offsets(name, 'latest', neededFor(only));
    if (cursor !== undefined) return resumed(topic, cursor, ends);
    if (only !== undefined && !ends.has(only))
      throw new RequestInvalid(`The topic has no partition ${only}.`);
    const from = parseFrom(where.from ?? 'earliest', only);
    const to = where.to === undefined ? undefined : parseFrom(where.to, only, 'to');
    if (from.kind === 'time' && to?.kind === 'time' && to.timestamp < from.timestamp)
      throw new PositionInvalid('`to` must not be before `from`.');
    for (const position of [from, to])
      if (position?.kind === 'offsets') requireOffsets(position.offsets, ends);
    const first = await this.first(name, from, only);
    const last = to && (await this.last(name, to, ends, only));
    const epochs = await leaderEpochsOf(this.log, name);
    return (only === undefined ? [...ends.keys()] : [only]).map((partition) => {
      const start = first.get(partition) ?? 0;
      const end = last === undefined ? Infinity : (last.get(partition) ?? 0);
      return { partition, from: start, to: Math.max(start, end), leaderEpoch: epochs[partition] };
    });
  }

  /** Begins before the log's start if events of the range may have expired, so that is a gap. */
  private async first(topic: string, from: From, only?: number): Promise<Offsets> {
    const asked = await offsetsAt(this.log, topic, from, only);
    if (from.kind === 'earliest' || from.kind === 'latest') return asked;
    const starts = await this.log.admin.offsets(topic, 'earliest', neededFor(only));
    if (from.kind === 'offsets') return new Map([...starts, ...asked]);
    const doubtful = [...starts].filter(
      ([partition, start]) => start > 0 && asked.get(partition) === start,
    );
    if (doubtful.length === 0 || (await this.retains(topic, from.timestamp))) return asked;
    return new Map([...asked, ...doubtful.map(([partition]) => [partition, 0] as const)]);
  }

  private async retains(topic: string, timestamp: number): Promise<boolean> {
    const configs = await this.log.admin.topicConfigs(topic);
    if (Number(configs['retention.bytes']) >= 0) return false;
    const retentionMs = Number(configs['retention.ms']);
    return retentionMs < 0 || this.clock.now().getTime() - timestamp < retentionMs;
  }

  /**
   * A time names its final offset when a later event follows it, or when no earlier one can arrive
   * any more. Until then, an event could fall between this range and the next one.
   */
  private async last(topic: string, to: From, ends: Offsets, only?: number): Promise<Offsets> {
    if (to.kind !== 'time') return offsetsAt(this.log, topic, to, only);
    const aheadMs = to.timestamp - this.clock.now().getTime();
    if (aheadMs > CLOCK_SKEW_MS)
      throw new PositionInvalid(
        '`to` is in the future. Use `latest`, or omit it to follow the topic.',
      );
    const offsets = await offsetsAt(this.log, topic, to, only);
    const isFollowed = [...offsets].every(([partition, at]) => at < (ends.get(partition) ?? 0));
    const waitMs = aheadMs + IN_FLIGHT_MS;
    if (waitMs > 0 && !isFollowed) throw new RangeNotOver(Math.ceil(waitMs / 1000));
    return offsets;
  }
}

function resumed(topic: BrowsedTopic, cursor: string, ends: Offsets): readonly PartitionRange[] {
  const { topicId, ranges } = decodeRange(cursor);
  if (topicId !== topic.id || !ranges.every(({ partition }) => ends.has(partition)))
    throw new CursorInvalid('This cursor belongs to another topic, or the topic was recreated.');
  return ranges;
}
