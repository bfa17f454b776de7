import type { GroupLimit } from '#kafka/contracts/flow-settings.js';
import { RateLimit } from './rate-limit.js';

/** The setting that limits a group. */
export type Scope = 'perKey' | 'perTenant';

/** The properties of a delivery that name its groups. */
interface Member {
  readonly recordKey: string | null;
  readonly tenant: string | undefined;
}

/** A delivery's places in its groups, from its turn until the end of one attempt. */
export class Claim<Item extends Member = Member> {
  /** The groups in which it has a place. */
  perKey: Group | undefined;
  perTenant: Group | undefined;
  /** The group in whose line it waits, and its neighbours there. */
  waitsIn: Group | undefined;
  previous: Claim | undefined;
  next: Claim | undefined;
  isRunning = false;
  /** When its attempt took tokens, monotonic; undefined: it took none. */
  paidAt: number | undefined;

  /** @param wasScheduled whether the delivery has waited for a time, as a retry does */
  constructor(
    public delivery: Item,
    readonly lane: { granted(claim: Claim<Item>): void },
    readonly wasScheduled: boolean,
  ) {}

  /** A reservation can be outdated: a limit was lowered, or a lease was restored or resumed. */
  get mayStart(): boolean {
    return this.perKey?.mayStart !== false && this.perTenant?.mayStart !== false;
  }
}

/** The ends of a doubly linked list. */
interface Line {
  first?: Claim | undefined;
  last?: Claim | undefined;
}

/**
 * The places of one tenant or key: a counting semaphore with a token bucket. Claims of all lanes
 * wait first in, first out, and scheduled ones alternate with new ones. A reservation needs a token
 * in the bucket, but only its start takes it. So attempts that start late make no burst. Pure.
 */
export class Group {
  running = 0;
  waiting = 0;
  private reserved = 0;
  private concurrency = Infinity;
  private bucket: RateLimit | undefined;
  private lines: readonly [fresh: Line, scheduled: Line] | undefined;
  private isScheduledTurn = true;

  constructor(
    readonly scope: Scope,
    readonly name: string,
    private readonly time: { readonly now: () => number; readonly burstMs?: number | undefined },
  ) {}

  get isIdle(): boolean {
    return this.running + this.reserved + this.waiting === 0;
  }

  get isFull(): boolean {
    return this.running >= this.concurrency;
  }

  get mayStart(): boolean {
    return !this.isFull && (this.bucket === undefined || this.bucket.nextAt <= this.time.now());
  }

  /** The limit that its line waits for. */
  get limit(): keyof GroupLimit {
    return this.running + this.reserved >= this.concurrency ? 'concurrency' : 'maxPerSecond';
  }

  /** When a further place is free, monotonic; Infinity: an attempt must start or end first. */
  get placeAt(): number {
    if (this.limit === 'concurrency') return Infinity;
    return this.bucket?.hasTokensAt(this.reserved + 1) ?? -Infinity;
  }

  get hasPlace(): boolean {
    const { placeAt } = this;
    return Number.isFinite(placeAt) ? placeAt <= this.time.now() : placeAt < 0;
  }

  /** A new bucket has one token, so the first attempt never waits. */
  configure(limit: GroupLimit | null | undefined): void {
    this.concurrency = limit?.concurrency ?? Infinity;
    if (limit?.maxPerSecond == null) return void (this.bucket = undefined);
    const now = this.time.now();
    this.bucket ??= new RateLimit(now, this.time.burstMs, 1);
    this.bucket.setRate(limit.maxPerSecond, now);
  }

  admit(claim: Claim): void {
    this.reserved += 1;
    claim[this.scope] = this;
  }

  /** Gives a place to the next in line. There must be one. */
  admitNext(): Claim {
    const [{ first: fresh }, { first: scheduled }] = this.lines!;
    const claim = (this.isScheduledTurn ? (scheduled ?? fresh) : (fresh ?? scheduled))!;
    this.isScheduledTurn = !claim.wasScheduled;
    this.dequeue(claim);
    this.admit(claim);
    return claim;
  }

  /** Turns a reservation into a running attempt (1), or back (-1). */
  count(change: 1 | -1): void {
    this.running += change;
    this.reserved -= change;
  }

  /** Takes a token for a claim that has started, or returns that of one that has stopped. */
  moveToken(claim: Claim): void {
    if (this.bucket === undefined) return;
    const now = this.time.now();
    if (claim.isRunning) this.bucket.started((claim.paidAt = now));
    else if (claim.paidAt !== undefined) this.bucket.refund(claim.paidAt, now);
  }

  dismiss({ isRunning }: Claim): void {
    if (isRunning) this.running -= 1;
    else this.reserved -= 1;
  }

  enqueue(claim: Claim): void {
    const line = this.lineOf(claim);
    claim.waitsIn = this;
    claim.previous = line.last;
    if (line.last === undefined) line.first = claim;
    else line.last.next = claim;
    line.last = claim;
    this.waiting += 1;
  }

  dequeue(claim: Claim): void {
    const line = this.lineOf(claim);
    const { previous, next } = claim;
    if (previous === undefined) line.first = next;
    else previous.next = next;
    if (next === undefined) line.last = previous;
    else next.previous = previous;
    claim.waitsIn = claim.previous = claim.next = undefined;
    this.waiting -= 1;
  }

  private lineOf({ wasScheduled }: Claim): Line {
    return (this.lines ??= [{}, {}])[wasScheduled ? 1 : 0];
  }
}
