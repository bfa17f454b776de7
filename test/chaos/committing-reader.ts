import { setTimeout as pause } from 'node:timers/promises';

import type { Arrived } from '../crash/checker/check-delivery.js';
import type { Target } from '../crash/support/load.js';
import { LiveReader } from '../crash/support/read-all.js';

/** As often as the Node client. */
const COMMIT_EVERY_MS = 500;
const COMMIT_TIMEOUT_MS = 5_000;
/** The partitions have moved, or Postgres is down. */
const EXPECTED_REFUSALS = [409, 503];

/**
 * Reads a stream and commits its position, until the process ends. After a failover of Postgres,
 * a connected reader goes back to its last commit. Without one, it would get the whole run again.
 */
export class CommittingReader {
  readonly arrived: readonly Arrived[];
  private readonly reader: LiveReader;
  /** The last event of each confirmed commit, and how many had arrived at the confirmation. */
  private readonly commits: { last: Arrived; arrivals: number }[] = [];

  constructor(
    private readonly target: Target,
    private readonly stream: string,
  ) {
    this.reader = new LiveReader(target, stream);
    this.arrived = this.reader.arrived;
    // main.ts reports a rejection as a failure of the run.
    void this.keepCommitting();
  }

  /**
   * Names the events that came again after their commit. The replica is synchronous, so none may.
   * A cursor is opaque, so each commit counts only for the partition of its last event.
   */
  faults(): readonly string[] {
    if (this.commits.at(-1)?.last !== this.arrived.at(-1))
      return ['the last event is not committed'];
    const wasCommitted = ({ partition, offset }: Arrived, at: number) =>
      this.commits.some(
        ({ last, arrivals }) =>
          arrivals <= at && last.partition === partition && last.offset >= offset,
      );
    return this.arrived
      .filter(wasCommitted)
      .map(({ partition, offset }) => `${partition}/${offset} came again after its commit`);
  }

  private async keepCommitting(): Promise<never> {
    for (;;) {
      await pause(COMMIT_EVERY_MS);
      const last = this.arrived.at(-1);
      if (last === undefined || last === this.commits.at(-1)?.last) continue;
      if (await this.commit()) this.commits.push({ last, arrivals: this.arrived.length });
    }
  }

  /** @returns whether Millrace confirmed it. A killed or frozen instance gives no answer. */
  private async commit(): Promise<boolean> {
    const { url, adminKey } = this.target;
    const answer = await fetch(`${url}/v1/streams/${this.stream}/commit`, {
      method: 'POST',
      headers: { authorization: `Bearer ${adminKey}`, 'content-type': 'application/json' },
      body: JSON.stringify({ cursor: this.reader.lastEventId }),
      signal: AbortSignal.timeout(COMMIT_TIMEOUT_MS),
    }).catch(() => undefined);
    if (answer === undefined || EXPECTED_REFUSALS.includes(answer.status)) return false;
    if (!answer.ok) throw new Error(`A commit got ${answer.status}: ${await answer.text()}`);
    return true;
  }
}
