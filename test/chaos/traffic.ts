import { setTimeout as pause } from 'node:timers/promises';

import type { Arrival, Observed, Period } from '../crash/checker/chaos-table.js';
import type { Acknowledged } from '../crash/checker/check-delivery.js';
import { Load } from '../crash/support/load.js';
import type { Deployment } from './deployment.js';
import type { Flow, Receiver } from './flows.js';

const LOOK_EVERY_MS = 100;
const FLOW_WITHIN_MS = 90_000;
const DRAINED_WITHIN_MS = 30_000;

/** Runs the publishers of one flow, and watches its receivers. */
export class Traffic {
  readonly periods: (Period & { stalled: readonly string[] })[] = [];
  private readonly arrivals = new Map<Receiver, Arrival[]>();
  private readonly load: Load;

  constructor(
    deployment: Deployment,
    private readonly flow: Flow,
  ) {
    this.load = new Load(deployment, flow.plan);
    for (const receiver of flow.receivers) this.arrivals.set(receiver, []);
    setInterval(() => this.look(), LOOK_EVERY_MS);
  }

  /** The events from now on belong to this fault. */
  begin(fault: string): void {
    this.periods.push({ fault, firstEvent: this.load.count, stalled: [] });
  }

  get acknowledged(): readonly Acknowledged[] {
    return this.load.acknowledged;
  }

  /**
   * Waits until each kind has delivered, of each key, an event that was published after this call.
   * @returns the kinds that have not, after a long time
   */
  async untilFlow(): Promise<readonly string[]> {
    const [firstEvent, since] = [this.load.count, performance.now()];
    for (;;) {
      await pause(2 * LOOK_EVERY_MS);
      const stalled = [...this.arrivals]
        .filter(
          ([, arrivals]) =>
            !this.flows(
              firstEvent,
              arrivals.filter(({ ms }) => ms > since),
            ),
        )
        .map(([{ kind }]) => kind);
      this.periods.at(-1)!.stalled = stalled;
      if (stalled.length === 0 || performance.now() - since > FLOW_WITHIN_MS) return stalled;
    }
  }

  /** Ends the publishers, and waits for the last events. What is missing then counts as lost. */
  async finish(): Promise<readonly Observed[]> {
    // A publisher does not end while Millrace rejects its events.
    await Promise.race([this.load.stop(), pause(DRAINED_WITHIN_MS)]);
    const deadline = performance.now() + DRAINED_WITHIN_MS;
    for (;;) {
      await pause(2_000);
      this.look();
      const observed = [...this.arrivals].map(([{ kind, check }, arrivals]) => ({
        kind,
        arrivals,
        violations: check(this.acknowledged),
      }));
      const isClean = observed.every(({ violations }) => violations.length === 0);
      if (isClean || performance.now() > deadline) return observed;
    }
  }

  /** Notes the time of what has come since the last look. */
  private look(): void {
    const ms = performance.now();
    for (const [receiver, arrivals] of this.arrivals)
      for (const { messageId } of receiver.received().slice(arrivals.length))
        arrivals.push({ messageId, ms });
  }

  private flows(firstEvent: number, arrivals: readonly Arrival[]): boolean {
    const came = new Set(arrivals.map(({ messageId }) => messageId));
    const counts = new Map<string, number>();
    for (const { key, messageId } of this.acknowledged.slice(firstEvent))
      if (came.has(messageId)) counts.set(key, (counts.get(key) ?? 0) + 1);
    // A key's first request may have been on its way already.
    return [...counts.values()].filter((count) => count > 1).length === this.flow.plan.keys;
  }
}
