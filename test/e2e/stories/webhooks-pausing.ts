import type { MillraceClient } from '../../support/client.js';
import { failing, latch } from '../../support/labelled-receiver.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

/** A paused webhook sends no events and loses none. */
export function webhookPausingStory(millrace: () => MillraceClient): void {
  describe('a paused webhook', () => {
    const subscribe = webhooksOf(millrace);

    it('may finish running attempts', async () => {
      const topic = await millrace().createTopic({ partitions: 1 });
      const subscription = await subscribe(topic);
      const gate = latch();
      subscription.respond(async () => {
        await gate.opened;
        return { status: 200 };
      });
      await publishLabels(millrace(), topic, 'a1');
      await subscription.tried('a1', 1);
      await subscription.turn('pause');
      gate.open();
      await subscription.takes(1);
      await subscription.shows(
        ({ partitions, exceptions }) => partitions[0]?.lag === 0 && exceptions.retrying === 0,
      );
      await subscription.turn('resume');
      await publishLabels(millrace(), topic, 'a2');
      expect(await subscription.takes(2)).toEqual(['a1', 'a2']);
    });

    it('stops its retry clocks', async () => {
      const topic = await millrace().createTopic({ partitions: 1 });
      const retry = { scheduleSeconds: [3_600], jitter: 0 };
      const subscription = await subscribe(topic, { retry });
      const clock = await subscribe(topic);
      subscription.respond(failing('a1'));
      clock.respond(failing('a1'));
      await publishLabels(millrace(), topic, 'a1');
      await subscription.shows(({ exceptions }) => exceptions.retrying === 1);
      const paused = await subscription.turn('pause');
      // Only now, or a slow machine would retry before the pause.
      const webhook = { retry: { scheduleSeconds: [1] } };
      await millrace().must('PATCH', subscription.path, { json: { webhook } });
      // Each further attempt is a second later there.
      await clock.tried('a1', 3);
      expect(subscription.arrived).toEqual(['a1']);
      subscription.respond(failing());
      const resumed = await subscription.turn('resume');
      await subscription.takes(1);
      const [first, second] = subscription.attemptsOf('a1');
      const stood = Date.parse(resumed.since) - Date.parse(paused.since);
      expect(second!.arrivedAt - first!.arrivedAt).toBeGreaterThanOrEqual(1_000 + stood);
    });
  });
}
