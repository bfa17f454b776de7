/**
 * A partition's floor: the lowest offset that was read but is not settled yet. Events settle in any
 * order. Offsets have gaps (markers, aborted and compacted records), so the floor knows which
 * offsets were read and passes the others. Pure: no clock, no I/O.
 */
export class Floor {
  /** Offsets read at or above the floor, ascending. Entries before `head` are obsolete. */
  private open: number[] = [];
  /** For each entry of `open`, whether it is settled. */
  private settled: boolean[] = [];
  private head = 0;
  private highestSettled = -1;
  private position: number;

  /** @param from the first offset to read */
  constructor(from: number) {
    this.position = from;
  }

  /** The lowest unsettled offset; if everything is settled, the next one to read. */
  get value(): number {
    return this.open[this.head] ?? this.position;
  }

  get nextOffset(): number {
    return this.position;
  }

  /** Offsets before `end` that were read but not settled, ascending. */
  unsettledBefore(end: number): number[] {
    const { open, settled } = this;
    const offsets: number[] = [];
    for (let at = this.head; at < open.length && open[at]! < end; at += 1) {
      if (!settled[at]) offsets.push(open[at]!);
    }
    return offsets;
  }

  /**
   * The offset after the highest settled one, or the floor if that is higher. Nothing is settled
   * from here on, so a stored list of settled offsets can end here.
   */
  get settledUntil(): number {
    return Math.max(this.highestSettled + 1, this.value);
  }

  /** Number of offsets read at or above the floor. */
  get size(): number {
    return this.open.length - this.head;
  }

  /** Records that the event at `offset` was read. @throws RangeError below `nextOffset` */
  read(offset: number): void {
    if (offset < this.position) {
      throw new RangeError(`Offset ${offset} was read before; ${this.position} is next.`);
    }
    this.open.push(offset);
    this.settled.push(false);
    this.position = offset + 1;
  }

  /**
   * Records that the reader has reached `offset`. The floor does not wait for earlier offsets that
   * were not passed to `read`.
   */
  passTo(offset: number): void {
    this.position = Math.max(this.position, offset);
  }

  /**
   * Settles the event at `offset`. Repeating this, or settling below the floor, changes nothing.
   * @returns whether the floor moved
   * @throws RangeError for an offset that was not read
   */
  settle(offset: number): boolean {
    if (offset < this.value) return false;
    const at = this.indexOf(offset);
    if (at < 0) throw new RangeError(`Offset ${offset} was not read.`);
    this.settled[at] = true;
    this.highestSettled = Math.max(this.highestSettled, offset);
    if (at > this.head) return false;
    this.advance();
    return true;
  }

  /** Whether the event at `offset` is settled or lies below the floor. */
  isSettled(offset: number): boolean {
    if (offset < this.value) return true;
    if (offset > this.highestSettled) return false;
    const at = this.indexOf(offset);
    return at >= 0 && this.settled[at]!;
  }

  private advance(): void {
    while (this.head < this.open.length && this.settled[this.head]) this.head += 1;
    if (this.head <= this.open.length / 2) return;
    this.open = this.open.slice(this.head);
    this.settled = this.settled.slice(this.head);
    this.head = 0;
  }

  /** The index in `open` of an offset at or above the floor, or -1 if the offset was not read. */
  private indexOf(offset: number): number {
    // Without gaps, the distance from the floor gives the index.
    const guess = this.head + offset - this.value;
    if (guess < this.open.length && this.open[guess] === offset) return guess;
    let low = this.head;
    let high = this.open.length - 1;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      const found = this.open[middle] ?? Infinity;
      if (found === offset) return middle;
      if (found < offset) low = middle + 1;
      else high = middle - 1;
    }
    return -1;
  }
}
