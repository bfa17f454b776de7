/** A connection that no request uses at present. */
export interface IdleConnection {
  /** How many requests it has carried. */
  readonly carried: number;
  /** How many places of the budget it takes. It must not change while the connection is idle. */
  readonly weight: number;
  /** Maintained by IdleConnections: its index there, or -1. */
  slot: number;
  /** Closes it, and removes it from the idle ones. */
  retire(): void;
}

/** How many connections are compared to find a little used one. */
const SAMPLE = 8;

const useOf = ({ carried, weight }: IdleConnection): number => carried / weight;

/**
 * The budget of idle connections of a process. Beyond it, the least used of a random sample is
 * closed, as Redis evicts keys. Closing the one that has been idle longest would fail when events go
 * to more customers in turn than the budget holds: each would lose its connection just too early.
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
    // Neighbours were often opened together, so the sample is spread over all of them.
    const step = Math.max(1, Math.floor(all.length / SAMPLE));
    const sample = Array.from({ length: SAMPLE }, (_, at) => all[(from + at * step) % all.length]!);
    return sample.reduce((least, each) => (useOf(each) < useOf(least) ? each : least));
  }
}
