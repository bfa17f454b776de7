import type { CheckResult } from '#lib/health/health-registry.js';
import { eventually } from './eventually.js';

type Checks = { readonly checks: readonly CheckResult[] };

/**
 * Waits until the modules of a process have joined their consumer groups. A start waits only a
 * second for that, and some answers, such as an event's deliveries, leave out a module that is late.
 * @param process its URL, or a function that returns its readiness
 */
export async function untilJoined(process: string | (() => Promise<Checks>)): Promise<void> {
  const ask =
    typeof process === 'string'
      ? async () => (await (await fetch(`${process}/readyz`)).json()) as Checks
      : process;
  await eventually(
    ask,
    ({ checks }) => checks.every(({ name, ok }) => ok || !name.startsWith('transport.')),
    120,
  );
}
