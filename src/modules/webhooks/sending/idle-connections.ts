/** A connection that no request uses at present. */
export interface IdleConnection {
  /** How many requests it has carried. */
  readonly carried: number;
  /**
   * How many slots of the idle budget it takes. This must not change while the connection is idle.
   */
  readonly weight: number;
  /** Its index in `IdleConnections`, which maintains this field, or -1 if it is not idle. */
  slot: number;
  /** Closes the connection, and removes it from `IdleConnections`. */
  retire(): void;
}

/** How many connections are compared to find a little used one. */
const SAMPLE = 8;

const useOf = ({ carried, weight }: IdleConnection): number => carried / weight;

/**
 * Keeps the idle connections of a process within a budget. Beyond the budget, the least used
 * connection of a random sample is closed, much as Redis evicts keys. Closing the one that has been
 * idle longest would fail when events cycle through more customers than the budget holds: each
 * would lose its connection just before it is needed again.
 */
export class IdleConnections {
  private readonly all: IdleConnection[] = [];
  private weight = 0;

  constructor(private readonly capacity: number) {}

  get size(): number {
    return this.all.length;
  }

  add(connection: IdleConnection): void {
    if (connection.slot >= 0) return;
    connection.slot = this.all.push(connection) - 1;
    this.weight += connection.weight;
    while (this.weight > this.capacity) this.littleUsed().retire();
  }

  delete(connection: IdleConnection): void {
    if (connection.slot < 0) return;
    const last = this.all.pop()!;
    if (last !== connection) this.all[(last.slot = connection.slot)] = last;
    connection.slot = -1;
    this.weight -= connection.weight;
  }

  private littleUsed(): IdleConnection {
    const { all } = this;
    const from = Math.floor(Math.random() * all.length);
    // Neighbours in the array were often opened together, so the sample is spread over all of it.
    const step = Math.max(1, Math.floor(all.length / SAMPLE));
    const sample = Array.from({ length: SAMPLE }, (_, at) => all[(from + at * step) % all.length]!);
    return sample.reduce((least, each) => (useOf(each) < useOf(least) ? each : least));
  }
}
