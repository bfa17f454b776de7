import type { Delivery } from '../delivery.js';

/** A retry is less likely to succeed than a new event, so it lets this many go first. */
const NEW_PER_RETRY = 3;
/** Even failing retries keep a turn, so that the lane notices when they succeed again. */
const MOST_PER_RETRY = 63;

/** The new events of a lane. */
interface Backlog {
  readonly first: Delivery | undefined;
}

/** Only events from before a retry was due get further turns, so later ones cannot starve it. */
const isOlder = ({ first }: Backlog, retry: Delivery): boolean =>
  ((first?.record ?? first?.unloaded)?.timestamp ?? Infinity) < retry.startsAt;

/**
 * Divides a lane's attempts between new events and those whose time has come, while both wait. Each
 * retry that fails again gives the backlog one more turn, and a successful one takes them all back
 * (ADR 309). Pure.
 */
export class RetryTurns {
  /** The turns since a scheduled delivery had the first choice. */
  private passed = Infinity;
  private backlogPerRetry = NEW_PER_RETRY;

  /** Takes a turn. @returns whether the scheduled delivery has the first choice */
  take(scheduled: Delivery | undefined, backlog: Backlog): boolean {
    const isFirst = this.passed >= this.turnsBefore(scheduled, backlog);
    this.passed = isFirst ? 0 : this.passed + 1;
    return isFirst;
  }

  /** Probes are rare, so every second one may be a retry. */
  beforeProbe(): void {
    if (this.passed > 0) this.passed = Infinity;
  }

  /** Call it before the failure is counted in `attempts`. */
  failed({ attempts }: Delivery): void {
    if (attempts > 0) this.backlogPerRetry = Math.min(this.backlogPerRetry + 1, MOST_PER_RETRY);
  }

  succeeded({ attempts }: Delivery): void {
    if (attempts > 0) this.backlogPerRetry = NEW_PER_RETRY;
  }

  /** Whether retries have failed so often that this one also gives way to another lane's backlog. */
  givesWay(retry: Delivery, backlog: Backlog): boolean {
    return this.backlogPerRetry === MOST_PER_RETRY && isOlder(backlog, retry);
  }

  private turnsBefore(scheduled: Delivery | undefined, backlog: Backlog): number {
    if (!scheduled?.attempts) return 1;
    return isOlder(backlog, scheduled) ? this.backlogPerRetry : NEW_PER_RETRY;
  }
}
