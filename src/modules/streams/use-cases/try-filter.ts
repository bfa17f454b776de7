import { Inject, Injectable } from '@nestjs/common';

import { DEFAULT_PAGE_LIMIT } from '#common/collections/paging.js';
import { compileFilter } from '#common/events/filter/compile-filter.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { tenantFor } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { readOnce } from '#shared/schema-registry/read-once.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import { BrowseStart } from '../reading/browse-start.js';
import { BackwardScan } from '../reading/reverse-scan.js';

/** A filter, and the events to try it on. */
export interface FilterTrial {
  readonly filter?: unknown;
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
}

/** Applies a filter to the last events of each partition. */
@Injectable()
export class TryFilter {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly start: BrowseStart,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * @returns the events, newest first
   * @throws TopicNotFound, TopicForbidden, TenantForbidden, FilterInvalid, LogUnavailable,
   *   RegistryUnavailable
   */
  async execute(principal: Principal, name: string, trial: FilterTrial): Promise<TriedEvent[]> {
    const tenant = tenantFor(principal, trial.tenant);
    const passes = compileFilter(trial.filter);
    const limit = trial.limit ?? DEFAULT_PAGE_LIMIT;
    const topic = await this.start.requireTopic(principal, name);
    const scan = new BackwardScan(this.log, topic, await this.start.ranges(topic, {}, limit));
    const view = { tenant, raw: trial.raw };
    const tried: TriedEvent[] = [];
    for (let offsets = limit; tried.length < limit && !scan.finished; offsets *= 2) {
      for await (const record of scan.step(offsets)) {
        const event = await readOnce(this.decoder, record, view, () => scan.buffered);
        if (event === undefined) continue;
        const { partition, offset, timestamp: storedAtMs } = record;
        const { type, subject = null } = event;
        tried.push({ partition, offset, type, subject, storedAtMs, matches: passes(event) });
      }
    }
    return tried.sort((a, b) => b.storedAtMs - a.storedAtMs || b.offset - a.offset).slice(0, limit);
  }
}
