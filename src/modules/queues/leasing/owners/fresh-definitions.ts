import { waitAtMost } from '#lib/async/wait.js';
import { DEFINITION_MAX_AGE_MS } from '#model/subscriptions/queue-settings.js';

/**
 * If Kafka takes longer than this to confirm the definitions, workers go on with the known ones
 * until it responds again.
 */
const CONFIRMED_WITHIN_MS = 1_000;

/**
 * Makes sure that jobs are leased by queue definitions that Kafka has confirmed within
 * `DEFINITION_MAX_AGE_MS`. It asks Kafka ahead of time, so that busy workers do not wait.
 */
export class FreshDefinitions {
  private askedAt = -Infinity;
  private confirmedAt = -Infinity;
  private asking: Promise<void> | undefined;
  private isFailing = false;

  /** @param caughtUp reads the definitions to their end as of the call, and never rejects */
  constructor(private readonly caughtUp: () => Promise<boolean>) {}

  /**
   * Call it before leasing, so that jobs are not handed out under outdated queue settings. Resolves
   * once Kafka has confirmed the known definitions, or has failed to do so in time. Returns
   * undefined if there is no need to wait.
   */
  wait(now = performance.now()): Promise<void> | undefined {
    if (now - this.askedAt > DEFINITION_MAX_AGE_MS / 2) this.asking = this.ask(now);
    const isFresh = now - this.confirmedAt < DEFINITION_MAX_AGE_MS;
    return isFresh || this.isFailing ? undefined : this.asking;
  }

  private async ask(now: number): Promise<void> {
    this.askedAt = now;
    this.isFailing = !(await waitAtMost(CONFIRMED_WITHIN_MS, this.caughtUp()));
    if (!this.isFailing) this.confirmedAt = Math.max(this.confirmedAt, now);
  }
}
