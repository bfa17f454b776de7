import { waitAtMost } from '#common/async/wait.js';

/** A working server answers far sooner. */
const WAIT_MS = 200;

/** Gives scrapes a value from a server that may hang. A scrape that timed out would end all alerts. */
export class LatestReading<Value> {
  private latest: Value | undefined;
  /** Set while a reading runs. It resolves at its end, or after WAIT_MS. */
  private waiting: Promise<unknown> | undefined;

  /** @param read must not reject */
  constructor(private readonly read: () => Promise<Value>) {}

  /**
   * Starts a reading, unless one runs. Waits until 200 ms after its start at most.
   * @returns the newest result; undefined: there is none yet
   */
  async get(): Promise<Value | undefined> {
    await (this.waiting ??= waitAtMost(WAIT_MS, this.renew()));
    return this.latest;
  }

  private async renew(): Promise<void> {
    this.latest = await this.read();
    this.waiting = undefined;
  }
}
