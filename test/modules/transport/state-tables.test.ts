import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { Reconciliation } from '#kafka/transport/state/reconciliation.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { MessageSigner } from '#kafka/transport/wire/message-signer.js';
import { eventually } from '../../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';
import { PlainKafka } from './support/plain-kafka.js';
import { ToyApp } from './support/toy-app.js';
import { alpha, beta, secrets, widgets, type Widget } from './support/toy-contracts.js';
import { removeWidget, saveWidget, WidgetSource } from './support/toy-widgets.js';

const widget = (name: string, size = 1): Widget => ({ name, size });

describe('state tables', () => {
  let database: TestDatabase;
  let prefix: string;
  let owner: ToyApp;
  let reader: ToyApp;
  let plain: PlainKafka;

  beforeEach(async () => {
    database = await freshDatabase();
    prefix = `${database.name}.`;
    const options = { databaseUrl: database.url, prefix };
    [owner, reader, plain] = await Promise.all([
      ToyApp.start({ ...options, modules: [alpha] }),
      ToyApp.start({ ...options, modules: [beta] }),
      new PlainKafka().connect(),
    ]);
  });

  afterEach(async () => {
    await plain.close();
    await Promise.all([owner.stop(), reader.stop()]);
    await database.drop();
  });

  const save = (uid: string, version: number, state: Widget): Promise<void> =>
    saveWidget(owner, uid, version, state);
  const remove = (uid: string, version: number): Promise<void> => removeWidget(owner, uid, version);

  /** Writes a record that does not come from the owner. */
  const forge = (
    contract: { readonly name: string },
    uid: string,
    version: number,
    state: Widget | null,
    headers: Record<string, string> = {},
  ): Promise<void> =>
    plain.send(`${prefix}state.${contract.name}`, {
      key: uid,
      value: state && JSON.stringify({ uid, version, state }),
      headers: { 'millrace-version': String(version), ...headers },
    });

  const compareNow = () => owner.app.get(Reconciliation, { strict: false }).compareAll();
  const ofReader = () => reader.tables.ofWidgets;

  it('ignore the record with which their owner lets Kafka compact an idle topic', async () => {
    const followed = reader.app.get(StateTables, { strict: false }).of(widgets);
    await followed.caughtUp();
    const { nextOffset } = followed;
    await owner.app.get(Reconciliation, { strict: false }).rollSegments();
    await followed.caughtUp();
    expect(followed.nextOffset).toBe(nextOffset + 1);
    expect([...ofReader().uids(), ...ofReader().displaced]).toEqual([]);
  });

  it('get many missing records in steps, which a later failure does not undo', async () => {
    const source = owner.app.get(WidgetSource, { strict: false });
    const rows = source.rows.bind(source);
    let stepsLeft = 1;
    source.rows = (manager, uids) => {
      if (manager !== undefined && (stepsLeft -= 1) < 0) throw new Error('statement timeout');
      return rows(manager, uids);
    };
    await owner.app
      .get<DataSource>(getDataSourceToken(alpha), { strict: false })
      .query(
        `INSERT INTO widgets (uid, version, state) SELECT n, 1, $1 FROM generate_series(1, 300) AS n`,
        [widget('restored')],
      );
    const count = async () => [...ofReader().uids()].length;
    await compareNow();
    expect(await eventually(count, (found) => found >= 250)).toBe(250);
    stepsLeft = Infinity;
    await compareNow();
    await eventually(count, (found) => found === 300);
  });

  it('contain a change as soon as its response was sent', async () => {
    const byName = ofReader().indexBy(({ name }) => name);
    for (let count = 0; count < 100; count += 1) {
      await save(`u${count}`, 1, widget(`n${count}`));
      expect(await byName.lookup(`n${count}`)).toEqual(widget(`n${count}`));
    }
  });

  it('have a change in the process that made it before its response, even if they are slow', async () => {
    const followed = owner.app.get(StateTables, { strict: false }).of(widgets);
    followed.after = reader.app.get(StateTables, { strict: false }).of(widgets);
    for (let version = 1; version <= 10; version += 1) {
      await save('u', version, widget(`n${version}`));
      expect(followed.table.get('u')).toEqual(widget(`n${version}`));
    }
  });

  it('find an entity that was missing right before its creation', async () => {
    const byName = ofReader().indexBy(({ name }) => name);
    expect(await byName.lookup('n')).toBeUndefined();
    await save('u', 1, widget('n'));
    expect(await byName.lookup('n')).toEqual(widget('n'));
  });

  it('let lookups without a result wait together, not one after the other', async () => {
    const byName = ofReader().indexBy(({ name }) => name);
    const answers = await Promise.all(
      Array.from({ length: 300 }, (_, index) => byName.lookup(`none ${index}`)),
    );
    expect(answers.every((answer) => answer === undefined)).toBe(true);
  });

  it('apply a change only after the table that comes first has caught up', async () => {
    const seen: unknown[] = [];
    reader.app.get(StateTables, { strict: false }).of(widgets).after = {
      caughtUp: async () => {
        if (seen.push(ofReader().get('u')) === 1) throw new Error('Kafka is away');
      },
    };
    await save('u', 1, widget('n'));
    await eventually(() => ofReader().get('u'), Boolean);
    expect(seen.slice(0, 2)).toEqual([undefined, undefined]);
  });

  it('are complete before the process is ready', async () => {
    await owner.unitOfWork(alpha).run(async (tx) => {
      for (let index = 0; index < 1_000; index += 1) {
        tx.publishState(secrets, `u${index}`, 1, widget(`n${index}`));
      }
    });
    await eventually(
      () => owner.tables.ofSecrets.size,
      (size) => size === 1_000,
    );
    const late = await ToyApp.start({ databaseUrl: database.url, prefix, modules: [beta] });
    expect(late.tables.ofSecrets.size).toBe(1_000);
    await late.stop();
  });

  it('report each change in order, with the state before and after', async () => {
    const seen: unknown[] = [];
    ofReader().onChange((...change) => void seen.push(change));
    await save('u', 1, widget('a'));
    await save('u', 2, widget('b'));
    await remove('u', 3);
    await eventually(
      () => seen,
      (changes) => changes.length === 3,
    );
    expect(seen).toEqual([
      ['u', widget('a'), undefined],
      ['u', widget('b'), widget('a')],
      ['u', undefined, widget('b')],
    ]);
  });

  it('ignore an older version, also of a deleted entity, and the owner corrects the topic', async () => {
    await save('kept', 5, widget('new'));
    await save('gone', 1, widget('x'));
    await remove('gone', 2);
    await forge(widgets, 'kept', 4, widget('old'));
    await forge(widgets, 'gone', 1, widget('x'));
    await save('last', 1, widget('last'));
    await eventually(
      () => ofReader().get('last'),
      (found) => found !== undefined,
    );
    expect(ofReader().get('kept')).toEqual(widget('new'));
    expect(ofReader().get('gone')).toBeUndefined();
    await eventually(
      () => reader.tables.ofWidgets.displaced.size,
      (size) => size === 0,
    );
    const records = await plain.read(`${prefix}state.${widgets.name}`, 8);
    expect(records.findLast(({ key }) => key === 'kept')?.value).toContain('"new"');
    expect(records.findLast(({ key }) => key === 'gone')?.value).toBeUndefined();
  });

  it('ignore a record without the signature of the installation if the contract requires it', async () => {
    await owner
      .unitOfWork(alpha)
      .run(async (tx) => tx.publishState(secrets, 'true', 1, widget('true')));
    const signer = new MessageSigner(Buffer.alloc(32, 1));
    const stolen = signer.sign(['state', secrets.name, 'forged', 1, '']);
    await forge(secrets, 'forged', 1, widget('forged'));
    await forge(secrets, 'forged', 1, widget('forged'), { 'millrace-signature': stolen });
    await forge(secrets, 'true', 2, null);
    await owner
      .unitOfWork(alpha)
      .run(async (tx) => tx.publishState(secrets, 'next', 1, widget('next')));
    await eventually(
      () => reader.tables.ofSecrets.get('next'),
      (found) => found !== undefined,
    );
    expect([...reader.tables.ofSecrets.uids()]).toEqual(['true', 'next']);
  });

  it('ignore records that are not states', async () => {
    await plain.send(
      `${prefix}state.${widgets.name}`,
      { key: 'u', value: 'null', headers: { 'millrace-version': '2' } },
      { key: 'u', value: '{', headers: { 'millrace-version': '1' } },
      { key: 'u', value: '{}', headers: { 'millrace-version': 'x' } },
      // Forged notes about the topic itself. No owner has to correct their keys.
      { key: 'refresh.done', value: '{"offset":9}' },
      { key: 'refresh.wanted', value: null },
    );
    await save('u', 1, widget('fine'));
    const found = await eventually(
      () => ofReader().get('u'),
      (state) => state !== undefined,
    );
    expect(found).toEqual(widget('fine'));
    expect([...ofReader().displaced]).toEqual([]);
  });

  it("get rows that are missing in the topic, and lose those that are missing in the owner's table", async () => {
    const { manager } = owner.dataSource(alpha);
    await save('deleted', 3, widget('x'));
    await save('changed', 1, widget('before'));
    await manager.query(`DELETE FROM widgets WHERE uid = 'deleted'`);
    await manager.query(`UPDATE widgets SET state = '{"name":"after","size":1}'`);
    await manager.query(`INSERT INTO widgets VALUES ('missing', 7, '{"name":"m","size":1}')`);
    await compareNow();
    await eventually(
      () => [...ofReader().values()].map(({ name }) => name).sort(),
      (names) => names.join() === 'after,m',
    );
    const before = await plain.count(`${prefix}state.${widgets.name}`);
    await compareNow();
    expect(await plain.count(`${prefix}state.${widgets.name}`)).toBe(before);
  });

  it("follow the owner's table even if a restored backup makes it older than the topic", async () => {
    const { manager } = owner.dataSource(alpha);
    await save('changed', 1, widget('before'));
    await save('deleted', 1, widget('deleted'));
    const dump = await manager.query<{ uid: string }[]>(`SELECT * FROM widgets`);
    await save('changed', 2, widget('since'));
    await save('changed', 3, widget('since'));
    await remove('deleted', 2);
    await save('made', 1, widget('since'));
    await manager.query(`DELETE FROM widgets`);
    await manager.query(
      `INSERT INTO widgets SELECT * FROM json_populate_recordset(NULL::widgets, $1)`,
      [JSON.stringify(dump)],
    );
    await compareNow();
    const names = () => [...ofReader().values()].map(({ name }) => name).sort();
    await eventually(names, (found) => found.join() === 'before,deleted');
    const [{ version }] = await manager.query<[{ version: number }]>(
      `SELECT version FROM widgets WHERE uid = 'changed'`,
    );
    await save('changed', version + 1, widget('after'));
    await eventually(names, (found) => found.join() === 'after,deleted');
    expect(ofReader().displaced.size).toBe(0);
  });

  it('are not changed by a comparison during other changes', async () => {
    const change = async (uid: string): Promise<void> => {
      for (let version = 1; version <= 20; version += 1) {
        await save(uid, version, widget(uid, version));
      }
    };
    const changes = Promise.all(['a', 'b', 'c', 'd', 'e'].map(change));
    for (let round = 0; round < 20; round += 1) await compareNow();
    await changes;
    await compareNow();
    await eventually(
      () => [...ofReader().values()],
      (states) => states.length === 5 && states.every(({ size }) => size === 20),
    );
    expect(ofReader().displaced.size).toBe(0);
  });
});
