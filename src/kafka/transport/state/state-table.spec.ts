import { StateTable } from './state-table.js';

interface Thing {
  readonly name: string;
}

const change = (uid: string, version: number, name: string | null) => ({
  uid,
  version,
  state: name === null ? null : { name },
});

describe('a state table', () => {
  it('updates its indexes, also if a key changes or is shared', () => {
    const table = new StateTable<Thing>(async () => true);
    table.apply(change('u0', 1, 'early'));
    const byName = table.indexBy(({ name }) => name);
    expect(byName.get('early')).toEqual({ name: 'early' });
    table.apply(change('u1', 1, 'n'));
    table.apply(change('u2', 1, 'n'));
    expect(byName.all('n')).toHaveLength(2);
    table.apply(change('u1', 2, 'm'));
    expect(byName.all('n')).toHaveLength(1);
    expect(byName.get('m')).toEqual({ name: 'm' });
    table.apply(change('u2', 2, null));
    expect(byName.all('n')).toEqual([]);
  });

  it('finds a state by lookup that arrives while it catches up', async () => {
    let table: StateTable<Thing>;
    table = new StateTable<Thing>(async () => {
      table.apply(change('u', 1, 'n'));
      return true;
    });
    const byName = table.indexBy(({ name }) => name);
    expect(await byName.lookup('n')).toEqual({ name: 'n' });
  });

  it('finds a new state for all of many concurrent lookups', async () => {
    const table: StateTable<Thing> = new StateTable<Thing>(async () => {
      await new Promise(setImmediate);
      table.apply(change('u', 1, 'n'));
      return true;
    });
    const byName = table.indexBy(({ name }) => name);
    const found = await Promise.all(Array.from({ length: 20 }, () => byName.lookup('n')));
    expect(found).not.toContain(undefined);
  });

  it('queries Kafka only a few times for a key that keeps missing', async () => {
    let asked = 0;
    const table = new StateTable<Thing>(async () => (asked += 1) > 0);
    const byName = table.indexBy(({ name }) => name);
    for (let count = 0; count < 100; count += 1) await byName.lookup('none');
    expect(asked).toBe(5);
  });

  it('never reports a key as unknown while Kafka does not respond', async () => {
    let reachable = false;
    const table = new StateTable<Thing>(async () => reachable);
    const byName = table.indexBy(({ name }) => name);
    for (let count = 0; count < 10; count += 1) {
      await expect(byName.lookup('n')).rejects.toMatchObject({ code: 'TRANSPORT.UNAVAILABLE' });
    }
    reachable = true;
    expect(await byName.lookup('m')).toBeUndefined();
  });

  it('does not call a listener after its end', () => {
    const table = new StateTable<Thing>(async () => true);
    const seen: string[] = [];
    const end = table.onChange((uid) => void seen.push(uid));
    table.apply(change('a', 1, 'n'));
    end();
    table.apply(change('b', 1, 'n'));
    expect(seen).toEqual(['a']);
  });
});
