import type { Millrace } from '@millrace/client';
import { outbox, type Outbox } from '@millrace/client/outbox';
import { DataSource } from 'typeorm';

import { checkOldTables } from '../../../packages/client/src/outbox/old-tables.js';
import { eventually } from '../../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';

describe("the tables of the client's outbox", () => {
  let database: TestDatabase;
  let source: DataSource;
  const sent: string[] = [];
  const publish = async (topic: string) => void sent.push(topic);
  const boxIn = (schema?: string) => outbox(source, { publish } as unknown as Millrace, { schema });

  async function add(box: Outbox, topic: string): Promise<void> {
    await box.setup();
    await source.transaction((manager) => box.add(manager, topic, { key: 'k' }));
  }

  /** Relays until something is published. @returns the errors and the topics */
  async function relay(box: Outbox): Promise<string[]> {
    const [stop, errors] = [new AbortController(), [] as string[]];
    const ended = box.relay({
      signal: stop.signal,
      onError: (error) => errors.push(String(error)),
    });
    await eventually(() => sent.length, Boolean).finally(() => stop.abort());
    await ended;
    return [...errors, ...sent.splice(0)];
  }

  beforeAll(async () => {
    database = await freshDatabase();
    source = await new DataSource({
      type: 'postgres',
      url: database.url,
      schema: 'My-Shop',
    }).initialize();
    await source.query(`CREATE SCHEMA "My-Shop"; CREATE SCHEMA billing`);
  });
  afterAll(async () => {
    await source.destroy();
    await database.drop();
  });

  it('lie in their schema, apart from those of other services', async () => {
    expect(() => boxIn()).toThrow('schema');
    await add(boxIn('My-Shop'), 'orders');
    await add(boxIn('billing'), 'invoices');
    expect(await relay(boxIn('My-Shop'))).toEqual(['orders']);
    expect(await relay(boxIn('billing'))).toEqual(['invoices']);
  });

  it.each(['public', 'millrace_client'])('leave no events in %s without a word', async (schema) => {
    const [old, upgraded] = [boxIn(schema), boxIn(`after_${schema}`)];
    const check = (own: string) => checkOldTables(source.query.bind(source), own);
    await add(old, 'before');
    await expect(upgraded.setup()).rejects.toThrow(`Events wait in ${schema}.millrace_outbox`);
    expect(await relay(old)).toEqual(['before']);
    await add(upgraded, 'new');
    await add(old, 'late');
    expect(await check(`after_${schema}`)).toBeUndefined();
    await source.query(`UPDATE ${schema}.millrace_outbox SET added_at = now() - interval '1 hour'`);
    expect((await check(`after_${schema}`))?.message).toContain('Events wait');
    expect(await check(schema)).toBeUndefined();
    expect(await relay(old)).toEqual(['late']);
  });

  it('publish a row once although its DELETE fails, and spare a new row in its position', async () => {
    await add(boxIn('billing'), 'first');
    let [refusals, isBroken] = [0, true];
    const query = (sql: string, values?: unknown[]) =>
      isBroken && sql.startsWith('DELETE')
        ? Promise.reject(new Error(`Refusal ${++refusals}`))
        : source.query(sql, values);
    const stop = new AbortController();
    const box = outbox({ query }, { publish } as unknown as Millrace, { schema: 'billing' });
    const ended = box.relay({ signal: stop.signal, onError() {} });
    await eventually(() => refusals >= 3, Boolean);
    // After a failover, the sequence can give out a position again.
    await source.query(`UPDATE billing.millrace_outbox SET topic = 'second', added_at = now()`);
    isBroken = false;
    await eventually(() => sent.includes('second'), Boolean).finally(() => stop.abort());
    await ended;
    expect(sent.splice(0)).toEqual(['first', 'second']);
  });

  it('keep a row that is no event', async () => {
    await boxIn('garbage').setup();
    await source.query(`INSERT INTO garbage.millrace_outbox (topic, event) VALUES ('bad', '[1]')`);
    await add(boxIn('garbage'), 'good');
    expect(new Set(await relay(boxIn('garbage')))).toEqual(
      new Set(['MillraceError: The row has no CloudEvent with an id.', 'good']),
    );
  });

  it('hold nothing back after the clock was ahead', async () => {
    await add(boxIn('billing'), 'invoices');
    await source.query(`UPDATE billing.millrace_outbox SET retry_at = now() + '1 day';
      INSERT INTO billing.millrace_outbox_lease VALUES (1, 'dead', now() + '1 day')`);
    expect(await relay(boxIn('billing'))).toEqual(['invoices']);
  });
});
