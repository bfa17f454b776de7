import { Inject, Injectable } from '@nestjs/common';

import type { Principal } from '#kits/auth/principal.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { addFlows, NO_FLOW, quantileSeconds, type Flow } from '../domain/counts.js';
import { minuteOf, startOf } from '../domain/minutes.js';
import { CounterStore } from '../persistence/counter.store.js';
import { SampleStore } from '../persistence/sample.store.js';
import { SampleTopics } from './sample-topics.js';
import { SelectCounters, type CounterFilter } from './select-counters.js';

/** The figures of one minute. */
export interface Point extends Flow {
  readonly at: string;
  readonly p50Seconds: number | null;
  readonly p99Seconds: number | null;
  /** Null: the minute has no sample, or one without a kind that matters here. */
  readonly backlog: number | null;
}

/** Returns a point for each minute, up to the running one. */
@Injectable()
export class GetSeries {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly select: SelectCounters,
    private readonly sampleTopics: SampleTopics,
    private readonly counters: CounterStore,
    private readonly samples: SampleStore,
  ) {}

  /** @throws TopicForbidden, SubscriptionForbidden, DatabaseUnavailable */
  async execute(
    principal: Principal,
    filter: CounterFilter,
    rangeSeconds: number,
  ): Promise<readonly Point[]> {
    const { total, perSubscription, subscriptions, topics } = this.select.execute(
      principal,
      filter,
    );
    if (principal.tenant === null && topics.length > 0) await this.sampleTopics.reading.recent();
    const length = Math.ceil(rangeSeconds / 60);
    const from = minuteOf(this.clock.now().getTime()) - length + 1;
    // First, so that the counters have the backlog of each of these minutes.
    const sampled = await this.samples.backlogMinutes(from);
    const inbound = await this.counters.byMinute(total, from);
    const outbound = perSubscription
      ? await this.counters.byMinute(perSubscription, from)
      : inbound;
    const kinds = new Set(subscriptions.map(({ first }) => first.kind));
    return Array.from({ length }, (_, index) => {
      const minute = from + index;
      const { durations = [], backlog = 0, ...flow } = outbound.get(minute) ?? {};
      return {
        at: startOf(minute),
        ...addFlows(NO_FLOW, { ...flow, published: inbound.get(minute)?.published }),
        p50Seconds: quantileSeconds(durations, 0.5),
        p99Seconds: quantileSeconds(durations, 0.99),
        backlog: sampled.get(minute)?.every((missing) => !kinds.has(missing)) ? backlog : null,
      };
    });
  }
}
