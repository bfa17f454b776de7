import { jest } from '@jest/globals';
import { PostgresQueryRunner } from 'typeorm/driver/postgres/PostgresQueryRunner.js';

import { ADMIN } from '#kits/auth/principal.js';
import { DueEventStore } from '#modules/scheduler/persistence/due-event.store.js';
import { ChangeScheduledEvent } from '#modules/scheduler/use-cases/change-scheduled-event.js';
import { eventually } from '../../support/eventually.js';
import { eventOf, FAR, type SchedulerApp } from './scheduler-app.js';

/** Moves and cancellations that arrive together. */
export function describeChanges(app: () => SchedulerApp): void {
  describe('concurrent changes', () => {
    let topic: string;
    beforeEach(async () => {
      topic = (await app().createTopic()).name;
    });
    const useCase = () => app().app.get(ChangeScheduledEvent, { strict: false });
    const changeOf = (id: string, more: object = {}, ifMatch?: string) => ({
      principal: ADMIN,
      name: { topic, tenant: null, id, ...more },
      ifMatch,
    });
    const cancel = (...what: Parameters<typeof changeOf>) => useCase().cancel(changeOf(...what));
    const verdictOf = (change: Promise<unknown>) =>
      change.then(
        () => 'done',
        (error: { code: string }) => error.code,
      );

    it('share their statements, and each move gets its own time', async () => {
      const ids = Array.from({ length: 100 }, (_, at) => `e${at}`);
      await app().scheduleBatch(
        topic,
        FAR,
        ids.map((id) => eventOf(id)),
      );
      const query = jest.spyOn(PostgresQueryRunner.prototype, 'query');
      const base = Date.now() + 1e9;
      const times = ids.slice(50).map((_, at) => new Date(base + at).toISOString());
      const [moved] = await Promise.all([
        Promise.all(
          times.map((publishAt, at) => useCase().move(changeOf(ids[at]!), { publishAt })),
        ),
        ...ids.slice(50).map((id) => cancel(id)),
      ]);
      const statements = query.mock.calls.filter(([sql]) => /\bscheduled_events\b/.test(sql));
      // Five for all changes. The module's periodic tasks may add a few.
      expect(statements.length).toBeLessThan(15);
      const expected = times.map((publishAt, at) => [ids[at], publishAt]);
      expect(moved.map(({ id, publishAt }) => [id, publishAt.toISOString()])).toEqual(expected);
      expect((await app().list(topic)).map(({ id, publishAt }) => [id, publishAt])).toEqual(
        expected,
      );
    });

    it("cannot deadlock with a tenant's deletion, which locks in the same order", async () => {
      const events = Array.from({ length: 20 }, (_, at) => eventOf(`e${at}`, { tenant: 'gone' }));
      await app().scheduleBatch(topic, FAR, events);
      const { dataSource } = app();
      const store = app().app.get(DueEventStore, { strict: false });
      const inOrder = `SELECT FROM scheduled_events WHERE tenant = 'gone' ORDER BY message_id`;
      const blocked = `SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))`;
      let removing: Promise<number> | undefined;
      await dataSource.transaction(async (manager) => {
        await manager.query(`${inOrder} LIMIT 1 FOR UPDATE`);
        removing = dataSource.transaction((other) => store.removeOfTenant(other, 'gone'));
        await eventually(
          () => manager.query<unknown[]>(blocked),
          ({ length }) => length > 0,
        );
        await manager.query(`${inOrder} FOR UPDATE NOWAIT`);
      });
      expect([await removing, await app().list(topic)]).toEqual([20, []]);
    });

    it('keep tenants apart, also if a slash makes their names look alike', async () => {
      const events = ['a', 'b'].map((id) => eventOf(id, { tenant: 'acme/eu' }));
      await app().scheduleBatch(topic, FAR, events);
      const own = cancel('a', { tenant: 'acme/eu' });
      const foreign = cancel('b', { topic: `${topic}/acme`, tenant: 'eu' });
      expect(await Promise.all([own, foreign].map(verdictOf))).toEqual([
        'done',
        expect.stringContaining('NOT_FOUND'),
      ]);
      expect((await app().list(topic)).map(({ id }) => id)).toEqual(['b']);
    });

    it('fail alone, and see an earlier change of the same event', async () => {
      const twins = ['/one', '/two'].map((source) => eventOf('twin', { source }));
      const others = ['a', 'b', 'c'].map((id) => eventOf(id));
      await app().scheduleBatch(topic, FAR, [
        ...others,
        ...twins,
        eventOf('a', { tenant: 'acme' }),
      ]);
      const verdicts = await Promise.all(
        [
          cancel('a'),
          cancel('a'),
          cancel('none'),
          cancel('b', {}, '"other"'),
          cancel('twin'),
          cancel('twin', { source: '/one' }),
          cancel('c'),
        ].map(verdictOf),
      );
      expect(verdicts).toEqual([
        'done',
        expect.stringContaining('NOT_FOUND'),
        expect.stringContaining('NOT_FOUND'),
        expect.stringContaining('PRECONDITION'),
        expect.stringContaining('AMBIGUOUS'),
        'done',
        'done',
      ]);
      expect(await app().list(topic)).toMatchObject([
        { id: 'b' },
        { source: '/two' },
        { id: 'a', tenant: 'acme' },
      ]);
    });
  });
}
