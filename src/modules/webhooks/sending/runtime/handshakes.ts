import { performance } from 'node:perf_hooks';

import type { Clock } from '#lib/time/clock.js';
import { HandshakePace } from '../core/handshake-pace.js';
import type { TargetOrigin } from './ports.js';

/**
 * The longest time for which events wait for a busy connection to become free, before their
 * subscriber asks to open another one.
 */
const LONGEST_PATIENCE_MS = 1_000;
/** While the process is fully loaded, additional connections open at this interval. */
export const FURTHER_GAP_MS = 50;
/**
 * While subscribers wait for their origin's first connection, this many of them go before each
 * additional connection, however slowly handshakes start.
 */
export const FIRST_PER_FURTHER = 15;
/**
 * How long a turn (the permission for one handshake) stays valid while its subscriber waits for
 * something else. It expires so that unused turns cannot pile up.
 */
export const TURN_MS = 500;

/** A subscriber that can wait for a connection. */
interface Waiter {
  readonly state: { readonly tenant: string | null };
  pump(): unknown;
}

/** A subscriber's wait for a connection. It lasts until none of its events lacks one. */
interface Wait {
  readonly waiter: Waiter;
  readonly originId: string;
  since: number;
  /** The queue in which the subscriber waits for a turn, or undefined if it is in none. */
  line: Line | undefined;
  /** The subscriber may start one handshake before this time. */
  turnEndsAt: number;
}

/** The running attempts of an origin, and the subscribers that wait for its connections. */
interface OriginUse {
  running: number;
  waits: Set<Wait> | undefined;
}

/**
 * A queue of waiting subscribers: round-robin among tenants, and in order of arrival within one.
 */
class Line {
  private readonly byTenant = new Map<string | null, Set<Wait>>();

  get isEmpty(): boolean {
    return this.byTenant.size === 0;
  }

  add(wait: Wait): void {
    const { tenant } = wait.waiter.state;
    this.byTenant.set(tenant, (this.byTenant.get(tenant) ?? new Set<Wait>()).add(wait));
    wait.line = this;
  }

  remove(wait: Wait): void {
    const { tenant } = wait.waiter.state;
    const waits = this.byTenant.get(tenant)!;
    waits.delete(wait);
    if (waits.size === 0) this.byTenant.delete(tenant);
    wait.line = undefined;
  }

  /** Removes and returns the next wait. The queue must not be empty. */
  shift(): Wait {
    const [tenant, waits] = this.byTenant.entries().next().value!;
    const wait = waits.values().next().value!;
    this.byTenant.delete(tenant);
    this.byTenant.set(tenant, waits);
    this.remove(wait);
    return wait;
  }
}

function loopUtilization(): () => number {
  let last = performance.eventLoopUtilization();
  return () => {
    const before = last;
    last = performance.eventLoopUtilization();
    return performance.eventLoopUtilization(last, before).utilization || 0;
  };
}

/**
 * Decides when an attempt may open a TLS connection, which costs a hundred times as much as a
 * request on an open one (ADR 300). A subscriber waits here for its turn before its attempt starts.
 * So the wait uses up no timeout and no quota, and delays no endpoint that has a free connection.
 * While it waits, the subscriber takes any connection to its origin that becomes free. Times are
 * monotonic.
 */
