/** Webhooks and queues of a topic whose records need the schema registry. */
import type { Message } from 'kafkajs';

import type { Health } from '#model/subscriptions/health.js';
import { eventually } from '../../support/eventually.js';
import { notificationsAbout, notificationsTopicOf } from '../../support/notifications.js';
import { produce } from '../../support/produce.js';
import { framed, orderSchema } from '../../support/registry-stand-in.js';
import { registry, useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';
import { webhooksOf, type WebhookSubscription } from '../support/webhooks.js';

const millrace = useMillrace();

const BIG = { data: { gt: { total: 10 } } };
const order = (total: number) => ({ id: `order-${total}`, total });
const decodingTopic = () => millrace().createTopic({ partitions: 1, decode: 'registry' });

const write = (topic: string, ...messages: Message[]) =>
  produce(millrace().installation.kafka.brokers, topic, messages);

/** The bodies of a webhook's requests, once there are this many. */
const bodiesOf = async ({ receiver }: WebhookSubscription, count: number) =>
  (await receiver.received(count)).map(({ body }) => JSON.parse(String(body)) as object);

const healthOf = async (id: string): Promise<Health> =>
  (await millrace().must<{ health: Health }>('GET', `/v1/subscriptions/${id}`)).health;

describe('a topic that decodes', () => {
  const webhook = webhooksOf(millrace);
  const subscribe = async (...args: Parameters<typeof webhook>) => {
    const subscription = await webhook(...args);
    subscription.receiver.respond(() => ({ status: 200 }));
    return subscription;
  };

  afterEach(() => registry().resume());

  it('holds only its decoding subscriptions while the registry is away, and says so', async () => {
    const alerts = notificationsTopicOf(millrace().installation.kafka.prefix);
    await millrace().createTopic({}, alerts);
    const topic = await decodingTopic();
    const [decoded, raw] = await Promise.all([
      subscribe(topic, { ordering: 'key' }, { filter: BIG }),
      subscribe(topic, { ordering: 'key' }, { raw: true }),
    ]);
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const [known, next] = [registry().avro(), registry().avro({ ...orderSchema, doc: 'next' })];
    await write(topic, { key: 'k', value: known.frame(order(11)) });
    await Promise.all([bodiesOf(decoded, 1), worker.lease(1)]);

    registry().stop();
    const later = [known.frame(order(12)), next.frame(order(13)), known.frame(order(1))];
    await write(topic, ...later.map((value) => ({ key: 'k', value })));
    expect((await bodiesOf(raw, 4)).slice(1)).toMatchObject(
      later.map((value) => ({ data_base64: value.toString('base64') })),
    );
    expect(await worker.lease(1)).toMatchObject([{ event: { data: order(12) } }]);
    await eventually(
      async () => [await worker.receive(), await healthOf(worker.id), await healthOf(decoded.id)],
      (all) => all.every((each) => 'reason' in each && each.reason === 'registry-unavailable'),
    );
    expect(await decoded.stats()).toMatchObject({
      partitions: [{ behind: { fromOffset: 2, reason: 'registry' } }],
      pending: 0,
      dead: 0,
      failingSince: null,
    });
    expect((await healthOf(raw.id)).state).toBe('healthy');

    registry().resume();
    expect(await bodiesOf(decoded, 3)).toMatchObject([11, 12, 13].map((n) => ({ data: order(n) })));
    expect(await worker.lease(2)).toMatchObject(
      [13, 1].map((n) => ({ deliveryCount: 1, event: { data: order(n) } })),
    );
    const told = await eventually(
      () => notificationsAbout(millrace(), alerts, decoded.id),
      ({ length }) => length === 2,
    );
    expect(told.map(({ event }) => event.type)).toEqual([
      'millrace.subscription.stalled',
      'millrace.subscription.recovered',
    ]);
  });

  it('delivers a delete and its tombstone with their key, and counts what stays bytes', async () => {
    const topic = await decodingTopic();
    const hook = await subscribe(topic, { ordering: 'key' });
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const filtered = await subscribe(topic, {}, { filter: BIG });
    const keys = registry().avro({ type: 'record', name: 'Key', fields: [orderSchema.fields[0]] });
    const fields = [
      { name: 'before', type: ['null', orderSchema] },
      { name: 'after', type: ['null', 'Order'] },
      { name: 'op', type: 'string' },
    ];
    const changes = registry().avro({ type: 'record', name: 'Envelope', fields });
    const key = keys.frame({ id: 'order-1' });
    const deleted = { before: order(1), after: null, op: 'd' };
    const misfit = framed(changes.id, Buffer.from([0xff]));
    const values = [changes.frame(deleted), null, misfit];
    await write(topic, ...values.map((value) => ({ key, value })));

    const shown = { key: '{"id":"order-1"}' };
    const bytes = { data_base64: misfit.toString('base64') };
    const mark = { millracedecodeerror: 'does-not-fit' };
    expect(await bodiesOf(hook, 3)).toMatchObject([
      { ...shown, data: deleted },
      { ...shown, tombstone: true },
      { ...shown, ...bytes, ...mark },
    ]);
    expect(await worker.lease(3)).toMatchObject([
      { ...shown, event: { data: deleted } },
      { ...shown, tombstone: true },
      { ...shown, event: { ...bytes, ...mark } },
    ]);
    for (const { id } of [hook, worker]) {
      const { undecodable } = await eventually(
        () => millrace().must('GET', `/v1/subscriptions/${id}/stats`),
        (stats) => 'undecodable' in stats,
      );
      expect(undecodable).toMatchObject({ events: 1, skipped: 0 });
    }
    await eventually(
      () => healthOf(filtered.id),
      ({ reason }) => reason === 'undecodable',
    );
    expect(await filtered.stats()).toMatchObject({ undecodable: { events: 0, skipped: 1 } });
    expect((await healthOf(hook.id)).state).toBe('healthy');
  });

  it('shows, selects and sends its events as JSON again', async () => {
    const topic = await decodingTopic();
    const hook = await subscribe(topic, { retry: { maxAttempts: 1 } });
    hook.receiver.respond(() => ({ status: 400 }));
    const { frame } = registry().avro();
    await write(topic, { value: frame(order(1)) }, { value: frame(order(20)) });
    const dead = (await hook.waitForDeadLetters(2)).find(({ offset }) => offset === 1)!;
    expect(await millrace().must('GET', `${hook.path}/dead-letters/${dead.id}`)).toMatchObject({
      event: { data: order(20) },
    });

    hook.receiver.respond(() => ({ status: 200 }));
    expect((await hook.operate('retry', { state: 'dead', filter: BIG })).total).toBe(1);
    await hook.operate('resend', { events: [{ partition: 0, offset: 0 }] });
    expect((await bodiesOf(hook, 4)).slice(2)).toMatchObject([
      { data: order(20) },
      { data: order(1) },
    ]);
    const { body } = await eventually(
      async () => millrace().call('GET', await hook.deliveryPath(1)),
      ({ status }) => status === 200,
    );
    expect(JSON.stringify(body['request'])).toContain('order-20');
  });
});
