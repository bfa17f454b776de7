import { inbox, type InboxMessage, type InboxOptions } from '@millrace/client/inbox';
import { DataSource } from 'typeorm';

import { eventually } from '../../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';

// test/e2e/orms.slow.test.ts has what depends on the library.
describe("the client's inbox", () => {
  let database: TestDatabase;
  let source: DataSource;
  const message = { messageId: 'm' };
  const once = (consumer: string, given: InboxMessage = message, options?: InboxOptions) =>
    source.transaction((tx) => inbox(source, options).once(tx, consumer, given, () => {}));

  beforeAll(async () => {
    database = await freshDatabase();
    source = await new DataSource({ type: 'postgres', url: database.url }).initialize();
    await inbox(source).setup();
  });
  beforeEach(() => source.query('DELETE FROM millrace_inbox'));
  afterAll(async () => {
    await source.destroy();
    await database.drop();
  });

  it('runs once for each consumer', async () => {
    expect([await once('a'), await once('a'), await once('b')]).toEqual([true, false, true]);
    await expect(once('a', { id: 'an event' } as never)).rejects.toThrow('messageId');
  });

  it.each([true, false])(
    'lets a concurrent delivery wait; the first commits: %s',
    async (commits) => {
      const first = source.createQueryRunner();
      await first.startTransaction();
      await inbox(source).once(first, 'a', message, () => {});
      const second = once('a');
      const waiting = `SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`;
      await eventually(
        () => source.query(waiting),
        ({ length }) => length === 1,
      );
      await (commits ? first.commitTransaction() : first.rollbackTransaction());
      await first.release();
      expect(await second).toBe(!commits);
    },
  );

  it('runs neither of two overlapping calls in one transaction', async () => {
    const ran: string[] = [];
    const results = await source.transaction((tx) =>
      Promise.allSettled(
        ['a', 'b'].map((name) => inbox(source).once(tx, name, message, () => ran.push(name))),
      ),
    );
    expect([...ran, ...results.map(({ status }) => status)]).toEqual(['rejected', 'rejected']);
  });

  it("refuses a transaction's wrapper whose result would pass for a new row", async () => {
    const call = source.transaction((tx) => {
      const query = async (sql: string, values?: unknown[]) => [await tx.query(sql, values), {}];
      return inbox(source).once({ query }, 'a', message, () => {});
    });
    await expect(call).rejects.toThrow('return the rows');
  });

  it('takes wrappers whose members look like those of a library', async () => {
    const wrap = (dataSource: Pick<DataSource, 'query'>) => ({
      dataSource,
      sequelize: {},
      raw() {},
      query: (sql: string, values?: unknown[]) => dataSource.query(sql, values),
    });
    const box = inbox(wrap(source));
    await box.setup();
    expect(await source.transaction((tx) => box.once(wrap(tx), 'a', message, () => {}))).toBe(true);
  });

  it('deletes old rows by their own retention, but not those of possible dead letters', async () => {
    const brief = { retentionSeconds: 3600 };
    await once('brief', message, brief);
    await once('dead', message, brief);
    await once('dead', { ...message, attempts: 10, lastDelivery: true }, brief);
    await once('doomed', { ...message, attempts: 1, alone: true }, brief);
    await once('default');
    await once('endless', message, { retentionSeconds: Infinity });
    await source.query(`INSERT INTO millrace_inbox SELECT 'many', generate_series(1, 2500), now();
      UPDATE millrace_inbox SET expires_at = expires_at - interval '29 days'`);
    await once('new', message, brief);
    const left = await eventually(
      () => source.query<{ consumer: string }[]>('TABLE millrace_inbox ORDER BY 1'),
      ({ length }) => length <= 5,
    );
    expect(left.map(({ consumer }) => consumer)).toEqual([
      'dead',
      'default',
      'doomed',
      'endless',
      'new',
    ]);
  });
});
