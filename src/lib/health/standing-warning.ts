import type { Logger } from '@nestjs/common';

import type { HealthState } from './health-registry.js';

const REMIND_MS = 600_000;

/** A warning in `/readyz`, which the log repeats every ten minutes. The process stays ready. */
export class StandingWarning {
  health: HealthState = { ok: true };
  private logged = { state: 'fine', at: 0 };

  constructor(
    private readonly logger: Logger,
    private readonly allClear: string,
  ) {}

  /**
   * @param state `fine` ends the warning
   * @param cause only for the log, because `/readyz` needs no key
   */
  report(state: string, warning: string, cause = ''): void {
    const at = performance.now();
    const isFine = state === 'fine';
    this.health = { ok: true, detail: isFine ? undefined : `Warning: ${warning}` };
    if (state === this.logged.state && (isFine || at - this.logged.at < REMIND_MS)) return;
    this.logged = { state, at };
    if (isFine) this.logger.log(this.allClear);
    else this.logger.warn(warning + cause);
  }
}
