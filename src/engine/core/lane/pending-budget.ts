import type { Delivery } from '../delivery.js';

/** Limits the pending records that a subscription's lanes have in this process's memory. Pure. */
export class PendingBudget {
  private readonly shares = new Set<PendingShare>();
  /** Rows that parked events must leave free, so that one stuck key cannot stop all others. */
  reserved = 0;

  /** The first `maximum`, before a queue adds room for its leases. */
  private readonly maxPending: number;

  constructor(public maximum: number) {
    this.maxPending = maximum;
  }

  /** Whether half of `maxPending` is used, so that deliveries should not wait in memory. */
  get isCrowded(): boolean {
    return this.usesMoreThan(0.5 * this.maxPending);
  }

  /** Whether it will soon be crowded, so that no further retries should wait in memory. */
  get isFilling(): boolean {
    return this.usesMoreThan(0.4 * this.maxPending);
  }

  /** Rows of all lanes. */
  get held(): number {
    let held = 0;
    for (const { rows } of this.shares) held += rows.size;
    return held;
  }

  /** Rows that may still be added. */
  get room(): number {
    let room = this.maximum;
    for (const { rows, exempt, pinned } of this.shares) room -= rows.size - exempt() - pinned.size;
    return room;
  }

  get exhausted(): boolean {
    // `held` goes first: it is much cheaper than `room`, and each checkpoint asks for each lane.
    return this.held >= this.maximum && this.room <= 0;
  }

  /** Keeps a tenth of the rows free of parked events. */
  reserveForOtherKeys(): void {
    this.reserved = Math.floor(this.maximum / 10);
  }

  /** Creates a lane's share, which counts until it is released. */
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
  /** The deliveries whose rows do not count yet. See `LaneRows.pin`. */
  readonly pinned = new Set<Delivery>();
  /** How many rows have other limits. Held and debounced ones wait for the reader, so must not stop it. */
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

  /** Whether there is room for an event that waits behind its key. */
  get mayPark(): boolean {
    return this.budget.room > this.budget.reserved;
  }

  release(): void {
    this.end(this);
  }
}
