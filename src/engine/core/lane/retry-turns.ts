import type { Delivery } from '../delivery.js';
import { DueTurns, turnOf } from './due-turns.js';

/** A retry is less likely to succeed than a new event, so it lets this many go first. */
const NEW_PER_RETRY = 3;
/** Even failing retries keep a turn, so that the lane notices when they succeed again. */
const MOST_PER_RETRY = 63;
/** A lane that knows this many failing tenants forgets them, and learns them again. */
const MOST_FAILING_TENANTS = 1_000;

/** The new events of a lane. */
interface Backlog {
  readonly first: Delivery | undefined;
}

/** `untried`: no attempt has failed. `failing`: a retry of a tenant whose last retry has failed. */
type Kind = 'untried' | 'retry' | 'failing';

/** The deliveries of one kind. */
interface Scheduled {
  readonly kind: Kind;
  readonly dues: DueTurns;
  /** How many it has let go first since its last turn. */
  passed: number;
}

/** Only events from before a retry was due get further turns, so later ones cannot starve it. */
const isOlder = ({ first }: Backlog, retry: Delivery): boolean =>
  ((first?.record ?? first?.unloaded)?.timestamp ?? Infinity) < retry.startsAt;

/**
 * Holds the deliveries that wait for a time, and divides a lane's attempts between them and new
 * events. Each kind has its own turns, so failing retries hold up no other kind (ADR 328). Each retry
 * that fails again gives the backlog one more turn, and a successful one takes them all back
 * (ADR 309). Times are Unix milliseconds. Pure.
 */
export class RetryTurns {
  /** The kind whose last turn is longest ago comes first. Most lanes never need one. */
  private readonly kinds: Scheduled[] = [];
  private failingTenants: Set<string | undefined> | undefined;
  private backlogPerRetry = NEW_PER_RETRY;

  get nextDue(): number | undefined {
    let next = Infinity;
    for (const { dues } of this.kinds) next = Math.min(next, dues.nextDue ?? Infinity);
    return next === Infinity ? undefined : next;
  }

  /** Adds a delivery, or changes its time. */
  set(delivery: Delivery, due: number): void {
    const kind = this.kindOf(delivery);
    if (!this.kinds.some((each) => each.kind === kind))
      this.kinds.unshift({ kind, dues: new DueTurns(), passed: Infinity });
    for (const each of this.kinds)
      if (each.kind === kind) each.dues.set(delivery, due);
      else each.dues.delete(delivery);
  }

  delete(delivery: Delivery): void {
    for (const { dues } of this.kinds) dues.delete(delivery);
  }

  /** One of the deliveries that are due. */
  anyDue(now: number): Delivery | undefined {
    return this.kinds.find(({ dues }) => dues.first(now))?.dues.first(now);
  }

  /**
   * Takes a due delivery or a new one, whichever has the turn.
   * @param takeNew takes the backlog's next one
   * @param mayStart if it returns false, the caller keeps that delivery, which uses no turn
   */
  take(
    now: number,
    backlog: Backlog,
    takeNew: () => Delivery | undefined,
    mayStart: (delivery: Delivery) => boolean,
  ): Delivery | undefined {
    for (;;) {
      let chosen = this.kinds.find((each) => this.isOwedTurn(each, now, backlog));
      let delivery = chosen ? undefined : takeNew();
      if (delivery === undefined) {
        chosen ??= this.withoutBacklog(now);
        delivery = chosen?.dues.take(now);
      }
      if (delivery === undefined) return undefined;
      if (!mayStart(delivery)) continue;
      this.countTurn(chosen);
      return delivery;
    }
  }

  /** Probes are rare, so every second one may be a retry. */
  beforeProbe(): void {
    for (const each of this.kinds) if (each.passed > 0) each.passed = Infinity;
  }

  /** Call it before the failure is counted in `attempts`. */
  failed(delivery: Delivery): void {
    if (delivery.attempts === 0) return;
    this.backlogPerRetry = Math.min(this.backlogPerRetry + 1, MOST_PER_RETRY);
    if (this.failingTenants?.size === MOST_FAILING_TENANTS) this.failingTenants.clear();
    (this.failingTenants ??= new Set()).add(turnOf(delivery));
  }

  succeeded(delivery: Delivery): void {
    if (delivery.attempts === 0) return;
    this.backlogPerRetry = NEW_PER_RETRY;
    this.failingTenants?.delete(turnOf(delivery));
  }

  /** Whether retries have failed so often that this one also gives way to another lane's backlog. */
  givesWay(retry: Delivery, backlog: Backlog): boolean {
    const isHopeless = this.backlogPerRetry === MOST_PER_RETRY && this.kindOf(retry) === 'failing';
    return isHopeless && isOlder(backlog, retry);
  }

  /** A failure that uses no attempt, such as that of a whole batch, leaves only a pause. */
  private kindOf(delivery: Delivery): Kind {
    if (!delivery.hasFailed && delivery.backoff === null) return 'untried';
    return this.failingTenants?.has(turnOf(delivery)) ? 'failing' : 'retry';
  }

  private isOwedTurn({ kind, dues, passed }: Scheduled, now: number, backlog: Backlog): boolean {
    if (passed < (kind === 'untried' ? 1 : NEW_PER_RETRY)) return false;
    const first = dues.first(now);
    if (first === undefined) return false;
    return kind !== 'failing' || passed >= this.backlogPerRetry || !isOlder(backlog, first);
  }

  /** Untried deliveries take the backlog's turns. Without any, the two kinds of retries alternate. */
  private withoutBacklog(now: number): Scheduled | undefined {
    const due = this.kinds.filter(({ dues }) => dues.first(now));
    return due.find(({ kind }) => kind === 'untried') ?? due[0];
  }

  /** Retries count as a turn for nobody, or the kinds together could starve the backlog. */
  private countTurn(chosen: Scheduled | undefined): void {
    if (chosen === undefined || chosen.kind === 'untried')
      for (const each of this.kinds) each.passed += 1;
    if (chosen === undefined) return;
    chosen.passed = 0;
    this.kinds.push(...this.kinds.splice(this.kinds.indexOf(chosen), 1));
  }
}
