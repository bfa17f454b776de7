import { randomUUID } from 'node:crypto';

import type { DeliveryLog } from '#engine/runtime/ports.js';
import type { Clock } from '#lib/time/clock.js';
import { LONGEST_POLL_MS, type SlotClaim } from '../core/slot-shares.js';
import type { DeliveryTarget } from './ports.js';

/** The places for requests that all processes share. */
export interface SlotLeases {
  /** @returns up to how many requests the holder may run now @throws an error of the store */
  claim(claim: SlotClaim): Promise<number>;
}

/** The subscriber that uses the places. */
interface SlotUser {
  readonly state: { readonly uid: string };
  readonly target: DeliveryTarget;
  readonly busy: number;
  sharedSlots(): SharedSlots | undefined;
  proceed(): void;
}

/** How long a grant lets attempts start. Then other processes get their turn. */
const TURN_MS = 200;
/** A request may be sent for this long after a claim. The lease lasts one timeout longer. */
const SEND_WITHIN_MS = 5_000;
const SHORTEST_POLL_MS = 20;

/**
 * The `maxInFlight` of a webhook with several owners (ADR 252). Each leases places while it has
 * something to send, and gives them back afterwards. Times are monotonic.
 */
export class SharedSlots {
  private readonly holder = randomUUID();
  private claiming: Promise<void> | undefined;
  private granted = 0;
  /** The places that the store counts for this holder. */
  private held = 0;
  private turnEndsAt = -Infinity;
  private sendBefore = -Infinity;
  private askAt = -Infinity;
  private refusedSince = Infinity;
  private isFailing = false;

  constructor(
    private readonly user: SlotUser,
    private readonly services: {
      readonly slots: SlotLeases;
      readonly clock: Pick<Clock, 'monotonicMs'>;
      readonly log: DeliveryLog;
    },
  ) {}

  get isIdle(): boolean {
    return this.held === 0 && this.claiming === undefined;
  }

  /** Whether one more attempt may start. */
  allows(running: number, now: number): boolean {
    return running < this.granted && now < this.turnEndsAt;
  }

  /** Whether the lease outlasts a request that is sent now. */
  covers(now: number): boolean {
    return now < this.sendBefore;
  }

  /**
   * Asks for places or gives them back, if it is time for that.
   * @param lacks whether a delivery waits for a place
   * @returns when to call again, unless something changes before
   */
  adjust(lacks: boolean, now: number): number {
    const isExact = this.held === this.running;
    if (this.claiming !== undefined || (isExact && !lacks)) return Infinity;
    const at = isExact ? this.askAt : this.turnEndsAt;
    if (now < at) return at;
    this.claim(lacks);
    return Infinity;
  }

  /** Makes the store count the running requests, also those of a sole owner. Never rejects. */
  async report(): Promise<void> {
    await this.claiming;
    if (this.claiming === undefined && this.held !== this.running) this.claim(false);
    await this.claiming;
  }

  /** A process that has become the sole owner gives all places back. */
  private get running(): number {
    return this.user.sharedSlots() ? this.user.busy : 0;
  }

  private claim(lacks: boolean): void {
    // Nothing starts meanwhile, because the store may give the unused places to another process.
    this.granted = 0;
    this.claiming = this.ask(lacks).finally(() => {
      this.claiming = undefined;
      this.user.proceed();
    });
  }

  private async ask(lacks: boolean): Promise<void> {
    const { slots, clock, log } = this.services;
    const { running } = this;
    const { uid } = this.user.state;
    const { inFlight, attemptTimeoutMs } = this.user.target.policy;
    const limit = inFlight.to;
    // One event takes one place, and a backlog reaches any limit with a few claims.
    const wanted = lacks ? Math.min(limit, 2 * running + 1) : 0;
    const sendBefore = clock.monotonicMs() + SEND_WITHIN_MS;
    const leaseMs = SEND_WITHIN_MS + attemptTimeoutMs;
    try {
      this.granted = await slots.claim({
        uid,
        holder: this.holder,
        limit,
        running,
        wanted,
        leaseMs,
      });
      const now = clock.monotonicMs();
      this.held = Math.max(running, this.granted);
      this.sendBefore = sendBefore;
      this.turnEndsAt = Math.min(now + TURN_MS, sendBefore);
      this.refusedSince =
        lacks && this.granted <= running ? Math.min(this.refusedSince, now) : Infinity;
      // The longer the others keep their places, the less often this process asks.
      const pollMs = Math.max(SHORTEST_POLL_MS, (now - this.refusedSince) / 8);
      const pauseMs = this.granted > 0 ? Math.max(TURN_MS, pollMs) : pollMs;
      this.askAt = this.granted < wanted ? now + Math.min(pauseMs, LONGEST_POLL_MS) : now;
      this.isFailing = false;
    } catch (error) {
      if (!this.isFailing)
        log.warn(`${uid} waits for its concurrency: ${String(error)}`, {
          id: uid,
          did: 'could not lease a place of its concurrency',
        });
      this.isFailing = true;
      this.askAt = this.turnEndsAt = clock.monotonicMs() + LONGEST_POLL_MS;
    }
  }
}
