import type { Delivery } from '../delivery.js';
import { DueHeap } from '../due-heap.js';
import { turnOf, type MayGo, type TurnName } from './turn.js';

/** The deliveries of one turn. */
type Line = DueHeap<Delivery>;

/**
 * Deliveries that wait for a due time. The tenants that have due deliveries take turns (round
 * robin), and each tenant's deliveries go in the order of their due times. Times are Unix
 * milliseconds. Pure.
 */
export class DueTurns {
  private readonly lines = new Map<TurnName, Line>();
  /** All tenants' lines, by their earliest due time. Each is also in one of the next two heaps. */
  private readonly byTime = new DueHeap<Line>();
  private readonly withoutTurn = new DueHeap<Line>();
  /** The lines that were found due, in round-robin order. Each draws a number from `lastTurn`. */
  private readonly turns = new DueHeap<Line>();
  private lastTurn = 0;

  get nextDue(): number | undefined {
    return this.byTime.nextDue;
  }

  hasDue(turn: TurnName, now: number): boolean {
    return (this.lines.get(turn)?.nextDue ?? Infinity) <= now;
  }

  /** Adds a delivery, or changes its time. */
  set(delivery: Delivery, due: number): void {
    const turn = turnOf(delivery);
    const line = this.lines.getOrInsertComputed(turn, () => new DueHeap());
    line.set(delivery, due);
    this.changed(turn, line);
  }

  delete(delivery: Delivery): void {
    const turn = turnOf(delivery);
    const line = this.lines.get(turn);
    if (!line?.has(delivery)) return;
    line.delete(delivery);
    this.changed(turn, line);
  }

  /**
   * The earliest due delivery of the tenant that is next in the round robin, or undefined if
   * nothing is due. Tenants whose deliveries have just become due join at the back.
   * @param mayGo turns that it refuses move to the back too
   */
  first(now: number, mayGo?: MayGo): Delivery | undefined {
    for (let line; (line = this.withoutTurn.take(now));) this.turns.set(line, (this.lastTurn += 1));
    for (let left = this.turns.size; left > 0; left -= 1) {
      const line = this.turns.first!;
      if (line.nextDue! > now) {
        this.turns.delete(line);
        this.withoutTurn.set(line, line.nextDue!);
      } else if (mayGo?.(line.first!) === false) this.turns.set(line, (this.lastTurn += 1));
      else return line.first;
    }
    return undefined;
  }

  /** Removes the delivery that `first` has just returned, and ends the turn of its tenant. */
  take(now: number): Delivery | undefined {
    const delivery = this.first(now);
    if (delivery === undefined) return undefined;
    this.turns.delete(this.turns.first!);
    this.delete(delivery);
    return delivery;
  }

  private changed(turn: TurnName, line: Line): void {
    const { nextDue } = line;
    if (nextDue === undefined) {
      this.lines.delete(turn);
      for (const heap of [this.byTime, this.withoutTurn, this.turns]) heap.delete(line);
      return;
    }
    this.byTime.set(line, nextDue);
    if (!this.turns.has(line)) this.withoutTurn.set(line, nextDue);
  }
}
