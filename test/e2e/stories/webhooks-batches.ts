import { eventsOf } from '../../support/batch-events.js';
import type { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { labels } from '../../support/labelled-receiver.js';
import { verifySignature, type ReceivedRequest } from '../../support/receiver.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const secret = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
const idsOf = (request: ReceivedRequest) => eventsOf(request).map(({ id }) => id);
const rejecting = (...indexes: number[]) => ({
  status: 200,
  body: JSON.stringify({
    batchItemFailures: indexes.map((itemIdentifier) => ({ itemIdentifier })),
  }),
});

/** Many events in one request. */
export function webhookBatchesStory(millrace: () => MillraceClient): void {
  describe('a webhook with batches', () => {
    const subscribe = webhooksOf(millrace);
    const batch = { maxEvents: 3, maxSeconds: 300 };
    let topic: string;
    beforeAll(async () => {
      topic = await millrace().createTopic({ partitions: 1 });
    });

    it('has limits that a PATCH merges and checks', async () => {
      const { path } = await subscribe(topic, { batch: { maxEvents: 5 } });
      const patch = async (webhook: object, more = {}) =>
        (await millrace().call('PATCH', path, { json: { webhook, ...more } })).body;
      expect(await patch({ batch: { maxSeconds: 0.5 } })).toMatchObject({
        webhook: { batch: { maxEvents: 5, maxBytes: 1_048_576, maxSeconds: 0.5 } },
      });
      for (const bad of [{ maxEvents: 1.5 }, { maxBytes: 1_023 }, { maxSeconds: 301 }]) {
        expect(await patch({ batch: bad })).toMatchObject({
          code: 'SUBSCRIPTIONS.WEBHOOK_BATCH_INVALID',
        });
      }
      const conflict = { code: 'SUBSCRIPTIONS.WEBHOOK_BATCH_CONFLICT' };
      expect(await patch({ ordering: 'key' })).toMatchObject(conflict);
      expect(await patch({}, { recordHeaders: ['x-a'] })).toMatchObject(conflict);
      expect(await patch({ ordering: 'key', batch: null })).toMatchObject({
        webhook: { batch: null },
      });
    });

    it('signs a batch, and sends the same one again after an oversized response', async () => {
      const hook = await subscribe(topic, { batch, secret, retry: { scheduleSeconds: [3_600] } });
      hook.receiver.respond(() => ({ status: 200, body: ' '.repeat(65_537) }));
      const published = await publishLabels(millrace(), topic, ...labels('a', 3));
      const { data } = await eventually(
        () => hook.waiting(),
        (page) => page.data.length === 3,
      );
      expect(data[0]).toMatchObject({
        attempts: 0,
        nextAttemptAt: expect.any(String),
        error: { code: 'WEBHOOKS.BATCH_ANSWER_INVALID' },
      });
      expect(await hook.operate('retry-now')).toMatchObject({ failed: 3 });
      hook.receiver.respond(() => ({ status: 200, body: ' '.repeat(65_536) }));
      expect(await hook.operate('retry-now')).toMatchObject({ delivered: 3 });
      const { requests } = hook.receiver;
      const sent = requests.map(({ headers, body }) => `${headers['webhook-id']} ${body}`);
      expect(sent).toEqual([expect.stringMatching(/^batch_/), sent[0], sent[0]]);
      const last = requests[2]!;
      verifySignature(last, secret);
      expect(last.headers['content-type']).toBe('application/cloudevents-batch+json');
      expect(eventsOf(last).map((event) => event.millracemessageid)).toEqual(
        published.map(({ messageId }) => messageId),
      );
    });

    it('makes dead letters of rejected events, and redrives them together', async () => {
      const hook = await subscribe(topic, { batch, retry: { scheduleSeconds: [] } });
      hook.receiver.respond(() => rejecting(0, 2));
      await publishLabels(millrace(), topic, 'b1', 'c1', 'd1');
      const [letter] = await hook.waitForDeadLetters(2);
      expect(letter).toMatchObject({ attempts: 1, error: { code: 'WEBHOOKS.BATCH_ITEM_FAILED' } });
      hook.receiver.respond(() => rejecting());
      expect(await hook.operate('dead-letters/redrive')).toMatchObject({ delivered: 2 });
      expect(hook.receiver.requests.map(idsOf)).toEqual([
        ['b1', 'c1', 'd1'],
        ['b1', 'd1'],
      ]);
      hook.receiver.respond(() => rejecting(0));
      expect(await millrace().must('POST', `${hook.path}/test`)).toMatchObject({
        delivered: false,
        status: 200,
      });
      expect(eventsOf(hook.receiver.requests[2]!)).toMatchObject([{ type: 'millrace.test' }]);
    });

    it('counts each byte of the body, and sends a larger event alone', async () => {
      const own = await millrace().createTopic({ partitions: 1 });
      await publishLabels(millrace(), own, ...labels('é'.repeat(50), 3));
      const json = { text: '.'.repeat(5_000) };
      await millrace().must('POST', `/v1/topics/${own}/events?type=large`, { json });
      const requestsWith = async (limits: object, count: number) => {
        const settings = { maxInFlight: 1, batch: { maxSeconds: 300, ...limits } };
        return (await subscribe(own, settings, { start: 'earliest' })).receiver.received(count);
      };
      const bytes = (await requestsWith({ maxEvents: 3 }, 1))[0]!.body.length;
      const sizesWith = async (maxBytes: number, count: number) =>
        (await requestsWith({ maxBytes }, count)).map((request) => eventsOf(request).length);
      expect(await sizesWith(bytes, 2)).toEqual([3, 1]);
      expect(await sizesWith(bytes - 1, 3)).toEqual([2, 1, 1]);
    });
  });
}
