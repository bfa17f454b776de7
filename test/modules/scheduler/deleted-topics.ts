import { jest } from '@jest/globals';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { OutgoingMessages } from '#kafka/transport/outbox/outgoing-messages.js';
import { newUid } from '#lib/entities/ids.js';
import { ForgetOldEvents } from '#modules/scheduler/use-cases/forget-old-events.js';
import { eventually } from '../../support/eventually.js';
import { FAR, NOW, type SchedulerApp } from './scheduler-app.js';

/** A topic is deleted, and created again. */
export function describeDeletedTopics(started: () => SchedulerApp): void {
  describe('the scheduler', () => {
    it('keeps the events of a restored topic whose tombstone is still in Kafka', async () => {
      const app = started();
      const state = await app.createTopic();
      const sweep = () => app.app.get(ForgetOldEvents, { strict: false }).execute();
      await app.schedule(state.name, `${FAR}&id=kept`);
      const catalog = jest.spyOn(app, 'catalogHas').mockRejectedValue(new Error('It is down.'));
      app.apply(topicsState, state.uid, null);
      await expect(sweep()).rejects.toThrow('It is down.');
      catalog.mockResolvedValue(true);
      await sweep();
      app.apply(topicsState, state.uid, state);
      catalog.mockRestore();
      expect(await app.list(state.name)).toMatchObject([{ id: 'kept' }]);
    });

    it("hides a deleted topic's events at once, frees their ids, and deletes them", async () => {
      const app = started();
      const state = await app.createTopic();
      const { name: topic } = state;
      const announced = jest.spyOn(OutgoingMessages.prototype, 'event');
      await app.schedule(topic, `${NOW}&id=gone`);
      await app.drained(topic);
      for (const id of ['old', 'reused']) await app.schedule(topic, `${FAR}&id=${id}`);
      app.apply(topicsState, state.uid, null);
      expect((await app.call('GET', topic, '')).status).toBe(404);
      const uid = newUid();
      app.apply(topicsState, uid, { ...state, uid });
      expect(await app.list(topic)).toEqual([]);
      for (const id of ['/old', '/gone']) {
        expect((await app.call('GET', topic, id)).status).toBe(404);
        expect((await app.call('PATCH', topic, id, { json: { delaySeconds: 0 } })).status).toBe(
          404,
        );
      }
      for (const id of ['gone', 'reused']) await app.schedule(topic, `${FAR}&id=${id}`);

      await app.app.get(ForgetOldEvents, { strict: false }).execute();
      await eventually(
        () => app.sql(`SELECT FROM unpublished_events WHERE topic_uid = $1`, state.uid),
        ({ length }) => length === 0,
      );
      expect(announced.mock.calls.map(([, , incident]) => incident)).toContainEqual(
        expect.objectContaining({ uid: state.uid, reason: 'CATALOG.TOPIC_NOT_FOUND' }),
      );
      expect(await app.list(topic)).toMatchObject([{ id: 'gone' }, { id: 'reused' }]);
    });
  });
}
