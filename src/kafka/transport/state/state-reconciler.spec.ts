import { differences, lostChanges, suspectsOf } from './state-reconciler.js';
import { StateTable } from './state-table.js';
import type { StateRow, StateSource } from './table-source.js';

async function* rowsOf(...rows: StateRow<unknown>[]): AsyncIterable<StateRow<unknown>> {
  yield* rows;
}

const none = new Set<string>();

describe('differences between a database and its topic', () => {
  const tableOf = (...changes: { uid: string; version: number; state: unknown }[]) => {
    const table = new StateTable<unknown>(async () => true);
    for (const change of changes) table.apply(change);
    return table;
  };

  it('are none if both have the same states, whatever the order of the fields', async () => {
    const table = tableOf({ uid: 'a', version: 1, state: { x: 1, y: 2 } });
    const rows = rowsOf({ uid: 'a', version: 1, state: { y: 2, x: 1, z: undefined } });
    expect(await differences(rows, table, none)).toEqual([]);
  });

  it('contain missing and different rows, and tombstones of deleted ones', async () => {
    const table = tableOf(
      { uid: 'old', version: 1, state: 'old' },
      { uid: 'other', version: 2, state: 'x' },
      { uid: 'gone', version: 4, state: 'gone' },
    );
    const rows = rowsOf(
      { uid: 'old', version: 2, state: 'new' },
      { uid: 'other', version: 2, state: 'y' },
      { uid: 'missing', version: 1, state: 'm' },
    );
    expect(await differences(rows, table, none)).toEqual([
      { uid: 'old', version: 2, state: 'new' },
      { uid: 'other', version: 2, state: 'y' },
      { uid: 'missing', version: 1, state: 'm' },
      { uid: 'gone', version: 5, state: null },
    ]);
  });

  it('leave out rows that are still in the outbox', async () => {
    const table = tableOf({ uid: 'gone', version: 1, state: 'x' });
    const rows = rowsOf({ uid: 'a', version: 1, state: 'a' });
    expect(await differences(rows, table, new Set(['a', 'gone']))).toEqual([]);
  });

  it('contain entities whose last record in the topic is wrong', async () => {
    const table = tableOf(
      { uid: 'live', version: 3, state: 'live' },
      { uid: 'live', version: 2, state: 'stale' },
      { uid: 'dead', version: 3, state: null },
      { uid: 'dead', version: 2, state: 'stale' },
    );
    table.displace('forged');
    const rows = rowsOf({ uid: 'live', version: 3, state: 'live' });
    expect(await differences(rows, table, none)).toEqual([
      { uid: 'live', version: 3, state: 'live' },
      { uid: 'dead', version: 3, state: null },
      { uid: 'forged', version: 1, state: null },
    ]);
  });

  it('contain rows of a restored backup that are older than the topic, with a higher version', async () => {
    const table = tableOf(
      { uid: 'changed', version: 9, state: 'since the dump' },
      { uid: 'deleted', version: 2, state: null },
    );
    const rows = rowsOf(
      { uid: 'changed', version: 8, state: 'changed' },
      { uid: 'deleted', version: 2, state: 'deleted' },
    );
    expect(await differences(rows, table, none)).toEqual([
      { uid: 'changed', version: 10, state: 'changed', raisesRow: true },
      { uid: 'deleted', version: 3, state: 'deleted', raisesRow: true },
    ]);
  });

  it('count as lost where the topic is ahead with another state, or has forgotten a row', async () => {
    const table = tableOf(
      { uid: 'changed', version: 3, state: 'lost' },
      { uid: 'deleted', version: 3, state: null },
      { uid: 'created', version: 1, state: 'created' },
      { uid: 'undone before', version: 4, state: 'undone before' },
      { uid: 'behind', version: 1, state: 'older' },
      { uid: 'upgraded', version: 2, state: 'an older form' },
    );
    table.displace('forged');
    const uids = ['changed', 'deleted', 'missing', 'undone before', 'behind', 'upgraded'];
    const rows = rowsOf(...uids.map((uid) => ({ uid, version: 2, state: uid })));
    expect(lostChanges(await differences(rows, table, none), table)).toEqual([
      { kind: 'changed', state: 'changed', lost: 'lost' },
      ...['deleted', 'missing', 'created'].map((kind) => ({ kind, state: kind })),
    ]);
  });
});

describe('the regular check of a large table', () => {
  function largeTable() {
    const table = new StateTable<unknown>(async () => true);
    const rows = new Map<string, StateRow<unknown>>();
    const store = (uid: string, version = 1, state = 'same') =>
      rows.set(uid, { uid, version, state });
    for (let uid = 0; uid < 6_000; uid += 1) store(`${uid}`);
    for (const row of rows.values()) table.apply(row);
    const read: string[] = [];
    const source: StateSource<unknown> = {
      tableName: 'things',
      onLost: () => {},
      versions: () => rowsOf(...rows.values()),
      rows(_manager, uids = [...rows.keys()]) {
        read.push(...uids);
        return rowsOf(...uids.map((uid) => rows.get(uid)!));
      },
    };
    return { table, rows, store, read, check: (turn: number) => suspectsOf(source, table, turn) };
  }

  it('finds all wrong versions and records, but reads only a share of the rows', async () => {
    const { table, rows, store, read, check } = largeTable();
    store('1', 2);
    rows.delete('2');
    table.displace('3');
    table.apply({ uid: '4', version: 1, state: null });
    store('new');
    expect((await check(0)).toSorted()).toEqual(['1', '2', '3', '4', 'new']);
    expect(read.length).toBeLessThanOrEqual(2_000);
  });

  it('compares all content once a share differs', async () => {
    const { store, check } = largeTable();
    for (const uid of ['7', '8']) store(uid, 1, 'changed');
    const found = await Promise.all([0, 1, 2].map(check));
    expect(found.map(String).toSorted()).toEqual(['', '7,8', '7,8']);
  });
});
