import { Injectable, Logger } from '@nestjs/common';

import { sourcesState } from '#kafka/contracts/sources.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { messageOf } from '#lib/errors/message-of.js';
import { BoundedLabel } from '#lib/metrics/bounded-label.js';
import {
  defineCounter,
  defineGauge,
  MetricsRegistry,
  type Sample,
} from '#lib/metrics/metrics-registry.js';
import type { SourceState } from '#model/publishing/source-state.js';
import { ActivityStore } from '../persistence/activity.store.js';

const requests = defineCounter(
  'millrace_source_requests_total',
  'Requests to a source by outcome. `failed` ones were verified, but not stored.',
);
const failing = defineGauge(
  'millrace_sources_failing',
  'Sources that only refuse, or lose events. Every process shows the same number.',
);

const noRequests = () => ({
  stored: 0,
  duplicate: 0,
  handshake: 0,
  unverified: 0,
  'too-large': 0,
  limited: 0,
  failed: 0,
});

/** How a request to a source has ended. */
export type Outcome = keyof ReturnType<typeof noRequests>;

/** Counts the requests of the sources that exist, so that unknown ids make no series. */
@Injectable()
export class SourceMetrics {
  private readonly logger = new Logger('Sources');
  private readonly bySource = new BoundedLabel(noRequests);

  constructor(
    registry: MetricsRegistry,
    @InjectStateTable(sourcesState) private readonly sources: StateTable<SourceState>,
    private readonly store: ActivityStore,
  ) {
    const health = new CachedReading(() => this.readHealth());
    registry.addCollector(() => this.collectRequests());
    registry.addCollector(async () => (await health.peek()) ?? []);
  }

  count(sourceId: string, outcome: Outcome): void {
    this.bySource.of(sourceId)[outcome] += 1;
  }

  private collectRequests(): readonly Sample[] {
    const ids = new Set(Array.from(this.sources.values(), ({ id }) => id));
    return this.bySource.collect(ids).flatMap(([source, counts]) =>
      Object.entries(counts).map(([outcome, value]) => ({
        metric: requests,
        labels: { source, outcome },
        value,
      })),
    );
  }

  private async readHealth(): Promise<readonly Sample[]> {
    try {
      return [{ metric: failing, labels: {}, value: await this.store.countFailing() }];
    } catch (error) {
      this.logger.debug(`The health of the sources cannot be read: ${messageOf(error)}`);
      return [];
    }
  }
}
