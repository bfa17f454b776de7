import { Injectable } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { MetricsRegistry, showGauge } from '#lib/metrics/metrics-registry.js';
import { PostgresReservationStore } from '../persistence/reservation.store.js';

const EVERY_MS = 60_000;

/** Removes the reservations whose window has ended, and measures the rest. */
@Injectable()
export class ExpireReservations {
  private bytes = 0;

  constructor(
    private readonly store: PostgresReservationStore,
    registry: MetricsRegistry,
    tasks: TaskRunner,
  ) {
    showGauge(
      registry,
      'millrace_ingest_claims_bytes',
      'Space in Postgres that deduplication takes. All processes show the same value.',
      () => this.bytes,
    );
    tasks.add({
      name: 'Deleting expired reservations',
      everyMs: EVERY_MS,
      run: (stopped) => this.execute(stopped),
      runsAtStart: true,
    });
  }

  async execute(stopped: AbortSignal): Promise<void> {
    this.bytes = await this.store.bytes();
    await this.store.removeExpired(stopped);
  }
}
