import { Inject, Injectable } from '@nestjs/common';
import { setImmediate } from 'node:timers/promises';

import { peekUntil } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogOffsetOutOfRange } from '#kafka/client/log.errors.js';
import { readRecord } from '#kafka/client/read-record.js';
import { ReverseScan } from '#kafka/client/reverse-scan.js';
import { KeyLimited } from '#kits/auth/auth.errors.js';
import { requireAnyScope, tenantFor } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { readOnce } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { DEFAULT_PAGE_LIMIT } from '#lib/collections/paging.js';
import { expecting } from '#lib/errors/error-code.js';
import { compileFilter } from '#model/events/filter/compile-filter.js';
import { EventNotFound } from '#model/events/topic.errors.js';
import {
  compileTransform,
  requireNoNearMiss,
  type Transform,
} from '#model/events/transform/transform.js';
import type { LogRecord } from '#model/log/log-record.js';
import { toRecordJson, type RecordJson } from '#model/log/record-json.js';
import { effects, rehearse, type Rehearsal } from '../domain/rehearsal.js';
import { BrowseStart, foundEvent, type BrowsedTopic } from '../reading/browse-start.js';
import type { FoundEvent } from '../reading/reader-items.js';

const WAIT_MS = 2_000;
const SAMPLES_PER_EFFECT = 3;
/** A trial reads no more than this. */
const TRIAL_LIMITS = { records: 10_000, bytes: 32 * 1024 * 1024, ms: 3_000 };

/** A filter and a transform, and the events to try them on. */
export interface FilterTrial {
  readonly filter?: unknown;
  readonly transform?: Transform | null;
  /** Only this tenant's events, as for a subscription of the tenant. */
  readonly tenant?: string | null;
  /** As for a subscription with `raw`. */
  readonly raw?: boolean | null;
  readonly limit?: number | null;
}

/** An event, and the filter's result for it. */
export interface TriedEvent {
  readonly partition: number;
  readonly offset: number;
  readonly type: string;
  readonly subject: string | null;
  readonly storedAtMs: number;
  readonly matches: boolean;
  /** Only if it matches, and the trial has a transform. */
  readonly effect?: Rehearsal['effect'];
}

/** The result of a trial. */
export interface TrialResult {
  /** Newest first. */
  readonly events: readonly TriedEvent[];
  /** The newest events of each effect, failures first. */
  readonly samples: readonly (TriedEvent & Rehearsal)[];
  /** The transform's paths and placeholders that found no value in any matching event. */
  readonly unmatched: readonly string[];
}

const newestFirst = (a: TriedEvent, b: TriedEvent): number =>
  b.storedAtMs - a.storedAtMs || b.offset - a.offset || a.partition - b.partition;

const fewOfEach = (samples: TrialResult['samples']) =>
  effects.flatMap((wanted) =>
    samples
      .filter(({ effect }) => effect === wanted)
      .sort(newestFirst)
      .slice(0, SAMPLES_PER_EFFECT),
  );

/** Reads a few events of a topic once, without a cursor. */
@Injectable()
export class InspectEvents {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly start: BrowseStart,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * Returns the event at a position. With `record`, it also returns the record's exact bytes.
   * @throws ScopeMissing, KeyLimited, TopicNotFound, TopicForbidden, EventNotFound, LogUnavailable, RegistryUnavailable
   */
  async get(
    principal: Principal,
    name: string,
    partition: number,
    offset: number,
    { raw = false, record: withRecord = false }: { raw?: boolean; record?: boolean } = {},
  ): Promise<FoundEvent & { readonly record?: RecordJson }> {
    if (withRecord) requireAnyScope(principal, 'browse', 'consume');
    // A record's headers belong to its producers, and a transform may hide fields of its value.
    if (withRecord && principal.tenant !== null) throw new KeyLimited();
    const topic = await this.start.requireTopic(principal, name);
    const record = await this.recordAt(topic, partition, offset);
    if (record === undefined) throw new EventNotFound({ topic: name, partition, offset });
    const event = await readOnce(this.decoder, record, { tenant: principal.tenant, raw });
    if (event === undefined) throw new EventNotFound({ topic: name, partition, offset });
    return {
      ...foundEvent(principal, record, event),
      ...(withRecord && { record: toRecordJson(record) }),
    };
  }

  private async recordAt(
    { name, id }: BrowsedTopic,
    partition: number,
    offset: number,
  ): Promise<LogRecord | undefined> {
    const ends = await this.log.admin.offsets(name, 'latest', [partition]);
    if (offset >= (ends.get(partition) ?? 0)) return undefined;
    const position = { topic: name, topicId: id, partition, offset };
    return readRecord(this.log, position, WAIT_MS).catch(expecting(LogOffsetOutOfRange));
  }

  /**
   * Applies a filter to the last events of each partition, and a transform to those that match.
   * @throws TopicNotFound, TopicForbidden, TenantForbidden, FilterInvalid, LogUnavailable,
   *   RegistryUnavailable, TransformInvalid
   */
  async tryFilter(principal: Principal, name: string, trial: FilterTrial): Promise<TrialResult> {
    const tenant = tenantFor(principal, trial.tenant);
    const passes = compileFilter(trial.filter);
    if (trial.transform) requireNoNearMiss(trial.transform);
    const transform = trial.transform && compileTransform(trial.transform);
    const limit = trial.limit ?? DEFAULT_PAGE_LIMIT;
    const topic = await this.start.requireTopic(principal, name);
    const view = { tenant, raw: trial.raw };
    const tried: TriedEvent[] = [];
    let samples: TrialResult['samples'] = [];
    for await (const { record, scan } of this.newest(topic, limit, () => tried.length < limit)) {
      const event = await readOnce(this.decoder, record, view, () => scan.buffered);
      if (event === undefined) continue;
      const { partition, offset, timestamp: storedAtMs } = record;
      const { type, subject = null } = event;
      const found = { partition, offset, type, subject, storedAtMs, matches: passes(event) };
      const rehearsal = transform && found.matches ? rehearse(transform, event, name) : undefined;
      tried.push({ ...found, effect: rehearsal?.effect });
      if (rehearsal === undefined) continue;
      samples = fewOfEach([...samples, { ...found, ...rehearsal }]);
      // A template can make a large body of each small event. Deliveries must go on meanwhile.
      await setImmediate();
    }
    const events = tried.sort(newestFirst).slice(0, limit);
    return {
      events,
      samples: samples.filter((each) => newestFirst(each, events.at(-1)!) <= 0),
      unmatched: transform?.unmatched(1) ?? [],
    };
  }

  /** Reads back in rounds, each twice as long. The partitions share a round's offsets equally. */
  private async *newest(topic: BrowsedTopic, limit: number, needsMore: () => boolean) {
    let unread = await this.start.ranges(topic, {}, limit);
    let { records, bytes } = TRIAL_LIMITS;
    const timeUp = AbortSignal.timeout(TRIAL_LIMITS.ms);
    for (let offsets = limit; unread.length > 0 && needsMore(); offsets *= 2) {
      const open = unread.filter(({ from, to }) => from < to);
      const share = Math.ceil(offsets / open.length);
      unread = open.map((range) => ({ ...range, to: range.to - share }));
      for (const range of open) {
        const from = Math.max(range.from, range.to - share);
        const scan = new ReverseScan(this.log, topic, { ...range, from });
        for (let record; !timeUp.aborted && (record = await peekUntil(scan, timeUp)); scan.take()) {
          yield { record, scan };
          records -= 1;
          bytes -= record.bytes;
          if (records <= 0 || bytes <= 0) return;
        }
      }
    }
  }
}
