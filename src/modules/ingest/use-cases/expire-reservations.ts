import {
  Injectable,
  Logger,
  type BeforeApplicationShutdown,
  type OnApplicationBootstrap,
} from '@nestjs/common';

import { PeriodicTask } from '#common/async/periodic-task.js';
import { messageOf } from '#common/errors/message-of.js';
import { MetricsRegistry, showGauge } from '#common/metrics/metrics-registry.js';
import { PostgresReservationStore } from '../persistence/reservation.store.js';

const EVERY_MS = 60_000;

/** Removes the reservations whose window has ended, and measures the rest. */
@Injectable()
export class ExpireReservations implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private readonly logger = new Logger('Deduplication');
  private readonly task = new PeriodicTask({
    everyMs: EVERY_MS,
    run: (stopped) => this.execute(stopped),
    onError: (error, failures) => {
      if (failures === 1)
        this.logger.warn(`Cannot remove expired reservations yet: ${messageOf(error)}`);
    },
  });
  private bytes = 0;

  constructor(
    private readonly store: PostgresReservationStore,
    registry: MetricsRegistry,
  ) {
    showGauge(
      registry,
      'millrace_ingest_claims_bytes',
      'Space in Postgres that deduplication takes. All processes show the same value.',
      () => this.bytes,
    );
  }

  onApplicationBootstrap(): void {
    this.task.start({ now: true });
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.task.abandon();
  }

  async execute(stopped: AbortSignal): Promise<void> {
    this.bytes = await this.store.bytes();
    await this.store.removeExpired(stopped);
  }
}
