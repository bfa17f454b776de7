/**
 * An amount for each second, of which one second's worth can be saved up: a token bucket that may go
 * into debt. So a cost can be paid afterwards, and may exceed what a second allows.
 */
export class Allowance {
  private left: number;
  private atMs = -Infinity;

  /** @param capacity how much can be saved up, if not one second's worth */
  constructor(
    readonly perSecond: number,
    private readonly capacity = perSecond,
  ) {
    this.left = capacity;
  }

  /** Whether nothing is left. @param nowMs monotonic, also below */
  isUsedUp(nowMs: number): boolean {
    this.spend(0, nowMs);
    return this.left < 1;
  }

  /** The time until one unit is left; 0: now. */
  waitMs(nowMs: number): number {
    return this.isUsedUp(nowMs) ? ((1 - this.left) / this.perSecond) * 1_000 : 0;
  }

  spend(amount: number, nowMs: number): void {
    const earned = ((nowMs - this.atMs) / 1_000) * this.perSecond;
    this.left = Math.min(this.capacity, this.left + earned) - amount;
    this.atMs = nowMs;
  }

  /** Spends one unit, if it is left. @returns whether it was */
  take(nowMs: number): boolean {
    if (this.isUsedUp(nowMs)) return false;
    this.left -= 1;
    return true;
  }
}
