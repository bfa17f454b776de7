import { Inject, Injectable } from '@nestjs/common';

import type { HealthLimits } from '#kits/subscriptions/domain/assess-health.js';
import {
  noAttempts,
  withAttempts,
  type Attempts,
} from '#kits/subscriptions/domain/failure-rate.js';
import { HEALTH_LIMITS } from '#kits/subscriptions/health/health-limits.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import { FailureRateStore } from '../persistence/failure-rate.store.js';

const LAST_SAVE_MS = 500;

/**
 * Counts this process's attempts, and adds them to the stored failure rates that the health check
 * reads.
 */
@Injectable()
export class CountAttempts {
  private unsaved = new Map<string, Attempts>();

  constructor(
    @Inject(HEALTH_LIMITS) private readonly limits: HealthLimits,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: FailureRateStore,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Saving the rates of failures',
      everyMs: limits.checkEveryMs / 2,
      run: () => this.save(),
      lastSaveMs: LAST_SAVE_MS,
    });
  }

  succeeded(uid: string, count = 1): void {
    const attempts = this.of(uid);
    attempts.succeeded += count;
    attempts.endsWithSuccess = true;
  }

  /**
   * Counts a failed attempt towards the subscription's failure rate.
   * @param isFirst whether the event has not failed before. First failures are counted separately,
   *   so that the retries of a few bad events do not make the whole subscription look failing.
   */
  failed(uid: string, { code, status }: AttemptFault, isFirst: boolean, count = 1): void {
    const attempts = this.of(uid);
    attempts.failed += count;
    if (isFirst) attempts.failedFirst += count;
    attempts.lastFailure = { at: this.clock.now().getTime(), error: { code, status } };
    attempts.isMixed ||= attempts.endsWithSuccess;
    attempts.endsWithSuccess = false;
  }

  /**
   * Adds the counts to the stored rates. A subscription with neither new failures nor a stored rate
   * costs no write. A failed save loses its counts, which hardly changes a rate.
   * @throws DatabaseUnavailable
   */
  async save(): Promise<void> {
    const news = this.unsaved;
    this.unsaved = new Map();
    for (const uids of chunksOf([...news.keys()])) {
      const known = await this.store.find(uids);
      const changed = uids.filter((uid) => known.has(uid) || news.get(uid)!.failed > 0);
      if (changed.length === 0) continue;
      await this.store.change(changed, (uid, stored) =>
        withAttempts(stored, news.get(uid)!, this.clock.now().getTime(), this.limits.failsAfterMs),
      );
    }
  }

  private of(uid: string): Attempts {
    return this.unsaved.getOrInsertComputed(uid, noAttempts);
  }
}
