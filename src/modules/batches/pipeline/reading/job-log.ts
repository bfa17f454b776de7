import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { readRange, type RangePart } from '#kafka/client/read-range.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import { unlessAborted } from '#lib/async/wait.js';
import { JsonWriter } from '#lib/json/json-writer.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { positionOf, writeEnvelope } from '#model/events/event-envelope.js';
import { compileMightPass } from '#model/events/filter/compile-filter.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { Gap, PartitionRange } from '#model/log/position.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { matcherOf, type Job } from '../../domain/jobs/job.js';
import type { FileEvent } from '../../domain/ports.js';
import { decoderFor, resolveRecords, selectEvents, type Resolved } from './select-events.js';

/** A part of a range, with the events that belong to the job. */
export interface JobPart extends RangePart {
  readonly events: readonly FileEvent[];
  /** The records that the filter has skipped, because they could not be decoded. */
  readonly skipped?: readonly Gap[];
}

/** The gaps of a part that begin before an offset. */
export const gapsBefore = ({ gap, skipped = [] }: JobPart, offset: number): readonly Gap[] =>
  gap === undefined ? skipped.filter(({ from }) => from < offset) : [gap];

/** The log as a job sees it. */
@Injectable()
export class JobLog {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly decoder: RecordDecoder,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {}

  /**
   * Reads a range of the job's topic.
   * @throws RegistryUnavailable after the events whose schemas are known
   * @throws LogUnavailable, or the reason of `signal`
   */
  async *read(
    { definition, topicId }: Job,
    range: PartitionRange,
    signal?: AbortSignal,
  ): AsyncGenerator<JobPart> {
    // Jobs come from Postgres, so a process can find one before it knows what the topic ignores or hides.
    if (!(await unlessAborted(this.topics.caughtUp(), signal)))
      throw new LogUnavailable("Kafka cannot confirm the topic's settings now.");
    const [passes, mightPass] = [matcherOf(definition), matcherOf(definition, compileMightPass)];
    const { topic, tenant } = definition;
    const shown = (event: CloudEvent): CloudEvent =>
      tenant !== null && event.tenant === tenant
        ? this.decoder.customers.show(tenant, topic, event)
        : event;
    const skipped: Gap[] = [];
    const matches = (event: CloudEvent, { offset }: LogRecord): boolean => {
      if (passes(definition.filter === null ? event : shown(event))) return true;
      if (mightPass(event))
        skipped.push({ topicId, reason: 'unreadable', from: offset, to: offset + 1 });
      return false;
    };
    const decoder = definition.decodes ? decoderFor(tenant, this.decoder) : undefined;
    for await (const part of readRange(this.log, { ...range, topic, topicId }, signal)) {
      const { records, outage }: Resolved =
        decoder === undefined ? part : await resolveRecords(decoder, part.records, signal);
      for (const piece of selectEvents(records, decoder, matches, shown)) {
        const last = piece.records.at(-1)!;
        yield {
          ...piece,
          skipped: skipped.splice(0),
          nextOffset: last === part.records.at(-1) ? part.nextOffset : last.offset + 1,
        };
      }
      if (outage !== undefined) throw outage;
      if (records.length === 0) yield { ...part, events: [] };
    }
  }
}

/** Limits of one page: a rare filter causes several small requests instead of a huge one. */
const MAX_SCANNED_RECORDS = 10_000;
const MAX_SCANNED_BYTES = 16 * 1024 * 1024;
const MAX_BYTES = 4 * 1024 * 1024;

/** All events of a job from an offset to `nextOffset`. */
export interface EventPage {
  /** Each event with its position, as JSON, with commas between them. */
  readonly envelopes: Buffer;
  readonly gaps: readonly Gap[];
  readonly nextOffset: number;
}

/** Ends where the registry fails, unless that is at the start. */
async function* untilOutage(parts: AsyncIterable<JobPart>): AsyncGenerator<JobPart> {
  let hasAdvanced = false;
  try {
    for await (const part of parts) {
      hasAdvanced = true;
      yield part;
    }
  } catch (error) {
    if (!hasAdvanced || !(error instanceof RegistryUnavailable)) throw error;
  }
}

/**
 * Fills a page with at most `limit` events.
 * @param from the offset at which `parts` start
 * @throws RegistryUnavailable if the first record must wait, LogUnavailable
 */
export async function readPage(
  parts: AsyncIterable<JobPart>,
  from: number,
  limit: number,
): Promise<EventPage> {
  const out = new JsonWriter();
  const gaps: Gap[] = [];
  const scanned = { records: 0, bytes: 0 };
  let [nextOffset, count] = [from, 0];
  for await (const part of untilOutage(parts)) {
    for (const { record, event } of part.events) {
      const before = out.length;
      out.ascii(count === 0 ? '{' : ',{');
      writeEnvelope(out, event, positionOf(record, {}));
      out.ascii('}');
      if (count === limit || (out.length > MAX_BYTES && count > 0)) {
        out.truncate(before);
        for (const gap of gapsBefore(part, record.offset)) gaps.push(gap);
        return { envelopes: out.take(), gaps, nextOffset: record.offset };
      }
      count += 1;
    }
    for (const gap of gapsBefore(part, part.nextOffset)) gaps.push(gap);
    nextOffset = part.nextOffset;
    scanned.records += part.records.length;
    for (const record of part.records) scanned.bytes += record.bytes;
    if (scanned.records >= MAX_SCANNED_RECORDS || scanned.bytes >= MAX_SCANNED_BYTES) break;
  }
  return { envelopes: out.take(), gaps, nextOffset };
}
