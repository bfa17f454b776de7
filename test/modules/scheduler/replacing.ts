import { jest } from '@jest/globals';

import { OutgoingMessages } from '#kafka/transport/outbox/outgoing-messages.js';
import { messageId } from '#model/events/message-id.js';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { FillAliases1798588800235 } from '#modules/scheduler/persistence/migrations/1798588800235-fill-aliases.js';
import { ScheduledEventStore } from '#modules/scheduler/persistence/scheduled-event.store.js';
import { eventually } from '../../support/eventually.js';
import { eventOf, FAR, NOW, type SchedulerApp } from './scheduler-app.js';

const { add } = ScheduledEventStore.prototype;

/** Events that take the place of others. @param hold stops a topic's publishing for a while */
export function describeReplacing(
  app: () => SchedulerApp,
  hold: (topic: string) => () => void,
): void {
  describe('an id that the scheduler has forgotten', () => {
    /** Lets the event fire, and a day pass. */
    async function fire(topic: string, time: string, headers = {}) {
      const { body } = await app().schedule(topic, `${time}&id=renew-7`, { headers });
      await app().drained(topic);
      await app().sql('DELETE FROM scheduled_events WHERE topic = $1', topic);
      await app().sql('DELETE FROM idempotency_keys');
      return body;
    }
    const PAST = 'publishAt=2020-01-01T00:00:00Z';
    const key = { 'idempotency-key': 'row-1' };

    it.each([
      [NOW, {}],
      [NOW, key],
      [PAST, {}],
    ])('fires as a new event with %s and %j, in spite of deduplication', async (time, headers) => {
      const { name: topic } = await app().createTopic({ deduplicationSeconds: 600 });
      const fired = [await fire(topic, time, headers), await fire(topic, time, headers)];
      expect(fired[0]!.messageId).not.toBe(fired[1]!.messageId);
      expect(await app().stored(topic)).toMatchObject(
        fired.map(({ eventId }) => ({ headers: { ce_id: eventId, ce_scheduledid: 'renew-7' } })),
      );
    });

    it('fires as a new event after one that 0.2.0 has scheduled', async () => {
      const state = await app().createTopic({ deduplicationSeconds: 600 });
      await app().scheduleAsBefore(state, 'renew-7');
      await app().drained(state.name);
      await app().sql('DELETE FROM scheduled_events WHERE topic = $1', state.name);
      const { eventId } = await fire(state.name, `${NOW}&source=/shop`);
      expect((await app().drained(state.name, 'ce_id')).toSorted()).toEqual(['renew-7', eventId]);
    });

    it('is located by the message id of its deliveries', async () => {
      const { name: topic, uid } = await app().createTopic();
      const { body } = await app().schedule(topic, `${FAR}&id=renew-7`);
      const store = app().app.get(ScheduledEventStore, { strict: false });
      expect(await store.locate(uid, null, [body.messageId])).toMatchObject([{ id: 'renew-7' }]);
    });

    it.each(['', '&tenant=acme'])(
      'is located after an upgrade, if it had no alias%s',
      async (more) => {
        const { name: topic, uid } = await app().createTopic();
        const { body } = await app().schedule(topic, `${FAR}&id=renew-%C3%A9${more}`);
        const store = app().app.get(ScheduledEventStore, { strict: false });
        const locate = () => store.locate(uid, null, [body.messageId]);
        await app().sql('UPDATE scheduled_events SET alias = NULL WHERE topic = $1', topic);
        expect(await locate()).toEqual([]);
        await app()
          .app.get<DataSource>(getDataSourceToken('scheduler'), { strict: false })
          .transaction(({ queryRunner }) => new FillAliases1798588800235().up(queryRunner!));
        expect(await locate()).toMatchObject([{ id: 'renew-é' }]);
      },
    );

    it('keeps its message id for a late repeat with the same key and time', async () => {
      const { name: topic } = await app().createTopic();
      const { messageId: first } = await fire(topic, PAST, key);
      expect((await fire(topic, PAST, key)).messageId).toBe(first);
      expect((await fire(topic, PAST, { 'idempotency-key': 'row-2' })).messageId).not.toBe(first);
    });
  });

  describe('a replacement', () => {
    let topic: string;
    let uid: string;
    beforeEach(async () => {
      ({ name: topic, uid } = await app().createTopic({ deduplicationSeconds: 600 }));
    });
    const replace = async (time: string, more: object = {}, key?: string) =>
      (await app().scheduleBatch(topic, time, [eventOf('a', { replace: true, ...more })], key)).body
        .events[0]!;

    it('creates, changes and fires again, each time as a new event', async () => {
      const answers = [await replace(FAR), await replace(NOW, { type: 'changed' })];
      await app().until(topic, 'a', 'published');
      const last = await replace(NOW, { type: 'changed' });
      expect([...answers, last].map(({ replaced }) => replaced)).toEqual([
        undefined,
        'waiting',
        'published',
      ]);
      expect(await app().drained(topic, 'ce_id')).toEqual(
        expect.arrayContaining([answers[1]!.eventId, last.eventId]),
      );
      const stored = { headers: { ce_type: 'changed', ce_scheduledid: 'a' } };
      expect(await app().stored(topic)).toMatchObject([stored, stored]);
      expect(last.messageId).toBe(messageId(topic, { source: '/shop', id: last.eventId! }));
    });

    it('is the advice for a repeat that schedules nothing', async () => {
      await app().schedule(topic, `${NOW}&id=a`);
      await app().drained(topic);
      expect((await app().schedule(topic, `${NOW}&id=a`)).body.warning).toContain('`replace`');
      await app().schedule(topic, `${NOW}&id=a&replace=true`);
      expect(await app().drained(topic)).toHaveLength(2);
    });

    it('outlasts the publication of the event that was on its way', async () => {
      const release = hold(topic);
      const old = await replace(NOW, { partitionkey: 'k' });
      await app().until(topic, 'a', 'publishing');
      expect(await replace(FAR)).toMatchObject({ replaced: 'publishing', status: 'waiting' });
      const last = await replace(NOW, { partitionkey: 'k' });
      release();
      expect(await app().drained(topic, 'ce_id')).toEqual([old.eventId, last.eventId]);
    });

    it('repairs a failed event, and the audit log says so', async () => {
      await app().client.must('POST', `/v1/topics/${topic}/events?id=a&source=/shop`, { json: {} });
      await app().scheduleAsBefore({ name: topic, uid }, 'a');
      await app().until(topic, 'a', 'failed');
      const announced = jest.spyOn(OutgoingMessages.prototype, 'event');
      expect(await replace(NOW)).toMatchObject({ replaced: 'failed', error: null });
      expect(announced.mock.calls.map(([, , entry]) => entry)).toContainEqual(
        expect.objectContaining({
          action: 'scheduled-event.deleted',
          subject: expect.objectContaining({ topic, id: 'a' }),
        }),
      );
      expect(await app().drained(topic)).toHaveLength(2);
    });

    it('that is retried late neither fires twice nor undoes a newer one', async () => {
      const first = await replace(NOW, { idempotencyKey: 'first' });
      await app().drained(topic);
      const { eventId } = await replace(FAR);
      // The retry has looked for its key before the first attempt committed.
      jest.spyOn(ScheduledEventStore.prototype, 'firstRequests').mockResolvedValueOnce(new Map());
      expect(await replace(NOW, { idempotencyKey: 'first' })).toEqual({
        ...first,
        duplicate: true,
      });
      expect(await app().list(topic)).toMatchObject([{ eventId }]);
    });

    it('counts in the order of its batch, and only for its tenant', async () => {
      const { body } = await app().scheduleBatch(topic, `${FAR}&partial=true&replace=true`, [
        eventOf('a', { replace: false }),
        eventOf('a', { delaySeconds: 0 }),
        eventOf('a', { replace: false }),
        eventOf('b'),
        eventOf('a', { type: 'last' }),
        eventOf('a', { tenant: 'acme' }),
      ]);
      expect(
        body.events.map(({ error, replaced }) => error?.code ?? replaced ?? 'new').join(' '),
      ).toBe('new waiting SCHEDULER.ID_TAKEN new waiting new');
      await replace(
        FAR,
        { type: 'own' },
        app().createKey({ scopes: ['publish'], tenant: 'acme' }).key,
      );
      expect(await app().list(topic)).toMatchObject([
        { id: 'b' },
        { type: 'last', tenant: null },
        { type: 'own', tenant: 'acme' },
      ]);
    });

    it('is found by a cancellation that has waited for it', async () => {
      await replace(FAR);
      let cancelling: Promise<unknown> | undefined;
      jest.spyOn(ScheduledEventStore.prototype, 'add').mockImplementationOnce(async function (
        this: ScheduledEventStore,
        manager,
        events,
      ) {
        const additions = await add.call(this, manager, events);
        cancelling = app().call('DELETE', topic, '/a');
        const blocked = `SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))`;
        await eventually(
          () => manager.query<unknown[]>(blocked),
          ({ length }) => length > 0,
        );
        return additions;
      });
      await replace(FAR);
      expect(await cancelling).toMatchObject({ status: 204 });
      expect(await app().list(topic)).toEqual([]);
    });

    it.each(['replace=true', 'id=a&replace=1', 'id=a&ext.replace=true'])(
      'cannot have %s',
      async (query) => {
        expect((await app().schedule(topic, `${FAR}&${query}`)).body.code).toBe(
          'SCHEDULER.REPLACE_INVALID',
        );
      },
    );
  });
}