export class Handshakes {
  private readonly origins = new Map<string, OriginUse>();
  private readonly waits = new Map<Waiter, Wait>();
  /**
   * The queues for an origin's first connection. The operator's and the tenants' queue alternate.
   */
  private readonly first = { operator: new Line(), tenants: new Line() };
  private isOperatorNext = true;
  /** The queue for additional connections to an origin whose connections are all busy. */
  private readonly further = new Line();
  private furtherAt = -Infinity;
  private firstSinceFurther = Infinity;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly pace = new HandshakePace(loopUtilization()),
  ) {}

  /**
   * How many subscribers have events that wait for a connection. A metric shows this number, and
   * very many waiting subscribers raise the rate of handshakes.
   */
  get waiting(): number {
    return this.waits.size;
  }

  /** Whether one more attempt would have to open a connection, with or without TLS. */
  lacksConnection(origin: TargetOrigin | undefined): boolean {
    if (origin === undefined) return false;
    return (this.origins.get(origin.id)?.running ?? 0) >= origin.connections();
  }

  /**
   * Asks for permission to start a handshake. Call `leave` when no event waits for one any more.
   * @returns `now` if the handshake may start, or else when to ask again. Infinity means that the
   *   waiter's `pump` will be called when its turn comes.
   */
  ask(waiter: Waiter, origin: TargetOrigin, now: number): number {
    const wait = this.waitOf(waiter, origin, now);
    if (now < wait.turnEndsAt) return now;
    const use = this.useOf(origin);
    (use.waits ??= new Set()).add(wait);
    const handshakeMs = origin.handshakeMs();
    const isFurther = use.running > 0 && handshakeMs !== undefined;
    // The origin's connection may have ended meanwhile, so the subscriber needs a first one again.
    if (wait.line === this.further && !isFurther) this.further.remove(wait);
    if (wait.line !== undefined) return Infinity;
    // A busy connection may be free sooner than a new one is open.
    const askAt = wait.since + Math.min(handshakeMs ?? 0, LONGEST_PATIENCE_MS);
    if (isFurther && now < askAt) return askAt;
    const { operator, tenants } = this.first;
    const line = isFurther ? this.further : waiter.state.tenant === null ? operator : tenants;
    const isAlone = line.isEmpty;
    line.add(wait);
    if (isAlone && this.nextLine(now) === line) this.grant(line, now);
    else this.watch();
    return now < wait.turnEndsAt ? now : Infinity;
  }

  /**
   * Whether a subscriber has permission for a handshake that it has not used yet. The permission
   * soon expires, so such a subscriber goes first when it waits for the process's request capacity.
   */
  hasTurn(waiter: Waiter, now: number): boolean {
    return now < (this.waits.get(waiter)?.turnEndsAt ?? -Infinity);
  }

  /**
   * Counts an attempt that starts. If it opens a TLS connection, it uses up its subscriber's
   * permission for a handshake.
   */
  started(waiter: Waiter, origin: TargetOrigin, now: number): void {
    const use = this.useOf(origin);
    if (origin.isSecure && use.running >= origin.connections()) {
      const wait = this.waits.get(waiter);
      if (wait !== undefined && now < wait.turnEndsAt) wait.turnEndsAt = -Infinity;
      else this.pace.take(now);
      // This is the origin's first connection, so the subscriber's other events only now begin to
      // wait for it to become free.
      if (wait !== undefined && use.running === 0) wait.since = now;
    }
    use.running += 1;
  }

  /**
   * Counts the end of an attempt, which may free a connection. Let its own subscriber start another
   * attempt first, and then call `passOn` to offer the connection to other subscribers.
   */
  ended(origin: TargetOrigin): void {
    this.useOf(origin).running -= 1;
    this.forgetIfUnused(origin.id);
  }

  /** Offers the free connections of an origin to the subscribers that wait for one. */
  passOn(origin: TargetOrigin): void {
    const use = this.origins.get(origin.id);
    if (use?.waits === undefined) return;
    for (const wait of use.waits) {
      if (this.lacksConnection(origin)) break;
      // A subscriber that asks again is added at the end. One that now waits for a quota stays out,
      // so that it does not block the others.
      use.waits.delete(wait);
      wait.waiter.pump();
    }
    this.forgetIfUnused(origin.id);
  }

  /**
   * Ends a subscriber's wait for a connection, if it waits. An unused permission for a handshake is
   * given back, so that another subscriber gets one sooner.
   */
  leave(waiter: Waiter): void {
    const wait = this.waits.get(waiter);
    if (wait === undefined) return;
    this.waits.delete(waiter);
    wait.line?.remove(wait);
    if (this.clock.monotonicMs() < wait.turnEndsAt) this.pace.giveBack();
    this.origins.get(wait.originId)?.waits?.delete(wait);
    this.forgetIfUnused(wait.originId);
  }

  private waitOf(waiter: Waiter, { id: originId }: TargetOrigin, now: number): Wait {
    const known = this.waits.get(waiter);
    if (known?.originId === originId) return known;
    // An existing wait is for another origin, because the webhook's URL has changed.
    this.leave(waiter);
    const wait: Wait = { waiter, originId, since: now, line: undefined, turnEndsAt: -Infinity };
    this.waits.set(waiter, wait);
    return wait;
  }

  private useOf({ id }: TargetOrigin): OriginUse {
    return this.origins.getOrInsert(id, { running: 0, waits: undefined });
  }

  private forgetIfUnused(id: string): void {
    const use = this.origins.get(id);
    if (use?.running === 0 && !use.waits?.size) this.origins.delete(id);
  }

  /**
   * The queue whose first subscriber gets the next permission for a handshake. An origin's first
   * connection mostly goes before additional (`further`) ones. Returns undefined if nobody waits,
   * or no handshake may start yet.
   */
  private nextLine(now: number): Line | undefined {
    if (!this.hasLines || !this.pace.allows(now, this.waiting)) return undefined;
    const { operator, tenants } = this.first;
    // In a fully loaded process, requests wait for the processor. More connections would not help.
    const mayGoFurther =
      operator.isEmpty && tenants.isEmpty
        ? !this.pace.isProcessFull || now >= this.furtherAt
        : this.firstSinceFurther >= FIRST_PER_FURTHER;
    if (!this.further.isEmpty && mayGoFurther) return this.further;
    if (!operator.isEmpty && (this.isOperatorNext || tenants.isEmpty)) return operator;
    return tenants.isEmpty ? undefined : tenants;
  }

  private get hasLines(): boolean {
    return !this.first.operator.isEmpty || !this.first.tenants.isEmpty || !this.further.isEmpty;
  }

  private grant(line: Line, now: number): Waiter {
    this.firstSinceFurther = line === this.further ? 0 : this.firstSinceFurther + 1;
    if (line === this.further) this.furtherAt = now + FURTHER_GAP_MS;
    else this.isOperatorNext = line !== this.first.operator;
    this.pace.take(now);
    const wait = line.shift();
    wait.turnEndsAt = now + TURN_MS;
    return wait.waiter;
  }

  private watch(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      const now = this.clock.monotonicMs();
      for (let line = this.nextLine(now); line !== undefined; line = this.nextLine(now))
        this.grant(line, now).pump();
      if (this.hasLines) this.watch();
    }, this.pace.gapMs).unref();
  }
}
