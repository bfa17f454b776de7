import { setTimeout as sleep } from 'node:timers/promises';

import { eventually } from '../../support/eventually.js';
import { Receiver } from '../../support/receiver.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

/** The key and the tenant of each event. Its data is its index. */
const EVENTS = [['a'], ['a'], ['b'], [], [], [undefined, 'acme']] as const;

/** The events that go while all earlier ones fail. */
const FIRSTS = {
  none: [0, 1, 2, 3, 4, 5],
  key: [0, 2, 3, 4, 5],
  'key-or-partition': [0, 2, 3, 5],
  partition: [0, 5],
};

describe('ordering', () => {
  async function publishAll(topic: string): Promise<void> {
    for (const [index, [key, tenant]] of EVENTS.entries())
      await millrace().publish(topic, { index }, { key, tenant });
  }

  it.each(Object.entries(FIRSTS))('%s lets a queue hand out %j', async (ordering, firsts) => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic, { queue: { ordering } });
    await publishAll(topic);
    const { messages } = await millrace().must<{ messages: { offset: number }[] }>(
      'POST',
      `/v1/queues/${id}/receive`,
      { json: { max: 10, waitSeconds: 0 } },
    );
    expect(messages.map(({ offset }) => offset).sort()).toEqual(firsts);
  });

  it.each([
    [2, {}],
    [1, { transform: { omit: ['secret'] } }],
    [1, { queue: { ordering: 'partition', resultSeconds: 60 } }],
  ])('gives %i of a line to a worker that takes followers, with %j', async (count, more) => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic, { queue: { ordering: 'partition' }, ...more });
    for (const index of [0, 1]) await millrace().publish(topic, { index });
    const { messages } = await millrace().must<{ messages: unknown[] }>(
      'POST',
      `/v1/queues/${id}/receive`,
      { json: { max: 10, followers: 10, waitSeconds: 0 } },
    );
    expect(messages).toHaveLength(count);
  });

  it.concurrent.each(['partition', 'key-or-partition'])(
    '%s holds for a webhook',
    async (ordering) => {
      const ended: number[] = [];
      const receiver = await Receiver.listen();
      receiver.respond(async ({ body }) => {
        const { index } = JSON.parse(body.toString()).data;
        // The first one is the slowest, so any other could overtake it.
        await sleep(50 - 10 * index);
        ended.push(index);
        return { status: 200 };
      });
      try {
        const topic = await millrace().createTopic({ partitions: 1 });
        for (const index of [0, 1, 2, 3])
          await millrace().publish(
            topic,
            { index },
            ordering === 'partition' ? { key: `${index}` } : {},
          );
        await millrace().createWebhook(
          topic,
          { url: receiver.url, ordering },
          { start: 'earliest' },
        );
        await eventually(
          () => ended.length,
          (count) => count === 4,
        );
        expect(ended).toEqual([0, 1, 2, 3]);
      } finally {
        await receiver.close();
      }
    },
  );

  it('lets a resent event wait for the job that runs in its partition', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic, { queue: { ordering: 'partition' } });
    for (const key of 'ab') await millrace().publish(topic, {}, { key });
    const receive = (json: object) =>
      millrace().must<{ messages: { receipt: string; offset: number }[]; reason?: string }>(
        'POST',
        `/v1/queues/${id}/receive`,
        { json: { max: 10, waitSeconds: 0, ...json } },
      );
    const [first] = (await receive({})).messages;
    const [second] = (await receive({ ack: [first!.receipt] })).messages;
    const events = [{ partition: 0, offset: 0 }];
    await millrace().must('POST', `/v1/subscriptions/${id}/resend`, { json: { events } });
    expect(
      await eventually(
        () => receive({}),
        ({ messages, reason }) => messages.length > 0 || reason !== undefined,
      ),
    ).toMatchObject({ messages: [], reason: 'key-blocked' });
    expect((await receive({ ack: [second!.receipt] })).messages).toMatchObject([{ offset: 0 }]);
  });

  it.concurrent('warns in the health if events lack the key, until the setting covers them', async () => {
    const client = millrace().library();
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic, { queue: { ordering: 'key' } });
    await millrace().publish(topic, {});
    const path = `/v1/queues/${id}`;
    const { messages } = await millrace().must<{ messages: { receipt: string }[] }>(
      'POST',
      `${path}/receive`,
      { json: { waitSeconds: 20 } },
    );
    await millrace().must('POST', `${path}/ack`, { json: { receipts: [messages[0]!.receipt] } });
    const warning = async () => (await client.subscriptions.get(id)).health.orderWarning;
    expect(await eventually(warning, Boolean)).toContain('key-or-partition');
    await client.subscriptions.update(id, { queue: { ordering: 'key-or-partition' } });
    await eventually(warning, (text) => text === undefined);
  });

  it.concurrent.each([
    [{ ordering: 'key' }, { ordering: 'partition' }],
    [{ ordering: 'none' }, { ordering: 'key-or-partition' }],
    [{ ordering: 'partition' }, { ordering: 'key' }],
  ])('changes from %j to %j only while no job is retrying', async (before, queue) => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic, { queue: before });
    await millrace().publish(topic, {}, { key: 'a' });
    const call = (verb: string, json: object) =>
      millrace().must<{ messages: { receipt: string }[] }>('POST', `/v1/queues/${id}/${verb}`, {
        json,
      });
    const receipts = (await call('receive', { waitSeconds: 20 })).messages.map(
      ({ receipt }) => receipt,
    );
    await call('nack', { receipts, delaySeconds: 600 });
    const change = () => millrace().call('PATCH', `/v1/subscriptions/${id}`, { json: { queue } });
    expect((await change()).body).toMatchObject({
      code: 'SUBSCRIPTIONS.ORDER_IN_USE',
      field: 'ordering',
    });
    await call('ack', { receipts });
    expect((await change()).body).toMatchObject({ queue });
  });

  it('lets new jobs wait for the retries from before it was turned on', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic);
    const call = (verb: string, json: object) =>
      millrace().must<{ messages: { receipt: string; offset: number }[] }>(
        'POST',
        `/v1/queues/${id}/${verb}`,
        { json },
      );
    // More than stay in memory.
    const keys = Array.from({ length: 40 }, (_, index) => `key ${index}`);
    for (const key of keys) await millrace().publish(topic, {}, { key });
    const receipts: string[] = [];
    while (receipts.length < keys.length)
      receipts.push(
        ...(await call('receive', { max: 40, waitSeconds: 20 })).messages.map(
          ({ receipt }) => receipt,
        ),
      );
    await call('nack', { receipts, delaySeconds: 600 });
    await millrace().must('PATCH', `/v1/subscriptions/${id}`, {
      json: { queue: { ordering: 'key' } },
    });
    for (const key of [...keys, 'another']) await millrace().publish(topic, {}, { key });
    expect((await call('receive', { max: 50, waitSeconds: 20 })).messages).toMatchObject([
      { offset: 80 },
    ]);
  });

  it.concurrent.each([
    ['partition', { perKey: { maxPerSecond: 1 } }],
    ['key-or-partition', { debounce: { seconds: 1 } }],
  ])('%s refuses the change %j', async (ordering, queue) => {
    const id = await millrace().createQueue(await millrace().createTopic({ partitions: 1 }), {
      queue: { ordering },
    });
    const { body } = await millrace().call('PATCH', `/v1/subscriptions/${id}`, { json: { queue } });
    expect(body['code']).toBe('SUBSCRIPTIONS.FLOW_CONTROL_INVALID');
  });
});
