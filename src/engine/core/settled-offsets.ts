/**
 * The offsets that a subscription has settled beyond its position: all before `until`, except some.
 * A new owner reads these events again, but delivers only those in `except`.
 */
export interface SettledOffsets {
  readonly until: number;
  /** Unsettled offsets before `until`, ascending. */
  readonly except: readonly number[];
}

/** Describes the settled offsets before `until`. */
export const settledOffsets = (until: number, unsettled: readonly number[]): SettledOffsets => ({
  until,
  except: unsettled.filter((offset) => offset < until),
});

/** Returns only the part of the settled offsets that lies before `end`. */
export const settledBefore = ({ until, except }: SettledOffsets, end: number): SettledOffsets =>
  settledOffsets(Math.min(until, end), except);

/** The offsets that a lane settled under a former owner, or before it jumped back. */
export class FormerlySettled {
  private readonly except: ReadonlySet<number>;

  constructor(private readonly stored: SettledOffsets) {
    this.except = new Set(stored.except);
  }

  get until(): number {
    return this.stored.until;
  }

  has(offset: number): boolean {
    return offset < this.until && !this.except.has(offset);
  }

  /** Returns a copy in which no offset from `end` on is settled. */
  before(end: number): FormerlySettled {
    return new FormerlySettled(settledBefore(this.stored, end));
  }

  /**
   * Returns a copy in which the given offsets are unsettled. The lane will then deliver their
   * events when it reads them again.
   */
  without(offsets: readonly number[]): FormerlySettled {
    const except = [...new Set([...this.except, ...offsets])].sort((one, other) => one - other);
    return new FormerlySettled(settledOffsets(this.until, except));
  }

  /**
   * Merges these offsets with those that the lane has settled since, so that a checkpoint stores
   * both.
   * @param ownUntil the lane has settled everything before this offset, except `unsettled`
   * @param read the lane's next offset to read. From there on, the former state still applies.
   */
  and(ownUntil: number, unsettled: readonly number[], read: number): SettledOffsets {
    const left = this.stored.except.filter((offset) => offset >= read);
    return settledOffsets(Math.max(ownUntil, this.until), [...unsettled, ...left]);
  }
}
