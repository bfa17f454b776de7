import type { Timeline } from '@millrace/client';

import { uniqueName } from '../../support/client.js';
import { latch } from '../../support/labelled-receiver.js';
import { Receiver } from '../../support/receiver.js';
import { S3StandIn } from '../../support/s3-stand-in.js';
import { untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();
const AT_ONCE = { timeoutSeconds: 0 };

const drawn = ({ events }: Timeline) =>
  events.map(({ depth, type }) => '-'.repeat(depth) + type).join(' ');

async function setUp(settings = {}) {
  const [first, second] = [await millrace().createTopic(settings), await millrace().createTopic()];
  const clientWith = async (rights: object) => {
    const all = { scopes: ['publish', 'consume', 'manage'], topics: [first, second], ...rights };
    return millrace()
      .as(await millrace().createKey(all))
      .library();
  };
  const id = uniqueName('order/ü');
  const event = (type: string, cause?: { messageId: string }, more = {}) => ({
    type,
    data: { margin: 7, note: 'hello' },
    extensions: { correlationid: id, ...(cause && { causationid: cause.messageId }) },
    ...more,
  });
  const workerOf = async (topic: string, queue = {}) =>
    new QueueWorker(millrace(), await millrace().createQueue(topic, { queue }));
  return { client: await clientWith({}), clientWith, first, second, id, event, workerOf };
}

describe('a timeline', () => {
  it('shows a chain from any of its events, with the failed step and the reminder', async () => {
    const { client, first, second, workerOf } = await setUp();
    const shipping = await workerOf(second);
    const placed = await client.publish(first, { type: 'placed' });
    const { messageId } = placed;
    const extensions = {
      correlationid: messageId,
      causationid: messageId,
      causationsubscription: 'billing',
    };
    const paid = await client.publish(second, { type: 'paid', extensions });
    const due = await client.schedule(
      first,
      { id: 'due', type: 'due', extensions },
      { delaySeconds: 600 },
    );
    await client.publish(first, { type: 'unrelated' });
    const soon = { reminderSeconds: 60 };
    await expect(client.waitForTimeline(placed, { ...soon, ...AT_ONCE })).rejects.toThrow(
      `in ${shipping.id}.`,
    );
    await shipping.settle('reject', await shipping.lease(1), { reason: 'No carrier.' });
    for (const each of [placed, paid, due])
      expect(drawn(await client.waitForTimeline(each, soon))).toBe('placed -paid -due');
    await untilPasses(async () =>
      expect((await client.timeline(paid, { view: 'failed' })).events).toMatchObject([
        {
          publishedBy: 'billing',
          deliveries: [{ error: { message: 'No carrier.' }, attempts: [{ status: 'dead' }] }],
        },
      ]),
    );
    await expect(client.waitForTimeline(placed, AT_ONCE)).rejects.toThrow('due is scheduled for');
    await client.request('DELETE', '/v1/topics/{topic}/scheduled-events/{id}', {
      params: { topic: first, id: 'due' },
    });
    expect(await client.timeline(placed)).toMatchObject({
      ended: true,
      totals: { events: 2, dead: 1 },
    });
    await expect(client.waitForTimeline(placed, { until: 'sent', ...AT_ONCE })).rejects.toThrow(
      '`until`',
    );
    await client.waitForTimeline(placed, { until: 'paid' });
    await expect(client.timeline(placed, { subscriptions: ['typo'] })).rejects.toMatchObject({
      status: 404,
    });
  });

  it.concurrent.each([false, true])(
    'begins with a reminder, and marks it when it has fired; replace: %s',
    async (replace) => {
      const { client, first } = await setUp();
      const due = await client.schedule(
        first,
        { id: 'a', type: 'due' },
        { delaySeconds: 1, replace },
      );
      expect(drawn(await client.timeline(due))).toBe('due');
      expect((await client.waitForTimeline(due)).events).toMatchObject([
        { copies: 1, reminder: { error: null } },
      ]);
    },
  );

  it.concurrent.each(['outcomeTopic', 'deadLetterTopic'])(
    'goes on while the %s lacks an event',
    async (setting) => {
      const { client, first, second, workerOf } = await setUp();
      const worker = await workerOf(first, {
        [setting]: second,
        shareOutcomes: setting === 'outcomeTopic',
      });
      await client.topics.delete(second, { data: 'delete', force: true });
      const job = await client.publish(first, { type: 'job' });
      await worker.settle('reject', await worker.lease(1));
      expect(await client.timeline(job)).toMatchObject({
        ended: false,
        totals: { dead: 1 },
      });
      await millrace().createTopic({}, second);
      expect((await client.waitForTimeline(job)).events).toMatchObject([
        { topic: first },
        { topic: second, depth: 1 },
      ]);
    },
  );

  it.concurrent.each([
    ['a unique job', {}, { uniqueKey: 'u' }],
    ['a debounced event', { debounce: { seconds: 1 } }, { key: 'k' }],
  ])('goes on until the successor of %s has ended in its own chain', async (_, queue, naming) => {
    const { client, first, workerOf } = await setUp();
    const worker = await workerOf(first, queue);
    const publish = (data: string) => client.publish(first, { type: 'job', data, ...naming });
    const job = await publish('a');
    for (const data of 'bc') {
      await publish(data);
      await millrace().must('GET', `${worker.path}/stats`);
    }
    const leased = await worker.lease(1);
    await untilPasses(async () =>
      expect(await client.timeline(job)).toMatchObject({
        ended: false,
        events: [
          {
            state: 'running',
            deliveries: [{ state: 'skipped', reason: 'superseded', finished: false }],
          },
        ],
      }),
    );
    await worker.settle('reject', leased, { reason: 'No stock.' });
    expect(await client.waitForTimeline(job)).toMatchObject({
      totals: { events: 1, dead: 1 },
      events: [
        {
          deliveries: [{ state: 'skipped', reason: 'superseded', error: { message: 'No stock.' } }],
        },
      ],
    });
  });

  it.concurrent('counts a successor in the same chain only once', async () => {
    const { client, first, id, event, workerOf } = await setUp();
    const worker = await workerOf(first);
    for (const data of 'ab')
      await client.publish(first, event('job', undefined, { data, uniqueKey: 'u' }));
    await millrace().must('GET', `${worker.path}/stats`);
    await worker.settle('reject', await worker.lease(1));
    expect((await client.waitForTimeline(id)).totals).toMatchObject({ events: 2, dead: 1 });
  });

  it.concurrent('is found by a replacing reminder in its middle', async () => {
    const { client, first, event } = await setUp();
    const placed = await client.publish(first, event('placed'));
    for (const type of ['due', 'later']) {
      const due = await client.schedule(first, event(type, placed, { id: 'a' }), {
        delaySeconds: 600,
        replace: true,
      });
      expect(drawn(await client.timeline(due))).toBe(`placed -${type}`);
    }
  });

  it.concurrent('can end without the tenants that have joined it', async () => {
    const { client, clientWith, first, event } = await setUp();
    const intruder = await clientWith({ tenant: uniqueName('cus') });
    const placed = await client.publish(first, event('placed'));
    await intruder.schedule(first, event('never', placed), { delaySeconds: 600 });
    expect((await client.timeline(placed)).ended).toBe(false);
    expect(await client.timeline(placed, { tenant: '' })).toMatchObject({
      ended: true,
      tenant: null,
      events: [{}],
    });
    await expect(intruder.timeline(placed, { tenant: '' })).rejects.toMatchObject({ status: 403 });
  });

  it('refuses a view in a wait', async () => {
    const options = { view: 'failed', ...AT_ONCE };
    await expect(millrace().library().waitForTimeline('a', options)).rejects.toThrow('view');
  });

  it.concurrent('waits for a webhook, a stream and a batch', async () => {
    const { client, first: topic } = await setUp();
    const [receiver, s3] = [await Receiver.listen(), await S3StandIn.start()];
    const answer = latch();
    receiver.respond(() => answer.opened.then(() => ({ status: 204 })));
    const webhook = await millrace().createWebhook(topic, { url: receiver.url });
    const [stream, lake] = [await millrace().createStream(topic), uniqueName('lake')];
    const batch = {
      maxSeconds: 3_600,
      files: { url: 's3://lake/events', format: 'ndjson', s3: s3.settings },
    };
    await millrace().must('PUT', `/v1/subscriptions/${lake}`, {
      json: { topic, kind: 'batch', batch },
    });
    try {
      const placed = await client.publish(topic, { type: 'placed' });
      const waitsFor = (...ids: string[]) =>
        untilPasses(async () => {
          const { ended, events, unavailableModules } = await client.timeline(placed);
          const open = events[0]!.deliveries.filter(({ finished }) => !finished);
          expect(open.map(({ subscription }) => subscription.id).sort()).toEqual(ids);
          expect([ended, unavailableModules]).toEqual([false, []]);
        });
      await waitsFor(lake, stream, webhook);
      answer.open();
      await waitsFor(lake, stream);
      const { cursor } = await millrace().must<{ cursor: string }>(
        'GET',
        `/v1/streams/${stream}/events?waitSeconds=10`,
      );
      await millrace().must('POST', `/v1/streams/${stream}/commit`, { json: { cursor } });
      await waitsFor(lake);
      await millrace().must('POST', `/v1/subscriptions/${lake}/flush`);
      const { deliveries } = (await client.waitForTimeline(placed)).events[0]!;
      expect(deliveries.map(({ state }) => state).sort()).toEqual([
        'completed',
        'completed',
        'completed',
      ]);
    } finally {
      answer.open();
      for (const id of [webhook, lake]) await millrace().must('DELETE', `/v1/subscriptions/${id}`);
      await Promise.all([receiver.close(), s3.stop()]);
    }
  });

  it.concurrent('waits for each copy of an event', async () => {
    const { client, first, id, event, workerOf } = await setUp();
    const worker = await workerOf(first);
    await client.publish(first, event('placed', undefined, { id: 'a' }));
    await worker.settle('ack', await worker.lease(1));
    await client.publish(first, event('placed', undefined, { id: 'a' }));
    expect(await client.timeline(id)).toMatchObject({
      ended: false,
      events: [{ copies: 2, state: 'waiting' }],
    });
  });

  it('keeps tenants apart, and obeys the limits of a key', async () => {
    const { client, clientWith, first, second, id, event, workerOf } = await setUp({
      customerTransform: { omit: ['margin'] },
    });
    await workerOf(first);
    const [tenant, other] = [uniqueName('cus'), uniqueName('cus')];
    const [a, b] = [await clientWith({ tenant }), await clientWith({ tenant: other })];
    const later = { delaySeconds: 600 };
    const placed = await a.publish(first, event('placed'));
    const booked = await client.publish(second, event('booked', placed));
    await client.schedule(second, event('audit', booked), later);
    await a.schedule(first, event('due', placed), later);
    await b.publish(first, event('forged', placed));
    await b.schedule(first, event('late', booked), later);
    const whole = 'placed -booked --audit -due';
    for (const each of [id, placed, booked]) expect(drawn(await client.timeline(each))).toBe(whole);
    expect(await a.timeline(id)).toMatchObject({
      otherTenants: [],
      events: [{ excerpt: '{"note":"hello"}', deliveries: [], moreDeliveries: 0 }, { type: 'due' }],
    });
    expect(await b.timeline(placed)).toMatchObject({
      correlationId: placed.messageId,
      events: [],
      ended: false,
    });
    expect((await b.timeline(booked)).correlationId).toBe(booked.messageId);
    expect(drawn(await b.timeline(id))).toBe('forged late');
    await expect(b.timeline(id, { tenant })).rejects.toMatchObject({ status: 403 });
    expect(drawn(await (await clientWith({ topics: [second] })).timeline(id))).toBe(
      'booked -audit',
    );
    await expect((await clientWith({ scopes: ['manage'] })).timeline(id)).rejects.toThrow(
      'consume',
    );
    await b.publish(first, event('placed'));
    await expect(client.timeline(id)).rejects.toThrow('Several tenants');
    expect(drawn(await client.timeline(id, { tenant }))).toBe(whole);
  });

  it('is paged and folded', async () => {
    const { client, first, second, id, event, workerOf } = await setUp();
    await workerOf(second);
    const root = await client.publish(first, event('import'));
    await Promise.all(
      Array.from({ length: 450 }).flatMap(() => [
        client.publish(second, event('row', root)),
        client.schedule(second, event('due', root), { delaySeconds: 600 }),
      ]),
    );
    const { events, totals } = await client.timeline(id);
    expect(totals).toMatchObject({ events: 901, completed: 1, waiting: 450, delayed: 450 });
    expect([events.length, new Set(events.map(({ messageId }) => messageId)).size]).toEqual([
      901, 901,
    ]);
    const folded = await client.timeline(id, { view: 'folded' });
    expect(folded.events.map(({ foldedAfter }) => foldedAfter).filter(Boolean)).toEqual([445, 445]);
  });
});
