import { Injectable, Logger } from '@nestjs/common';

import { TooManyReservations } from '#kits/publishing/domain/ingest.errors.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { MetricsRegistry, showGauge } from '#lib/metrics/metrics-registry.js';
import {
  PostgresReservationStore,
  type ReservationCount,
} from '../persistence/reservation.store.js';
import type { Reservation } from '../publishing/deduplication/ports.js';

/** A few gigabytes in Postgres. */
export const MAX_TENANT_RESERVATIONS = 10_000_000;
const SAVE_EVERY_MS = 5_000;
/** No key has a longer tenant, so only the operator can publish for one. */
const MAX_TENANT_LENGTH = 256;

/**
 * Bounds the reservations of each tenant. A request only counts in memory. The processes add up
 * their counts in Postgres every few seconds, so a tenant can exceed the bound by what it reserves
 * meanwhile.
 */
@Injectable()
export class LimitReservations {
  private readonly logger = new Logger('Deduplication');
  private readonly unsaved = new Map<string, ReservationCount>();
  private full: ReadonlySet<string> = new Set();
  private readonly task = this.tasks.add({
    name: 'Counting the reservations of tenants',
    pauseMs: () => SAVE_EVERY_MS,
    run: () => this.compare(),
    isNeeded: () => this.unsaved.size + this.full.size > 0,
  });

  constructor(
    private readonly store: PostgresReservationStore,
    registry: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {
    showGauge(
      registry,
      'millrace_ingest_full_tenants',
      'Tenants whose new deduplicated events this process refuses, because they have too many reservations.',
      () => this.full.size,
    );
  }

  /** The error for new reservations of this tenant, if it may have no more. */
  refusalOf(tenant: string | null): TooManyReservations | undefined {
    if (tenant === null || !this.full.has(tenant)) return undefined;
    return new TooManyReservations(MAX_TENANT_RESERVATIONS);
  }

  /** Counts new reservations. Those of the operator have no bound. */
  count(tenant: string | null, reservations: readonly Reservation[]): void {
    if (tenant === null || tenant.length > MAX_TENANT_LENGTH) return;
    for (const { identity } of reservations) {
      const { windowSeconds } = identity;
      const key = `${windowSeconds} ${tenant}`;
      const count = this.unsaved.get(key);
      if (count === undefined) this.unsaved.set(key, { tenant, windowSeconds, reservations: 1 });
      else count.reservations += 1;
    }
    this.task.start();
  }

  /** Saves the counts and finds the full tenants now, or joins the run that does so. */
  execute(): Promise<void> {
    return this.task.run();
  }

  /** A failure drops these counts: Postgres may have them, and too few harm less than too many. */
  private async compare(): Promise<void> {
    const counts = [...this.unsaved.values()];
    this.unsaved.clear();
    if (counts.length > 0) await this.store.addCounts(counts);
    const tenants = [...this.full, ...counts.map(({ tenant }) => tenant)];
    const full = await this.store.tenantsWith(MAX_TENANT_RESERVATIONS, tenants);
    for (const tenant of full)
      if (!this.full.has(tenant))
        this.logger.warn(`The tenant ${tenant} has too many reservations.`);
    this.full = new Set(full);
  }
}
