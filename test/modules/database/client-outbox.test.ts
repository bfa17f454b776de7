import type { Millrace } from '@millrace/client';
import { outbox, type Outbox } from '@millrace/client/outbox';
import { DataSource } from 'typeorm';

import { OldTable } from '../../../packages/client/src/outbox/old-table.js';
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
    await source.query(`CREATE SCHEMA "My-Shop"; CREATE SCHEMA billing; CREATE SCHEMA upgraded`);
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

  it('leave no events behind in the default schema without a word', async () => {
    const [old, upgraded] = [boxIn('public'), boxIn('upgraded')];
    await add(old, 'before');
    const table = new OldTable(source.query.bind(source), 'upgraded');
    await expect(table.check()).rejects.toThrow('Events wait');
    expect(await relay(old)).toEqual(['before']);
    await add(upgraded, 'new');
    await add(old, 'late');
    expect(await table.check()).toBeUndefined();
    await source.query(`UPDATE public.millrace_outbox SET added_at = now() - interval '1 hour'`);
    expect((await table.check())?.message).toContain('Events wait');
    expect(await new OldTable(source.query.bind(source), 'public').check()).toBeUndefined();
    expect(await relay(old)).toEqual(['late']);
  });

  it('hold nothing back after the clock was ahead', async () => {
    await add(boxIn('billing'), 'invoices');
    await source.query(`UPDATE billing.millrace_outbox SET retry_at = now() + '1 day';
      INSERT INTO billing.millrace_outbox_lease VALUES (1, 'dead', now() + '1 day')`);
    expect(await relay(boxIn('billing'))).toEqual(['invoices']);
  });
});
