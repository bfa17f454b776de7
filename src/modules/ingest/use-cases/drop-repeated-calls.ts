import { setImmediate as nextTurn } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import pLimit from 'p-limit';

import { BoundedScan, peekUntil, RECORDS_PER_TURN } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { partitionFor } from '#kafka/client/publish/batcher.js';
import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import { callIdOf, withCall, type ClientCall } from '#kits/publishing/domain/client-call.js';
import type { Position, PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import { PublishMetrics } from '#kits/publishing/writing/publish-metrics.js';
import type { Holder } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { messageId } from '#model/events/message-id.js';

/** Another process may have stamped the first attempt's record, with a clock that is behind. */
const CLOCK_SKEW_MS = 2_000;
/** After this time, the events that were not found are stored. A copy is better than a loss. */
export const SEARCH_MS = 5_000;
/** So that a slow partition does not use up the time of the others. */
const PARTITIONS_AT_ONCE = 8;

/** The events of a request, with what its client says about them. */
export interface CalledEvents {
  readonly topic: string;
  readonly accepted: readonly AcceptedEvent[];
  /** By the index of the event. Empty if the client says nothing. */
  readonly calls: readonly (ClientCall | undefined)[];
  /** A search counts towards its share of the scans. */
  readonly holder: Holder;
}

/** Stores events in order. @param indexes of these events in the request; undefined: it is all */
export type StoreSome = (
  events: readonly AcceptedEvent[],
  indexes?: readonly number[],
) => Promise<readonly PublishOutcome[]>;

const isRepeat = (call: ClientCall | undefined): boolean =>
  call?.firstAttemptAgeSeconds !== undefined;

const nameOf = (topic: string, event: CloudEvent, callId = ''): string =>
  messageId(topic, event) + callId;

/**
 * Stores an event once if its client repeats a call whose response was lost. The repeat says how old
 * its first attempt is, and is looked for in its partition from that time on. So a first attempt
 * needs neither Postgres nor a read (docs/design/publishing.md#a-repeated-call).
 */
@Injectable()
export class DropRepeatedCalls {
  /** The requests that this process is storing now. A search would not find their events yet. */
  private readonly running = new Map<CalledEvents, Promise<unknown>>();

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly quotas: Quotas,
    private readonly metrics: PublishMetrics,
  ) {}

  /**
   * @returns the outcome of each event; a repeat that was found has the position of its original
   * @throws LogUnavailable, LogTopicGone or ShareUsedUp if nothing was stored, and the errors of `store`
   */
  async execute(request: CalledEvents, store: StoreSome): Promise<readonly PublishOutcome[]> {
    const { accepted, calls } = request;
    const events =
      calls.length === 0 ? accepted : accepted.map((each, at) => withCall(each, calls[at]));
    const outcomes = calls.some(isRepeat) ? this.storeRest(request, events, store) : store(events);
    this.running.set(request, outcomes);
    try {
      return await outcomes;
    } finally {
      this.running.delete(request);
    }
  }

  private async storeRest(
    request: CalledEvents,
    events: readonly AcceptedEvent[],
    store: StoreSome,
  ): Promise<readonly PublishOutcome[]> {
    const { holder, calls } = request;
    // The age is counted up to now, so this comes before the waits.
    const ageMs = 1_000 * Math.max(...Array.from(calls, (c) => c?.firstAttemptAgeSeconds ?? 0));
    const since = this.clock.now().getTime() - ageMs - CLOCK_SKEW_MS;
    const earlier = this.earlierAttempts(request);
    if (earlier.length > 0)
      await this.quotas.during('waiting_scans', holder, () => Promise.allSettled(earlier));
    const never = new AbortController().signal;
    const known = await this.quotas.scan(holder, never, () => this.find(request, since));
    const rest = [...events.keys()].filter((index) => !known.has(index));
    const unknown = rest.map((index) => events[index]!);
    const stored = rest.length === 0 ? [] : await store(unknown, rest);
    rest.forEach((index, at) => known.set(index, stored[at]!));
    return events.map((_, index) => known.get(index)!);
  }

  /** The running requests that have one of the repeated events. */
  private earlierAttempts({ topic, accepted, calls }: CalledEvents): Promise<unknown>[] {
    const repeats = accepted.filter((_, index) => isRepeat(calls[index]));
    const tenants = new Map(repeats.map(({ event }) => [event.id, event.tenant]));
    const isRepeated = ({ event: { id, tenant } }: AcceptedEvent): boolean =>
      tenants.has(id) && tenants.get(id) === tenant;
    return [...this.running].flatMap(([other, outcomes]) =>
      other.topic === topic && other.accepted.some(isRepeated) ? [outcomes] : [],
    );
  }

  /**
   * The outcomes of the events that must not be stored now, by their index.
   * @param timestamp where the search begins, in Unix milliseconds
   */
  private async find(
    { topic: name, accepted, calls }: CalledEvents,
    timestamp: number,
  ): Promise<Map<number, PublishOutcome>> {
    const known = new Map<number, PublishOutcome>();
    const topic = await this.log.admin.describeTopic(name);
    if (topic === undefined) return known;
    const repeats = (index: number): boolean => isRepeat(calls[index]);
    const nameAt = (index: number) => nameOf(name, accepted[index]!.event, calls[index]?.callId);
    const byPartition = Map.groupBy([...accepted.keys()], (index) =>
      partitionFor(accepted[index]!.record.partitionBy, topic.partitions.length),
    );
    const partitions = [...byPartition.keys()].filter((at) => byPartition.get(at)!.some(repeats));
    const [starts, ends] = await Promise.all([
      this.log.admin.knownOffsets(name, { timestamp }, partitions),
      this.log.admin.knownOffsets(name, 'latest', partitions),
    ]);
    const timeUp = AbortSignal.timeout(SEARCH_MS);
    await pLimit(PARTITIONS_AT_ONCE).map(partitions, async (partition) => {
      const indexes = byPartition.get(partition)!;
      const wanted = Map.groupBy(indexes.filter(repeats), nameAt);
      const range = { partition, from: starts.get(partition), to: ends.get(partition) };
      try {
        for (const [found, position] of await this.search(topic, range, wanted, timeUp))
          for (const index of wanted.get(found)!) known.set(index, position);
      } catch (error) {
        if (!(error instanceof LogUnavailable)) throw error;
        // The partition may be back before a write gives up, which would then store a copy. Its
        // new events wait too, so that they keep their order.
        for (const index of indexes) known.set(index, error);
      }
    });
    return known;
  }

  /** Reads a range until it has found all names, or the time is up. @throws LogUnavailable */
  private async search(
    topic: TopicDescription,
    { partition, from, to }: { partition: number; from?: number; to?: number },
    names: ReadonlyMap<string, unknown>,
    timeUp: AbortSignal,
  ): Promise<ReadonlyMap<string, Position>> {
    if (from === undefined || to === undefined)
      throw new LogUnavailable(`Partition ${partition} of ${topic.name} is not available.`);
    const found = new Map<string, Position>();
    if (from < 0) return found;
    await using scan = new BoundedScan(this.log, topic, { partition, from, to });
    for (let count = 1; found.size < names.size && !timeUp.aborted; count += 1) {
      const record = await peekUntil(scan, timeUp);
      if (record === undefined) break;
      const name = nameOf(topic.name, fromRecord(record), callIdOf(record));
      if (names.has(name)) found.set(name, { partition, offset: record.offset, duplicate: true });
      scan.take();
      if (count % RECORDS_PER_TURN === 0) await nextTurn();
    }
    if (timeUp.aborted && scan.position < to)
      this.metrics.countUnsureRepeats(names.size - found.size);
    return found;
  }
}
