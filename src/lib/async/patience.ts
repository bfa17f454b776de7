/**
 * How long a caller waits for Kafka or another module that may only be slow. It outlasts the
 * hand-over of a killed process's partitions, and ends before the 30 s of most clients.
 */
export const SLOW_WITHIN_MS = 15_000;

/**
 * Chooses how long to wait for a service, so that a slow one does not count as down. Callers wait
 * long until one of them has timed out. Later callers wait briefly, until the service responds
 * again. See ADR 213.
 */
export class Patience {
  private isDown = false;

  /** @param inOutageMs how long callers wait while the service counts as down */
  constructor(private readonly inOutageMs: number) {}

  /** How long a caller that begins now should wait, in milliseconds. */
  get waitMs(): number {
    return this.isDown ? this.inOutageMs : SLOW_WITHIN_MS;
  }

  /** The service has responded, which ends an outage. */
  noteResponse(): void {
    this.isDown = false;
  }

  /** A caller has timed out, which begins an outage. */
  noteSilence(): void {
    this.isDown = true;
  }
}
