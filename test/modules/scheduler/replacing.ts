import { jest } from '@jest/globals';

import { messageId } from '#common/events/message-id.js';
import { OutgoingMessages } from '#kafka/transport/outbox/outgoing-messages.js';
import { ScheduledEventStore } from '#modules/scheduler/persistence/scheduled-event.store.js';
import { eventually } from '../../support/eventually.js';
import { eventOf, FAR, NOW, type SchedulerApp } from './scheduler-app.js';

const { add } = ScheduledEventStore.prototype;

/** Events that take the place of others. @param hold stops a topic's publishing for a while */
export function describeReplacing(
  app: () => SchedulerApp,
  hold: (topic: string) => () => void,
): void {
  describe('a replacement', () => {
    let topic: string;
    beforeEach(async () => {
      topic = (await app().createTopic({ deduplicationSeconds: 600 })).name;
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
      expect(await app().drained(topic)).toEqual(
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
      expect(await app().drained(topic)).toEqual([old.eventId, last.eventId]);
    });

    it('repairs a failed event, and the audit log says so', async () => {
      await app().client.must('POST', `/v1/topics/${topic}/events?id=a&source=/shop`, { json: {} });
      await app().scheduleBatch(topic, NOW, [eventOf('a')]);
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
