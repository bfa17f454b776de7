/** The outbox and the inbox on one library, through Nest's modules. See ../orms.slow.test.ts. */
import assert from 'node:assert/strict';
import { after, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { Millrace, withCause } from '@millrace/client';
import { inbox } from '@millrace/client/inbox';
import { outbox, type Queryable, type Transaction } from '@millrace/client/outbox';
import {
  MillraceInbox,
  MillraceInboxModule,
  MillraceModule,
  MillraceOutbox,
  MillraceOutboxModule,
} from '@millrace/nest';
import type { EntityManager } from '@mikro-orm/postgresql';
import { NestFactory } from '@nestjs/core';
import type { Knex } from 'knex';
import { Pool } from 'pg';
import type { Sequelize } from 'sequelize';
import type { DataSource } from 'typeorm';

import { libraries } from './libraries.js';

const [name, url, topic] = process.argv.slice(2) as [string, string, string];
const [db, second] = [await libraries[name]!(url), await libraries[name]!(url)];
const millrace = new Millrace();
await Promise.all(
  [db, second, db, second].flatMap(({ root }) => [
    outbox(root, millrace).setup(),
    inbox(root).setup(),
  ]),
);

const errors: unknown[] = [];
const providers = [{ provide: 'db', useValue: db.root }];
const options = {
  dataSource: 'db',
  imports: [{ module: class DatabaseModule {}, providers, exports: ['db'] }],
  onError: (error: unknown) => errors.push((error as { code?: string }).code ?? error),
};
const imports = [
  MillraceModule.forRoot(),
  MillraceOutboxModule.forRoot({ ...options, pollSeconds: 0.02, leaseSeconds: 600 }),
  MillraceInboxModule.forRoot(options),
];
const app = await NestFactory.createApplicationContext(
  { module: class AppModule {}, imports },
  { logger: ['error'] },
);
const [box, handled] = [app.get<MillraceOutbox>(MillraceOutbox), app.get(MillraceInbox)];
const stop = new AbortController();
const log = millrace.tail(topic, { from: 'earliest', signal: stop.signal });

const add = (tx: Transaction, data: string) => box.add(tx, topic, { key: '42', data });
const next = async () => (await log.next()).value!.event.data;
const fail = () => Promise.reject(new Error('Undo.'));

/** The data of all events that were committed since the last call. */
async function published(): Promise<unknown[]> {
  await db.transaction((tx) => add(tx, 'end'));
  const all = [];
  for (let data; (data = await next()) !== 'end';) all.push(data);
  assert.deepEqual(errors, []);
  return all;
}

after(async () => {
  stop.abort();
  await app.close();
  await Promise.all([db.close(), second.close()]);
});

void it('follows commits, rollbacks and savepoints', async () => {
  const texts = Array.from({ length: 12 }, (_, index) => `${index} $1 ' " \\ \0 ü`);
  await assert.rejects(
    db.transaction((tx) => add(tx, 'undone').then(fail)),
    /Undo/,
  );
  await db.transaction(async (tx, tools) => {
    await assert.rejects(
      tools.savepoint((inner) => add(inner, 'undone').then(fail)),
      /Undo/,
    );
    await tools.savepoint((inner) => add(inner, 'inner'));
    for (const text of texts) await add(tx, text);
  });
  assert.deepEqual(await published(), ['inner', ...texts]);
});

void it('refuses whatever is no transaction', async () => {
  for (const other of [db.root, second.root, ...db.others] as Transaction[]) {
    await assert.rejects(add(other, 'never'), /open transaction/);
    await assert.rejects(box.cancel(other, topic, 'id'), /open transaction/);
    await assert.rejects(handled.once(other, 'c', { messageId: 'm' }, fail), /open transaction/);
  }
});

void it('refuses a transaction that has ended', async () => {
  const { tx } = await second.transaction(async (open) => ({ tx: open }));
  await assert.rejects(add(tx, 'never'));
});

void it('schedules, replaces and cancels', async () => {
  const id = '2030-01-01T00:00:00.000Z';
  await db.transaction(async (tx) => {
    await box.schedule(tx, topic, { id, data: 'replaced' }, { delaySeconds: 0.5 });
    await box.schedule(tx, topic, { id, data: 'cancelled' }, { delaySeconds: 0, replace: true });
    await box.cancel(tx, topic, id);
    await box.schedule(tx, topic, { id, data: 'due' }, { publishAt: new Date() });
  });
  const { event } = (await log.next()).value!;
  assert.deepEqual([event['scheduledid'], event.data], [id, 'due']);
});

void it("keeps each handler's cause while they wait for connections", async () => {
  const ids = Array.from({ length: 30 }, (_, index) => `cause-${index}`);
  const handle = (messageId: string) =>
    withCause({ messageId, event: {} }, () => db.transaction((tx) => add(tx, messageId)));
  await Promise.all(ids.map(handle));
  for (const _ of ids) {
    const { event } = (await log.next()).value!;
    assert.equal(event.causationid, event.data);
  }
});

void it('handles one of several concurrent deliveries', async () => {
  const deliver = () =>
    db.transaction((tx) => handled.once(tx, 'c', { messageId: 'a' }, () => add(tx, 'once')));
  assert.equal((await Promise.all([deliver(), deliver(), deliver()])).filter(Boolean).length, 1);
  assert.deepEqual(await published(), ['once']);
});

void it('handles different messages side by side', async () => {
  const waiting = Array.from({ length: 100 }, (_, index) => `job-${index}`);
  const work = async () => {
    for (let messageId; (messageId = waiting.pop());) {
      const message = { messageId };
      assert(await db.transaction((tx) => handled.once(tx, 'c', message, () => sleep(1))));
    }
  };
  await Promise.all(Array.from({ length: 10 }, work));
});

void it('refuses overlapping calls in one transaction', async () => {
  const calls = await db.transaction((tx) =>
    Promise.allSettled(['x', 'y'].map((messageId) => handled.once(tx, 'c', { messageId }, fail))),
  );
  assert.equal(calls.filter((call) => /overlap/.test(String(Object(call).reason))).length, 2);
});

void it("deletes old rows outside its caller's transaction", async () => {
  const once = (of: Pick<MillraceInbox, 'once'>, tx: Transaction, messageId: string) =>
    of.once(tx, 'sweep', { messageId }, () => {});
  const brief = inbox(db.root, { retentionSeconds: 0.000_001 });
  await db.transaction((tx) => once(brief, tx, 'old'));
  // The first call of an inbox starts a sweep, which this rollback must not undo.
  await assert.rejects(
    db.transaction((tx) => once(inbox(db.root), tx, 'other').then(fail)),
    /Undo/,
  );
  const pool = new Pool({ connectionString: url });
  const find = "SELECT oid::regclass::text AS name FROM pg_class WHERE relname = 'millrace_inbox'";
  const [table] = (await pool.query(find)).rows;
  while ((await pool.query(`SELECT FROM ${table.name} WHERE consumer = 'sweep'`)).rowCount)
    await sleep(20);
  await pool.end();
});

if (name === 'typeorm-transactional')
  void it('refuses a transaction that would not roll back with the one around it', async () => {
    const source = db.root as DataSource;
    const nested = db.transaction(() => source.transaction((manager) => add(manager, 'never')));
    await assert.rejects(nested, /pass dataSource.manager/);
    await source.transaction((manager) => add(manager, 'alone'));
    assert.deepEqual(await published(), ['alone']);
  });

/** What people have written for these libraries, before the client knew them. */
const naiveWrappers: Record<string, (root: never) => Queryable['query']> = {
  Sequelize: (root: Sequelize) => (sql, bind) => root.query(sql, { bind }),
  Knex: (root: Knex) => async (sql, values) => root.raw(sql, values as string[]),
  'MikroORM 7': (root: EntityManager) => (sql, values) => {
    const inOrder = [...sql.matchAll(/\$(\d)/g)].map(([, at]) => values![Number(at) - 1]);
    return root.execute(sql.replaceAll(/\$\d/g, '?'), inOrder);
  },
};
if (naiveWrappers[name])
  void it('refuses a wrapper that answers wrongly', async () => {
    const query = naiveWrappers[name]!(db.root as never);
    await assert.rejects(outbox({ query }, millrace).setup(), /like that of pg/);
    await assert.rejects(inbox({ query }).setup(), /like that of pg/);
  });

for (const messageId of ['throws', 'fails in SQL'])
  void it(`undoes a handler that ${messageId}, although its caller commits`, async () => {
    const caller = db.transaction(async (tx, tools) => {
      const end = messageId === 'throws' ? fail : () => tools.run('SELECT "Undo"');
      await assert.rejects(
        handled.once(tx, 'c', { messageId }, () => add(tx, 'undone').then(end)),
        /Undo/,
      );
      await add(tx, 'caught');
    });
    // postgres.js rolls back after any failed statement, even if the caller returned to a savepoint.
    const commits = messageId === 'throws' || !name.endsWith('postgres.js');
    await (commits ? caller : assert.rejects(caller, /Undo/));
    await db.transaction((tx) => handled.once(tx, 'c', { messageId }, () => add(tx, 'again')));
    assert.deepEqual(await published(), commits ? ['caught', 'again'] : ['again']);
  });

void it('postpones a rejected event', async () => {
  await db.transaction((tx) => box.add(tx, `${topic}-missing`, {}));
  while (errors.length < 2) await sleep(20);
  assert.match(errors.slice(0, 2).join(), /TOPIC.*,.*TOPIC/);
});
