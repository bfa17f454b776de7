import type { Delivery } from '../delivery.js';

/**
 * Limits how many deliveries with a pending record (a "row" in Postgres) all lanes of a
 * subscription together may keep in this process's memory. Pure.
 */
export class PendingBudget {
  private readonly shares = new Set<PendingShare>();
  /**
   * How many rows must stay free of events that only wait behind an earlier event of their key, so
   * that one stuck key cannot stop all others.
   */
  reserved = 0;

  /** The initial `maximum`, before a queue raises it to allow for its leases. */
  private readonly maxPending: number;

  constructor(public maximum: number) {
    this.maxPending = maximum;
  }

  /**
   * Whether more than half of `maxPending` is used, so that waiting deliveries should leave memory.
   */
  get isCrowded(): boolean {
    return this.usesMoreThan(0.5 * this.maxPending);
  }

  /**
   * Whether the budget is close to `isCrowded`, so that no further retries should wait in memory.
   */
  get isFilling(): boolean {
    return this.usesMoreThan(0.4 * this.maxPending);
  }

  /** The number of rows in all lanes, including those that do not count against the limit. */
  get held(): number {
    let held = 0;
    for (const { rows } of this.shares) held += rows.size;
    return held;
  }

  /**
   * How many more pending records the subscription may keep in memory. Exempt and pinned rows (see
   * `PendingShare`) use none of this capacity.
   */
  get room(): number {
    let room = this.maximum;
    for (const { rows, exempt, pinned } of this.shares) room -= rows.size - exempt() - pinned.size;
    return room;
  }

  get exhausted(): boolean {
    // Check `held` first: it is much cheaper than `room`, and this runs for every lane at every
    // checkpoint.
    return this.held >= this.maximum && this.room <= 0;
  }

  /**
   * Keeps a tenth of the rows free of events that only wait behind an earlier event of their key,
   * so that one stuck key cannot stop all others.
   */
  reserveForOtherKeys(): void {
    this.reserved = Math.floor(this.maximum / 10);
  }

  /**
   * Creates the object in which one lane lists its rows. They count against this budget until the
   * lane calls `release` on it.
   */
  share(): PendingShare {
    const share = new PendingShare(this, (ended) => this.shares.delete(ended));
    this.shares.add(share);
    return share;
  }

  private usesMoreThan(rows: number): boolean {
    return this.held > rows && this.maximum - this.room > rows;
  }
}

/** One lane's share of a budget. */
export class PendingShare {
  /** The deliveries that have a row, or get one with the next checkpoint. */
  readonly rows = new Set<Delivery>();
  /**
   * The deliveries whose rows do not count against the limit until they fail. See `LaneRows.pin`.
   */
  readonly pinned = new Set<Delivery>();
  /**
   * How many rows do not count because other limits apply to them. For example, debounced
   * and held deliveries wait until the lane has read further, and a full budget
   * would stop that reading.
   */
  exempt = (): number => 0;

  constructor(
    private readonly budget: PendingBudget,
    private readonly end: (share: PendingShare) => void,
  ) {}

  /** Whether all lanes together have reached the limit. */
  get exhausted(): boolean {
    return this.budget.exhausted;
  }

  get isCrowded(): boolean {
    return this.budget.isCrowded;
  }

  get isFilling(): boolean {
    return this.budget.isFilling;
  }

  /** Whether the budget allows a row for an event that waits behind an earlier one of its key. */
  get allowsBlocked(): boolean {
    return this.budget.room > this.budget.reserved;
  }

  release(): void {
    this.end(this);
  }
}
