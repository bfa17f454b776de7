/** Every delivery kind applies a subscription's transform, and fails closed. */
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { rowsOf } from '../../support/file-rows.js';
import { produce } from '../../support/produce.js';
import { verifySignature } from '../../support/receiver.js';
import { S3StandIn } from '../../support/s3-stand-in.js';
import { untilMatches } from '../../support/until-passes.js';
import { layout, useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';
import { sqsFrontOf } from '../support/sqs-front.js';
import { webhooksOf, type WebhookSubscription } from '../support/webhooks.js';

const millrace = useMillrace();

const WHOLE = '{"pin":"top secret","total":1.10}';
const CUT = '{"total":1.10}';
const MARK = { millracetransformerror: 'not-json' };
const SHAPED = [{ event: { data: { total: 1.1 } } }, { event: MARK }];
const omitting = { transform: { omit: ['pin'] } };

const bodiesOf = async ({ receiver }: WebhookSubscription, count: number) =>
  (await receiver.received(count)).map(({ body }) => String(body));

function expectShaped(actual: unknown, expected: object): void {
  expect(actual).toMatchObject(expected);
  expect(JSON.stringify(actual)).not.toContain('top secret');
}

const get = async (path: string) =>
  (await millrace().call('GET', path, { headers: { accept: 'application/json' } })).body;

async function untilShaped(path: string, expected: object): Promise<void> {
  await untilMatches(() => get(path), expected);
  expectShaped(await get(path), expected);
}

const untilFailing = (id: string) =>
  untilMatches(() => get(`/v1/subscriptions/${id}`), {
    health: { state: 'failing', reason: 'transform' },
  });

describe('a transform', () => {
  const webhook = webhooksOf(millrace);
  const { sqs, receive } = sqsFrontOf(millrace);
  let topic = '';
  beforeEach(async () => void (topic = await millrace().createTopic({ partitions: 1 })));

  const publish = () =>
    produce(millrace().installation.kafka.brokers, topic, [
      { value: WHOLE },
      { value: 'top secret' },
    ]);
  const subscribe = async (settings: Record<string, unknown>, more = {}) => {
    const hook = await webhook(topic, settings, more);
    hook.receiver.respond(() => ({ status: 200 }));
    return hook;
  };

  it('shapes the requests of its own webhook, and keeps a failure as a dead letter', async () => {
    const secret = `whsec_${Buffer.alloc(32, 1).toString('base64')}`;
    const [plain, cut, batched, chat] = await Promise.all([
      subscribe({}),
      subscribe({}, omitting),
      subscribe({ batch: { maxEvents: 2, maxSeconds: 60 } }, omitting),
      subscribe({ secret }, { transform: { body: { text: 'Sum: {{data.total}}' } } }),
    ]);
    await publish();
    expect((await bodiesOf(plain, 2)).join()).toContain(WHOLE);
    expect(await bodiesOf(cut, 1)).toEqual([expect.stringContaining(`"data":${CUT}`)]);
    expectShaped(
      JSON.parse((await bodiesOf(batched, 1))[0]!),
      SHAPED.map(({ event }) => event),
    );
    expect(await bodiesOf(chat, 1)).toEqual(['{"text":"Sum: 1.10"}']);
    verifySignature((await chat.receiver.received(1))[0]!, secret);

    const [dead] = await cut.waitForDeadLetters(1);
    expect(JSON.stringify(dead)).toContain('TRANSFORM.FAILED');
    await untilShaped(`${cut.path}/dead-letters/${dead!.id}`, { event: MARK });
    await untilShaped(await cut.deliveryPath(0), {
      request: { body: expect.stringContaining(CUT) },
    });
    await untilShaped(await cut.deliveryPath(1), { request: null, event: MARK });
    for (const { id } of [cut, batched, chat]) await untilFailing(id);
    expect(await cut.stats()).not.toHaveProperty('undecodable');

    const transform = { omit: null, body: { text: '{{data}}' } };
    await millrace().must('PATCH', cut.path, { json: { transform } });
    await millrace().must('POST', `${cut.path}/test`, { json: {} });
    await cut.operate('retry', { state: 'dead' });
    expect((await bodiesOf(cut, 3)).slice(1)).toEqual([
      expect.stringContaining('{"text":{"subscription"'),
      '{"text":"top secret"}',
    ]);
  });

  it('names the values that the default test event lacks, but not those of another event', async () => {
    const body = { text: '{{type}}: {{ data.total }}', to: '{{subject}}' };
    const chat = await subscribe({}, { transform: { body } });
    for (const json of [{}, { event: { type: 'paid' } }])
      await millrace().must('POST', `${chat.path}/test`, { json });
    expect((await bodiesOf(chat, 2)).map((text): unknown => JSON.parse(text))).toEqual([
      { text: 'millrace.test: [data.total]', to: '[subject]' },
      { text: 'paid: ', to: null },
    ]);
  });

  it('fills in the key and the topic, passes null, and reports a path that never matches', async () => {
    const transform = { omit: ['Pin'], body: { text: '{{topic}} {{key}} {{total}}' } };
    const chat = await subscribe({}, { transform });
    const values = ['null', ...Array.from({ length: 20 }, () => WHOLE)];
    await produce(
      millrace().installation.kafka.brokers,
      topic,
      values.map((value) => ({ key: 'k', value })),
    );
    expect(new Set(await bodiesOf(chat, values.length))).toEqual(
      new Set([`{"text":"${topic} k "}`, `{"text":"${topic} k 1.10"}`]),
    );
    expect(
      await millrace().must('POST', `/v1/topics/${topic}/try-filter`, { json: { transform } }),
    ).toMatchObject({ unmatched: ['Pin'] });

    // With several processes, only the one that delivers webhooks has the warning.
    if (layout === 'split') return;
    const warnings = async () =>
      Number(/(\d+) of the transforms/.exec(JSON.stringify(await get('/readyz')))?.[1] ?? 0);
    const before = await eventually(warnings, (count) => count > 0);
    await millrace().must('PATCH', chat.path, { json: omitting });
    await eventually(warnings, (count) => count < before);
  });

  it('shapes streams, queues and files, and marks an event whose data it withholds', async () => {
    const s3 = await S3StandIn.start();
    const deadLetterTopic = await millrace().createTopic({ partitions: 1 });
    const files = { url: 's3://lake/events', format: 'ndjson', s3: s3.settings };
    const lake = uniqueName('lake');
    const [stream, queue, QueueName] = await Promise.all([
      millrace().createStream(topic, omitting),
      millrace().createQueue(topic, { ...omitting, queue: { deadLetterTopic } }),
      millrace().createQueue(topic, omitting),
      millrace().must('PUT', `/v1/subscriptions/${lake}`, {
        json: { topic, kind: 'batch', batch: { maxEvents: 2, files }, ...omitting },
      }),
    ]);
    try {
      await publish();
      expectShaped(await get(`/v1/streams/${stream}/events?waitSeconds=20`), { events: SHAPED });

      await untilShaped(`/v1/queues/${queue}/peek`, { messages: SHAPED });
      await untilShaped(`/v1/queues/${queue}/jobs?state=waiting`, { data: [SHAPED[0]!.event, {}] });
      const worker = new QueueWorker(millrace(), queue);
      const messages = await worker.lease(1);
      expectShaped(messages, [SHAPED[0]]);
      expect((await worker.receive()).messages).toEqual([]);
      await worker.settle('reject', messages);
      await untilShaped(`/v1/subscriptions/${queue}/dead-letters`, {
        data: [{ offset: 1, moveError: { code: 'TRANSFORM.FAILED' } }],
      });
      await untilShaped(`/v1/topics/${deadLetterTopic}/events?from=earliest`, {
        data: [SHAPED[0]],
      });

      const { QueueUrl } = await sqs().getQueueUrl({ QueueName });
      expectShaped(await receive(QueueUrl!), [{ Body: CUT }]);
      expect((await sqs().receiveMessage({ QueueUrl })).Messages ?? []).toEqual([]);

      const { data } = await eventually(
        () =>
          millrace().must<{ data: { url: string }[] }>('GET', `/v1/subscriptions/${lake}/files`),
        (page) => page.data.length > 0,
      );
      expectShaped(rowsOf(s3.objects.get(data[0]!.url)!), [
        { data: CUT },
        { data: null, data_base64: null, extensions: MARK },
      ]);
      for (const id of [stream, queue, QueueName, lake]) await untilFailing(id);
    } finally {
      for (const id of [stream, queue, QueueName, lake])
        await millrace().must('DELETE', `/v1/subscriptions/${id}`);
      await s3.stop();
    }
  });

  it('is refused where it cannot apply, and outlasts other changes', async () => {
    const transform = { body: { text: '{{type}}', blocks: [{ id: null }] } };
    const { path } = await subscribe({}, { transform });
    const patch = (json: object) => millrace().call('PATCH', path, { json });
    for (const { body } of [
      await patch({ webhook: { batch: {} } }),
      await patch({ webhook: { payload: 'cloudevents-binary' } }),
      await patch({ transform: { omitt: ['pin'] } }),
      await patch({ transform: { keep: ['data.id'] } }),
      await millrace().call('PUT', `/v1/topics/${topic}`, {
        json: { customerTransform: { omit: ['data.margin'] } },
      }),
      await millrace().call('POST', '/v1/subscriptions', {
        json: { topic, kind: 'queue', transform },
      }),
    ])
      expect(body).toMatchObject({ code: 'TRANSFORM.INVALID' });
    expect((await patch({ name: 'chat' })).body).toMatchObject({ transform });
    expect((await patch(omitting)).body).toMatchObject({ transform });
    const body = { card: { title: null } };
    expect((await patch({ transform: { body } })).body).toHaveProperty('transform', {
      omit: ['pin'],
      body,
    });
    expect((await patch({ transform: null })).body).toMatchObject({ transform: null });
  });
});
