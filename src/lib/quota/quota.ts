import { WaitQueue } from '#lib/async/wait-queue.js';

/** The user of a resource, from the outside in: `['tenant acme', 'key web']`. One to three names. */
export type Holder = readonly string[];

/** Holders of much leave a quarter to holders of little. */
const OPEN_PART = 3 / 4;
/** Up to this part of the capacity, no holder can have reached its share. */
const UNCONTESTED_PART = OPEN_PART ** 3;

/** The amount that one holder has, including that of the holders inside it. */
interface Account {
  held: number;
  inner?: Map<string, Account>;
}

/** The holder of something that a tenant may own. The operator's holders stand for themselves. */
export const ownedBy = (tenant: string | null, ...names: Holder): Holder =>
  tenant === null ? names : [`tenant ${tenant}`, ...names];

/**
 * The most that one holder may have. It leaves a quarter of the limit free, or else enough for each
 * holder to get as much again. So the free part shrinks only in proportion to the number of holders.
 * @param others the amount that the other holders have
 * @param holders their number, including this one
 * @param part below 1, it returns an earlier mark on the way to the share
 */
export const shareOf = (limit: number, others: number, holders: number, part = 1): number =>
  Math.max(part * limit * OPEN_PART - others, (part * (limit - others)) / (holders + 1));

/**
 * Divides one resource of the process among its holders: see ADR 127. A holder's share depends on
 * what the others have, and the same rule divides it among the holders inside. A holder that has
 * nothing gets its first request as long as there is room.
 */
export class Quota {
  private readonly all: Account = { held: 0 };
  private readonly waiting = new WaitQueue<readonly [Holder, number], () => void>();

  /** @param onRefusal called whenever a holder does not get what it asks for */
  constructor(
    public capacity: number,
    private readonly onRefusal: (holder: Holder) => void = () => undefined,
  ) {}

  get used(): number {
    return this.all.held;
  }

  /** The amount of the outermost holder, such as a key's tenant. */
  usedBy([name]: Holder): number {
    return this.all.inner?.get(name!)?.held ?? 0;
  }

  /** Whether the holder may have this much more. Reports a refusal. */
  allows(holder: Holder, amount = 1): boolean {
    if (this.fits(holder, amount)) return true;
    this.onRefusal(holder);
    return false;
  }

  /** Counts an amount without a check. A negative one gives it back. */
  add(holder: Holder, amount: number): void {
    let account = this.all;
    account.held += amount;
    for (const name of holder) {
      const accounts = (account.inner ??= new Map<string, Account>());
      account = accounts.get(name) ?? { held: 0 };
      account.held += amount;
      if (account.held > 0) accounts.set(name, account);
      else accounts.delete(name);
    }
    if (amount < 0 && this.waiting.size > 0)
      this.waiting.serveAny((wanted) => (this.fits(...wanted) ? this.hold(...wanted) : undefined));
  }

  /** @returns an idempotent function that gives the amount back; undefined: it is not allowed */
  take(holder: Holder, amount = 1): (() => void) | undefined {
    return this.allows(holder, amount) ? this.hold(holder, amount) : undefined;
  }

  /** Like `take`, but waits for one unit. @returns undefined after `ms`, or when the signal aborts */
  async wait(holder: Holder, ms: number, signal?: AbortSignal): Promise<(() => void) | undefined> {
    return this.take(holder) ?? this.waiting.wait([holder, 1], ms, signal);
  }

  private hold(holder: Holder, amount: number): () => void {
    let isHeld = true;
    this.add(holder, amount);
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.add(holder, -amount);
    };
  }

  private fits(holder: Holder, amount: number): boolean {
    let outer = this.all;
    let limit = this.capacity;
    if (outer.held + amount <= limit * UNCONTESTED_PART) return true;
    if (outer.held + amount > limit) return false;
    for (const name of holder) {
      const account = outer.inner?.get(name);
      if (account === undefined) return true;
      limit = shareOf(limit, outer.held - account.held, outer.inner!.size);
      if (account.held + amount > limit) return false;
      outer = account;
    }
    return true;
  }
}

/** An amount that grows while it is held, such as a body that arrives. */
export class GrowingHold {
  /** The largest amount that it has had. */
  amount = 0;

  constructor(
    private readonly quota: Quota,
    private readonly holder: Holder,
  ) {}

  /** @returns false if the holder may not have that much */
  growTo(amount: number): boolean {
    if (!this.quota.allows(this.holder, amount - this.amount)) return false;
    this.quota.add(this.holder, amount - this.amount);
    this.amount = amount;
    return true;
  }

  /** Call it once, at the end. */
  release(): void {
    if (this.amount > 0) this.quota.add(this.holder, -this.amount);
  }
}
