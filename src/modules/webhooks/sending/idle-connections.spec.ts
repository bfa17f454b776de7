import { IdleConnections, type IdleConnection } from './idle-connections.js';

/** Sends a request to each origin in the given order. @returns those that found a connection */
function reusedOf(capacity: number, origins: readonly string[]): readonly string[] {
  const idle = new IdleConnections(capacity);
  const open = new Map<string, IdleConnection & { carried: number }>();
  return origins.filter((origin) => {
    const retire = (): void => {
      idle.delete(connection);
      open.delete(origin);
    };
    const connection = open.get(origin) ?? { carried: 0, weight: 1, slot: -1, retire };
    open.set(origin, connection);
    idle.delete(connection);
    connection.carried += 1;
    idle.add(connection);
    expect([idle.size, open.size <= capacity]).toEqual([open.size, true]);
    return connection.carried > 1;
  });
}

const named = (prefix: string, count: number, kinds = count): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${at % kinds}`);

describe('the budget of idle connections', () => {
  it('makes room for busy origins that came late, among many that are used once', () => {
    const busy = named('busy', 1_000, 10);
    const late = named('rare', 1_000).flatMap((rare, at) => [rare, busy[at]!]);
    expect(reusedOf(100, [...named('first', 100), ...late]).length).toBeGreaterThan(950);
  });

  it('keeps some if twice as many origins take turns', () => {
    // Closing the longest idle one would reuse none, and the best choice 900.
    expect(reusedOf(100, named('customer', 2_000, 200)).length).toBeGreaterThan(450);
  });
});
