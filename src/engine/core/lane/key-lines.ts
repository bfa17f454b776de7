import type { Delivery } from '../delivery.js';
import { KeyLine } from './key-line.js';

/** The lines of a lane's ordered keys. A key has one while any of its deliveries is in memory. Pure. */
export class KeyLines {
  /**
   * The held deliveries that have a pending record, and so could overtake an event that the lane has
   * yet to find. Each line's `heldFrom` is the lowest of these.
   */
  readonly held = new Set<Delivery>();
  private readonly byKey = new Map<string | null, KeyLine>();

  of(orderKey: string | null): KeyLine | undefined {
    return orderKey === null ? undefined : this.byKey.get(orderKey);
  }

  /** The members of a key's line, first to last. */
  membersOf(orderKey: string | null): readonly Delivery[] {
    return this.of(orderKey)?.members ?? [];
  }

  /** The members of a delivery's line. An unordered delivery has a line to itself. */
  around(delivery: Delivery): readonly Delivery[] {
    return this.of(delivery.orderKey)?.members ?? [delivery];
  }

  /** The member directly ahead of a delivery, if there is one. */
  before(delivery: Delivery): Delivery | undefined {
    const line = this.of(delivery.orderKey);
    const at = line?.indexOf(delivery) ?? 0;
    return at > 0 ? line!.members[at - 1] : undefined;
  }

  /** See `KeyLine.mayStart`. An unordered delivery always may. */
  mayStart(delivery: Delivery): boolean {
    return this.of(delivery.orderKey)?.mayStart(delivery) ?? true;
  }

  /** See `KeyLine.heldFrom`. */
  isHeld(delivery: Delivery): boolean {
    return this.held.size > 0 && this.of(delivery.orderKey)?.holds(delivery) === true;
  }

  /**
   * Adds a delivery that is no member yet. It does nothing for an unordered one.
   * @returns its line, if that has other members
   */
  add(delivery: Delivery): KeyLine | undefined {
    if (delivery.orderKey === null) return undefined;
    const line = this.byKey.get(delivery.orderKey);
    if (line === undefined) this.byKey.set(delivery.orderKey, new KeyLine(delivery));
    else line.add(delivery);
    const mayOvertake = delivery.rowState !== 'none' && (delivery.keepsOrder || delivery.isResend);
    if (mayOvertake && line?.holds(delivery)) this.held.add(delivery);
    return line;
  }

  /** Like `add`, for a delivery that may be a member. */
  include(delivery: Delivery): void {
    if ((this.of(delivery.orderKey)?.indexOf(delivery) ?? -1) < 0) this.add(delivery);
  }

  /** @returns its line, unless it was no member or the last one */
  remove(delivery: Delivery): KeyLine | undefined {
    const line = this.of(delivery.orderKey);
    const at = line?.indexOf(delivery) ?? -1;
    if (line === undefined || at < 0) return undefined;
    line.remove(at);
    if (this.held.size > 0 && this.held.delete(delivery)) this.findHeld(line);
    if (line.members.length > 0) return line;
    this.byKey.delete(delivery.orderKey);
    return undefined;
  }

  /** Holds a member that has a pending record, and the later ones of its line. */
  hold(delivery: Delivery): KeyLine {
    const line = this.of(delivery.orderKey)!;
    this.held.add(delivery);
    line.hold(delivery);
    return line;
  }

  /** Stops holding the deliveries for which `goes` is true. @returns their lines */
  release(goes: (delivery: Delivery) => boolean): ReadonlySet<KeyLine> {
    const lines = new Set<KeyLine>();
    for (const each of this.held)
      if (goes(each) && this.held.delete(each)) lines.add(this.of(each.orderKey)!);
    for (const line of lines) this.findHeld(line);
    return lines;
  }

  private findHeld(line: KeyLine): void {
    line.heldFrom = line.members.find((each) => this.held.has(each))?.offset;
  }
}
