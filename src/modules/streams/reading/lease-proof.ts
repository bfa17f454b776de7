import { Inject, Injectable } from '@nestjs/common';

import { CLOCK, type Clock } from '#lib/time/clock.js';
import { INSTANCE_TTL_SECONDS } from '../persistence/instance.store.js';

const TTL_MS = INSTANCE_TTL_SECONDS * 1000;

/**
 * Remembers when this process last proved that its readers have their leases, by its monotonic
 * clock. A process that was frozen for longer than a lease lasts must deliver nothing until it has
 * checked whether others took over. An unavailable database does not stop it, because nobody can
 * take over without the database.
 */
@Injectable()
export class LeaseProof {
  private provenAt: number | undefined;

  constructor(@Inject(CLOCK) private readonly clock: Clock) {}

  /** Whether another process may have taken the leases without this one knowing. */
  get stale(): boolean {
    return this.provenAt !== undefined && this.clock.monotonicMs() - this.provenAt >= TTL_MS;
  }

  /** The leases were found in the database. @param since start of that check, monotonic ms */
  renew(since: number): void {
    this.provenAt = since;
  }

  /** Needs no proof, because there are no readers or no database. */
  waive(): void {
    this.provenAt = undefined;
  }
}
