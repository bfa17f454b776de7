import type { Delivery } from '#engine/core/delivery.js';

/** While the brake is on, workers get this many new jobs a second. */
export const BRAKED_PER_SECOND = 10;

/**
 * Slows a queue in which every job fails, so that its backlog stays in the log instead of becoming
 * dead letters. One success ends the slowdown. Pure: the caller passes monotonic milliseconds.
 */
export class FailureBrake {
  /** How many jobs have failed for the first time since the last success. */
  private failures = 0;
  /** The tenant of those jobs, if they all have the same one. */
  private tenant: string | undefined;
  private takenUntil = -Infinity;

  /** @param limit how many jobs must fail in a row to turn the brake on */
  constructor(readonly limit: number) {}

  /**
   * Whether the queue is being slowed, because `limit` jobs in a row have failed. Failures that all
   * belong to one tenant do not count, because they must not slow the other tenants.
   */
  get isOn(): boolean {
    return this.failures >= this.limit && this.tenant === undefined;
  }

  /** When workers may get the next new job. Retries are never slowed. */
  get nextAt(): number {
    return this.isOn ? this.takenUntil : -Infinity;
  }

  taken({ isRetry }: Delivery, now: number): void {
    if (this.isOn && !isRetry) this.takenUntil = now + 1_000 / BRAKED_PER_SECOND;
  }

  /**
   * Counts a job's first failure towards slowing the queue, and ignores its later ones. Call it
   * before the failure is counted in the delivery, or it would not look like the first.
   */
  failed({ hasFailed, tenant }: Delivery): void {
    if (hasFailed) return;
    this.tenant = this.failures === 0 || tenant === this.tenant ? tenant : undefined;
    this.failures += 1;
  }

  succeeded(): void {
    this.failures = 0;
  }
}
