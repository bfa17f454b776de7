import type { Delivery } from '../delivery.js';
import { DueHeap } from '../due-heap.js';

/** One tenant's deliveries. */
type Line = DueHeap<Delivery>;

/**
 * The tenant that a delivery belongs to in the round robin. Returns undefined for the turn that is
 * shared by deliveries without a tenant and those with `sharesTurn`.
 */
export const turnOf = ({ tenant, sharesTurn }: Delivery): string | undefined =>
  sharesTurn ? undefined : tenant;

/**
 * Deliveries that wait for a due time. The tenants that have due deliveries take turns (round
 * robin), and each tenant's deliveries go in the order of their due times. Times are Unix
 * milliseconds. Pure.
 */
export class DueTurns {
  private readonly lines = new Map<string | undefined, Line>();
  /** All tenants' lines, by their earliest due time. Each is also in one of the next two heaps. */
  private readonly byTime = new DueHeap<Line>();
  private readonly withoutTurn = new DueHeap<Line>();
  /** The lines that were found due, in round-robin order. Each draws a number from `lastTurn`. */
  private readonly turns = new DueHeap<Line>();
  private lastTurn = 0;

  get nextDue(): number | undefined {
    return this.byTime.nextDue;
  }

  /** Adds a delivery, or changes its time. */
  set(delivery: Delivery, due: number): void {
    const tenant = turnOf(delivery);
    let line = this.lines.get(tenant);
    if (line === undefined) this.lines.set(tenant, (line = new DueHeap()));
    line.set(delivery, due);
    this.changed(tenant, line);
  }

  delete(delivery: Delivery): void {
    const tenant = turnOf(delivery);
    const line = this.lines.get(tenant);
    if (!line?.has(delivery)) return;
    line.delete(delivery);
    this.changed(tenant, line);
  }

  /**
   * The earliest due delivery of the tenant that is next in the round robin, or undefined if
   * nothing is due. Tenants whose deliveries have just become due join at the back.
   */
  first(now: number): Delivery | undefined {
    for (let line; (line = this.withoutTurn.take(now));) this.turns.set(line, (this.lastTurn += 1));
    for (let line; (line = this.turns.first);) {
      if (line.nextDue! <= now) return line.first;
      this.turns.delete(line);
      this.withoutTurn.set(line, line.nextDue!);
    }
    return undefined;
  }

  /** Removes the result of `first`, and ends the turn of its tenant. */
  take(now: number): Delivery | undefined {
    const delivery = this.first(now);
    if (delivery === undefined) return undefined;
    this.turns.delete(this.turns.first!);
    this.delete(delivery);
    return delivery;
  }

  private changed(tenant: string | undefined, line: Line): void {
    const { nextDue } = line;
    if (nextDue === undefined) {
      this.lines.delete(tenant);
      for (const heap of [this.byTime, this.withoutTurn, this.turns]) heap.delete(line);
      return;
    }
    this.byTime.set(line, nextDue);
    if (!this.turns.has(line)) this.withoutTurn.set(line, nextDue);
  }
}
