import { Injectable } from '@nestjs/common';

import { within } from '#lib/async/wait.js';

/** The result of a health check; `detail` is for operators. */
export interface HealthState {
  readonly ok: boolean;
  readonly detail?: string;
}

/** The result of a named check. */
export interface CheckResult extends HealthState {
  readonly name: string;
}

/** The results of all checks. */
export interface Readiness {
  readonly ready: boolean;
  readonly checks: readonly CheckResult[];
}

const CHECK_TIMEOUT_MS = 2_000;
const KEEP_MS = 250;

/** Collects the health checks of the process's components. */
@Injectable()
export class HealthRegistry {
  private readonly checks = new Map<string, () => Promise<HealthState>>();
  private latest: { readonly at: number; readonly result: Promise<Readiness> } | undefined;

  /**
   * Adds a check with a unique name. A check fails if it throws or takes longer than 2 s.
   * @returns a function that removes the check
   */
  register(name: string, check: () => Promise<HealthState>): () => void {
    this.checks.set(name, check);
    return () => {
      if (this.checks.get(name) === check) this.checks.delete(name);
    };
  }

  /** Runs all checks, at most once in 250 ms. */
  readiness(): Promise<Readiness> {
    const now = performance.now();
    if (!this.latest || now - this.latest.at > KEEP_MS) {
      this.latest = { at: now, result: this.run() };
    }
    return this.latest.result;
  }

  private async run(): Promise<Readiness> {
    const checks = await Promise.all(
      [...this.checks].map(async ([name, check]) => ({ name, ...(await outcomeOf(check)) })),
    );
    return { ready: checks.every(({ ok }) => ok), checks };
  }
}

async function outcomeOf(check: () => Promise<HealthState>): Promise<HealthState> {
  try {
    return await within(CHECK_TIMEOUT_MS, check(), () => new Error('The check timed out.'));
  } catch (error) {
    return { ok: false, detail: error instanceof Error ? error.message : 'The check failed.' };
  }
}
