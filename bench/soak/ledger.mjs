const SHOWN = 5;

/** The events that each receiver must get, and those that it has got. */
export class Ledger {
  #receivers = new Map();

  expect(receiver, name) {
    this.#of(receiver).expected.add(name);
  }

  arrive(receiver, name) {
    const entry = this.#of(receiver);
    if (entry.arrived.has(name)) entry.repeated += 1;
    entry.arrived.add(name);
  }

  /** A row for each receiver, with the names of its lost and its unexpected events. */
  balance() {
    const without = (names, others) => [...names].filter((name) => !others.has(name));
    return [...this.#receivers].map(([receiver, { expected, arrived, repeated }]) => ({
      receiver,
      expected: expected.size,
      repeated,
      lost: without(expected, arrived),
      unexpected: without(arrived, expected),
    }));
  }

  /** @param exact the receivers that must get no event twice */
  faults(exact) {
    return this.balance().flatMap(({ receiver, repeated, lost, unexpected }) => [
      ...lost.slice(0, SHOWN).map((name) => `${receiver} has not got ${name}`),
      ...unexpected.slice(0, SHOWN).map((name) => `${receiver} should not have got ${name}`),
      ...(repeated > 0 && exact.includes(receiver) ? [`${receiver} has repeats`] : []),
    ]);
  }

  #of(receiver) {
    if (!this.#receivers.has(receiver))
      this.#receivers.set(receiver, { expected: new Set(), arrived: new Set(), repeated: 0 });
    return this.#receivers.get(receiver);
  }
}
