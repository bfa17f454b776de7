/** What a heartbeat tells Millrace about the records that a member has handled from Kafka. */
export interface Counts {
  readonly succeeded: number;
  readonly failed: number;
  readonly succeededMsAgo: number;
}

/** Millrace's limit for one report. */
const MOST = 2 ** 31 - 1;

/** Counts those records until Millrace has confirmed them, also through an outage. Pure. */
export class HandledCounts {
  #succeeded = 0;
  #failed = 0;
  #startedAt = 0;

  /** @param failures of that record, which the queue never hears of otherwise */
  succeeded(startedAt: number, failures: number): void {
    this.#succeeded += 1;
    this.#failed += failures;
    this.#startedAt = Math.max(this.#startedAt, startedAt);
  }

  /** The queue counts a success too, because its job is acknowledged. Later successes make up for that. */
  takeBack(): void {
    this.#succeeded -= 1;
  }

  report(now: number): Counts | undefined {
    if (this.#succeeded <= 0) return undefined;
    const succeededMsAgo = Math.max(0, Math.ceil(now - this.#startedAt));
    const [succeeded, failed] = [Math.min(this.#succeeded, MOST), Math.min(this.#failed, MOST)];
    return { succeeded, failed, succeededMsAgo };
  }

  confirmed({ succeeded, failed }: Counts): void {
    this.#succeeded -= succeeded;
    this.#failed -= failed;
  }
}
