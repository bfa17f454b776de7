import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { MINUTE_MS } from '#lib/time/units.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { minuteOf, OVERVIEW_MINUTES, startOf } from '../domain/minutes.js';
import { CounterStore } from '../persistence/counter.store.js';
import { SampleTopics } from './sample-topics.js';

/** Events per second, of all tenants, and all over the same minutes. */
export interface Rates {
  /** When those minutes began, in RFC 3339. */
  readonly since: string;
  /** By a topic's name. */
  published(topic: string): number;
  /** By the uid of a subscription that has had any event. Dead letters count, as they did in the topic. */
  readonly delivered: ReadonlyMap<string, number>;
}

/** Returns the rates for the map and for consumer groups. The caller checks who may see them. */
@Injectable()
export class GetRates {
  private readonly byName: StateIndex<TopicState>;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    private readonly sampleTopics: SampleTopics,
    private readonly counters: CounterStore,
  ) {
    this.byName = topics.indexBy(({ name }) => name);
  }

  /** @throws DatabaseUnavailable */
  async execute(): Promise<Rates> {
    await this.sampleTopics.reading.recent();
    const now = this.clock.now().getTime();
    const from = minuteOf(now) - OVERVIEW_MINUTES + 1;
    const { flows, firstMinute = from } = await this.counters.busy(from);
    // A system that has just started has fewer minutes to share its events among.
    const seconds = Math.max(MINUTE_MS, now - firstMinute * MINUTE_MS) / 1_000;
    return {
      since: startOf(firstMinute),
      published: (topic) =>
        (flows.get(this.byName.get(topic)?.uid ?? '')?.published ?? 0) / seconds,
      delivered: new Map(
        [...flows].map(([uid, flow]) => [uid, (flow.delivered + flow.deadLettered) / seconds]),
      ),
    };
  }
}
