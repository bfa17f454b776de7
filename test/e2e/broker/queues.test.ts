import type { DeadLetterSummary } from '#model/deliveries/delivery-shapes.js';
import { uniqueName } from '../../support/client.js';
import { reachesDeliveries } from '../../support/event-deliveries.js';
import { eventually } from '../../support/eventually.js';
import { labels } from '../../support/labelled-receiver.js';
import { produce } from '../../support/produce.js';
import { useMillrace } from '../../support/use-millrace.js';
import { finished } from '../support/operations.js';
import { labelsOf, QueueWorker } from '../support/queue-worker.js';
import { publishLabels } from '../support/webhooks.js';

const millrace = useMillrace();

/** A queue with the messages k1, k2, …, all leased to a worker that has only the scope `consume`. */
const leasedQueue = async (count: number, queue: object = {}) => {
  const topic = await millrace().createTopic({ partitions: 1 });
  const id = await millrace().createQueue(topic, { queue });
  const consumer = millrace().as(await millrace().createKey({ scopes: ['consume'] }));
  const worker = new QueueWorker(consumer, id);
  await publishLabels(millrace(), topic, ...labels('k', count));
  return { topic, consumer, worker, leased: await worker.lease(count) };
};
const manage = ({ id }: QueueWorker, what: string, json: object = {}) =>
  millrace().call('POST', `/v1/subscriptions/${id}/${what}`, { json });
const deadLetters = async ({ id }: QueueWorker, count: number) => {
  const path = `/v1/subscriptions/${id}/dead-letters`;
  const { data } = await eventually(
    () => millrace().must<{ data: DeadLetterSummary[] }>('GET', path),
    (page) => page.data.length === count,
  );
  return data.toSorted((one, other) => one.offset - other.offset);
};
const problem = (status: number, code: string) => ({ status, body: { code } });
const outdated = problem(409, 'QUEUES.RECEIPT_OUTDATED');

// What workers and operators do with a queue beyond the contract of every kind.
describe('a queue', () => {
  it.concurrent('keeps rejected and used up messages as dead letters, and a redrive resets their count', async () => {
    const { worker, leased } = await leasedQueue(2, { retry: { maxAttempts: 2 } });
    await worker.settle('reject', leased.slice(0, 1), { reason: 'No such customer.' });
    await worker.settle('nack', leased.slice(1));
    const second = await worker.lease(1);
    expect(second).toMatchObject([{ event: { data: 'k2' }, deliveryCount: 2 }]);
    await worker.settle('nack', second, { reason: 'The bank says \0 \ud83d.' });
    expect(await deadLetters(worker, 2)).toMatchObject([
      { attempts: 1, error: { code: 'QUEUES.REJECTED', message: 'No such customer.' } },
      { attempts: 2, error: { code: 'QUEUES.RETURNED', message: 'The bank says \0 \ud83d.' } },
    ]);
    const redrive = await manage(worker, 'retry', { state: 'dead' });
    for (const { messageId, event } of leased) {
      const again = await worker.lease(1);
      expect(again).toMatchObject([{ messageId, event, deliveryCount: 1 }]);
      await worker.settle('ack', again);
    }
    expect(await finished(millrace(), redrive)).toMatchObject({ total: 2, delivered: 2 });
    await deadLetters(worker, 0);
  });

  it.concurrent('retries dead, retrying and delayed jobs by their ids, in one operation', async () => {
    const { topic, worker, leased } = await leasedQueue(3, { retry: { backoffSeconds: [3_600] } });
    const settle = (verb: string, ...jobs: typeof leased) =>
      millrace().must('POST', `/v1/queues/${worker.id}/${verb}`, {
        json: { receipts: jobs.map(({ receipt }) => receipt) },
      });
    await settle('reject', leased[0]!, leased[1]!);
    await settle('nack', leased[2]!);
    const delayed = await millrace()
      .library()
      .publish(topic, { id: 'late', type: 'told', extensions: { delayseconds: 3_600 } });
    // As our clients do. A retry finds a job by its row, and the counts can be ahead of that.
    await eventually(
      () => millrace().must<{ state: string }>('GET', `${worker.path}/jobs/${delayed.messageId}`),
      ({ state }) => state === 'delayed',
    );
    const choice = { ids: ['k1', leased[2]!.messageId, delayed.messageId], source: '/tests' };
    const foreign = await manage(worker, 'retry', { ...choice, ids: ['k1'], tenant: 'other' });
    expect(foreign.body).toMatchObject({ total: 0 });
    const retry = await manage(worker, 'retry', choice);
    const again = await worker.lease(3);
    expect(again.map(({ messageId }) => messageId).sort()).toEqual(
      [leased[0]!, leased[2]!, delayed].map(({ messageId }) => messageId).sort(),
    );
    await settle('ack', ...again);
    expect(await finished(millrace(), retry)).toMatchObject({
      type: 'retry',
      total: 3,
      delivered: 3,
    });
    expect(await deadLetters(worker, 1)).toMatchObject([{ id: leased[1]!.messageId }]);
  });

  it.concurrent('gives each delivery its own earlier progress, also after a redrive, and marks the last', async () => {
    const { worker, leased } = await leasedQueue(2, { retry: { maxAttempts: 2 } });
    expect(leased[0]).not.toHaveProperty('lastDelivery');
    await worker.settle('extend', leased.slice(0, 1), { progress: { row: 7 } });
    await worker.settle('nack', leased, { delaySeconds: 0 });
    const [first, other] = (await worker.lease(2)).toSorted(({ event }) =>
      event.data === 'k1' ? -1 : 1,
    );
    expect(first).toMatchObject({ progress: { row: 7 }, lastDelivery: true });
    expect(other).not.toHaveProperty('progress');
    await worker.settle('nack', [first!], { progress: { row: 9 } });
    await deadLetters(worker, 1);
    await manage(worker, 'retry', { state: 'dead' });
    expect(await worker.lease(1)).toMatchObject([{ deliveryCount: 1, progress: { row: 9 } }]);
  });

  it.concurrent('shows the worker and the stack of each attempt to the operator, and not to a tenant', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const tenant = uniqueName('tenant');
    const id = await millrace().createQueue(topic, {
      tenant,
      queue: { retry: { backoffSeconds: [] } },
    });
    const scopes = ['publish', 'consume', 'manage', 'read'];
    const customer = millrace().as(await millrace().createKey({ tenant, topics: [topic], scopes }));
    await publishLabels(customer, topic, 'k1');
    const worker = new QueueWorker(millrace(), id);
    await worker.lease(1, { worker: 'inner-1', leaseSeconds: 1 });
    await worker.settle('nack', await worker.lease(1, { worker: 'inner-2' }), { stack: 'inner\0' });
    const stack = 'inner'.repeat(1_000);
    await worker.settle('reject', await worker.lease(1, { worker: 'inner-3' }), { stack });

    const last = { debug: { worker: 'inner-3', stack: `${stack.slice(0, 4_000)}…` } };
    const attempts = [
      { debug: { worker: 'inner-1' }, error: { code: 'QUEUES.LEASE_EXPIRED' } },
      { debug: { worker: 'inner-2', stack: 'inner\0' } },
      last,
    ];
    const path = `/v1/subscriptions/${id}`;
    await eventually(
      () => millrace().must<{ data: object[] }>('GET', `${path}/attempts`),
      ({ data }) => data.length === 3,
    );
    const [letter] = await deadLetters(worker, 1);
    for (const [route, shown] of Object.entries({
      [`${path}/attempts`]: { data: attempts.toReversed() },
      [`${path}/dead-letters`]: { data: [letter] },
      [`${path}/dead-letters/${letter!.id}`]: last,
      [`/v1/topics/${topic}/events/0/0/deliveries`]: { data: [{ attempts }] },
    })) {
      expect(await millrace().must('GET', route)).toMatchObject(shown);
      const text = JSON.stringify(await customer.must('GET', route));
      expect(text).toContain('QUEUES.REJECTED');
      expect(text).not.toContain('inner');
    }
  });

  it.concurrent('cancels a dead letter from before a purge that was just redriven', async () => {
    const { worker, leased } = await leasedQueue(1);
    await worker.settle('reject', leased);
    await finished(millrace(), await manage(worker, 'seek', { to: 'earliest' }));
    await finished(millrace(), await worker.post('purge'));
    const redrive = await manage(worker, 'retry', { state: 'dead' });
    const { body } = await worker.post('jobs/k1/cancel?partition=0&offset=0');
    expect(body).toMatchObject({ state: 'cancelled' });
    expect(await finished(millrace(), redrive)).toMatchObject({ total: 1, delivered: 0 });
    expect((await worker.receive()).messages).toEqual([]);
  });

  it.concurrent('keeps a cancellation through a seek, until a resend', async () => {
    const { topic, worker } = await leasedQueue(1);
    await publishLabels(millrace(), topic, 'k2', 'k3', 'k4');
    await worker.post('jobs/k3/cancel?partition=0&offset=2');
    await finished(millrace(), await manage(worker, 'seek', { to: { offsets: { 0: 1 } } }));
    expect(labelsOf(await worker.lease(2))).toEqual(['k2', 'k4']);
    await manage(worker, 'resend', { events: [{ partition: 0, offset: 2 }] });
    expect(labelsOf(await worker.lease(1))).toEqual(['k3']);
  });

  it.concurrent('applies a change to the first receive after it', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const fields = [...'abcde'];
    const data = Object.fromEntries(fields.map((field) => [field, 1]));
    await millrace().must('POST', `/v1/topics/${topic}/events`, { json: data });
    let leased = await worker.lease(1);
    const seen: string[] = [];
    for (const field of fields) {
      await worker.settle('release', leased);
      const json = { transform: { keep: [field] } };
      await millrace().must('PATCH', `/v1/subscriptions/${worker.id}`, { json });
      leased = await worker.lease(1);
      seen.push(Object.keys(leased[0]!.event.data).join());
    }
    expect(seen.join(' ')).toBe(fields.join(' '));
  });

  it.concurrent('returns all digits of a progress and a result, also in the deliveries', async () => {
    const { topic, worker, leased } = await leasedQueue(1, { resultSeconds: 60 });
    const headers = { 'content-type': 'application/json' };
    for (const [verb, field] of Object.entries({ extend: 'progress', ack: 'result' })) {
      const member = `"${field}":{"id":1234567890123456789}`;
      const body = `{"receipts":["${leased[0]!.receipt}"],${member}}`;
      await millrace().must('POST', `/v1/queues/${worker.id}/${verb}`, { headers, body });
      for (const path of [
        `/v1/queues/${worker.id}/jobs/k1?partition=0&offset=0`,
        `/v1/topics/${topic}/events/0/0/deliveries`,
      ])
        expect(await millrace().text(path)).toContain(member);
    }
  });

  it.concurrent('loses all messages in a purge, except dead letters and later ones', async () => {
    const { topic, consumer, worker, leased } = await leasedQueue(5);
    await worker.settle('reject', leased.slice(0, 2));
    await worker.settle('ack', [leased[2]!]);
    await worker.settle('nack', [leased[3]!], { delaySeconds: 600 });
    const [revived, dead] = await deadLetters(worker, 2);
    const redrive = await manage(worker, 'retry', { state: 'dead', ids: [revived!.id] });
    const [redriven] = await worker.lease(1);
    const resend = await manage(worker, 'resend', { events: [{ partition: 0, offset: 2 }] });
    await publishLabels(millrace(), topic, 'k6');

    const purge = await worker.post('purge');
    expect(purge.body).toMatchObject({ type: 'purge', partitions: [{ partition: 0, to: 6 }] });
    expect(await finished(consumer, purge)).toMatchObject({ total: 1, delivered: 1 });
    for (const { receipt } of [leased[4]!, redriven!])
      expect(await worker.post('ack', { receipts: [receipt] })).toMatchObject(outdated);
    for (const ended of [redrive, resend])
      expect(await finished(millrace(), ended)).toMatchObject({ total: 1, failed: 1 });
    expect(await deadLetters(worker, 1)).toEqual([dead]);
    await publishLabels(millrace(), topic, 'k7');
    expect(labelsOf(await worker.lease(1))).toEqual(['k7']);
    expect(await consumer.must('GET', `${worker.path}/stats`)).toMatchObject({
      waiting: 0,
      running: 1,
      delayed: 0,
    });

    const publisher = millrace().as(await millrace().createKey({ scopes: ['publish'] }));
    const denied = problem(403, 'AUTH.SCOPE_MISSING');
    expect(await publisher.call('GET', purge.location!)).toMatchObject(denied);
    expect(await consumer.call('GET', redrive.location!)).toMatchObject(denied);
  });

  it.concurrent('has moved when it responds to a seek, and rejects earlier receipts', async () => {
    const { worker, leased } = await leasedQueue(1);
    // On a busy machine, the response may stop waiting.
    await eventually(
      () => manage(worker, 'seek', { to: 'earliest' }),
      ({ body }) => body['status'] === 'done',
    );
    expect(await worker.post('ack', { receipts: [leased[0]!.receipt] })).toMatchObject(outdated);
    expect(await worker.lease(1)).toMatchObject([{ event: { data: 'k1' }, deliveryCount: 1 }]);
  });
});

describe('a debounced queue', () => {
  it('names the successor of a skipped message, and ends its wait on request', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic, { queue: { debounce: { seconds: 600 } } });
    const worker = new QueueWorker(millrace(), id);
    const [first, last] = await publishLabels(millrace(), topic, 'k1', 'k2');
    expect((await worker.receive()).messages).toEqual([]);
    expect(await millrace().library().waitFor(first!)).toMatchObject({
      handled: false,
      outcomes: [
        { state: 'skipped', reason: 'superseded', supersededByOffset: 1, deliveredAt: null },
      ],
    });
    await reachesDeliveries(millrace(), last!, id, { state: 'delayed' });
    await manage(worker, 'retry', { state: 'retrying', ids: [last!.messageId] });
    expect(labelsOf(await worker.lease(1))).toEqual(['k2']);
  });
});

describe('a queue with a dead-letter topic', () => {
  const createTopic = (more = {}) => millrace().createTopic({ partitions: 1, ...more });
  const workerOf = async (topic: string, queue = {}) =>
    new QueueWorker(millrace(), await millrace().createQueue(topic, { queue }));
  const moveErrorOf = async (worker: QueueWorker) =>
    (
      await eventually(
        () => deadLetters(worker, 1),
        ([letter]) => letter!.moveError !== undefined,
      )
    )[0]!.moveError;

  it.concurrent('moves a dead letter there, but not in a circle', async () => {
    const [topic, target] = await Promise.all([createTopic(), createTopic()]);
    const first = await workerOf(topic, { deadLetterTopic: target });
    const second = await workerOf(target, { deadLetterTopic: topic });
    const event = {
      specversion: '1.0',
      id: '1',
      source: '/test',
      type: 'test',
      time: '2026-01-01T00:00:00Z',
      tenant: 'red',
      partitionkey: 'k',
      colour: 'blue',
      datacontenttype: 'application/json',
      data: { total: 1 },
    };
    await millrace().call('POST', `/v1/topics/${topic}/events`, {
      json: { ...event, delayseconds: 0 },
      headers: { 'content-type': 'application/cloudevents+json' },
    });
    await first.settle('reject', await first.lease(1));
    const moved = await second.lease(1);
    expect(moved[0]!.event).toEqual({
      ...event,
      deadlettersource: first.id,
      deadletterdeliveries: '1',
      correlationid: expect.any(String),
      causationid: expect.any(String),
      causationsubscription: expect.any(String),
    });
    await deadLetters(first, 0);
    await second.settle('reject', moved);
    expect(await moveErrorOf(second)).toMatchObject({ code: 'QUEUES.DEAD_LETTER_LOOP' });
    const delivery = await eventually(
      () =>
        millrace().must<{ data: { state: string }[] }>(
          'GET',
          `/v1/topics/${topic}/events/0/0/deliveries`,
        ),
      ({ data }) => !['unknown', 'waiting'].includes(data[0]!.state),
    );
    expect(delivery.data).toMatchObject([{ state: 'dead', reason: 'removed', deliveredAt: null }]);
  });

  it.concurrent("keeps a record's bytes and headers, adds its origin, and moves it in no circle", async () => {
    const [topic, target] = [await createTopic(), await createTopic({ openToTenants: false })];
    const first = await workerOf(topic, { payload: 'record', deadLetterTopic: target });
    const second = await workerOf(target, { payload: 'record', deadLetterTopic: topic });
    const structured = '{"specversion":"1.0", "id":"1","source":"/a","type":"a","data":{"n":1}}';
    await produce(millrace().installation.kafka.brokers, topic, [
      { key: 'a', value: Buffer.from([0, 255]), headers: { trace: ['1', '2'], empty: '' } },
      { key: 'b', value: structured },
      { key: 'c', value: '' },
      { key: 'd', value: null },
      { key: '', value: 'text' },
    ]);
    const recordsOf = (jobs: readonly object[]) =>
      (jobs as { record: { key: string; value: string; headers: string[][] } }[])
        .map(({ record }) => record)
        .toSorted((one, other) => one.key.localeCompare(other.key));
    const leased = await first.lease(5);
    await first.settle('reject', leased, { reason: 'No price.' });
    const moved = await second.lease(5);
    const sent = recordsOf(leased);
    recordsOf(moved).forEach(({ key, value, headers }, at) => {
      const own = headers.filter(([name]) => !name!.startsWith('millrace-'));
      expect({ ...sent[at], key, value, headers: own }).toEqual(sent[at]);
      expect(headers).toContainEqual(['millrace-deadlettertopic', btoa(topic)]);
      expect(headers).toContainEqual(['millrace-deadlettererror', btoa('No price.')]);
    });
    await second.settle('reject', moved.slice(0, 1));
    expect(await moveErrorOf(second)).toMatchObject({ code: 'QUEUES.DEAD_LETTER_LOOP' });
  });

  it.concurrent('keeps a letter that the topic refuses, says why, and moves it later', async () => {
    const target = await createTopic({ maxEventBytes: 1_024 });
    const reader = await workerOf(target);
    const topic = await createTopic();
    const worker = await workerOf(topic, { deadLetterTopic: target });
    const large = 'x'.repeat(2_000);
    for (const json of [large, 'small'])
      await millrace().call('POST', `/v1/topics/${topic}/events?type=test`, { json });
    await worker.settle('reject', await worker.lease(2));
    expect(labelsOf(await reader.lease(1))).toEqual(['small']);
    expect(await moveErrorOf(worker)).toMatchObject({ code: 'INGEST.EVENT_TOO_LARGE' });
    await millrace().must('PUT', `/v1/topics/${target}`, {
      json: { partitions: 1, maxEventBytes: 4_096 },
    });
    expect(labelsOf(await reader.lease(1))).toEqual([large]);
    await deadLetters(worker, 0);
  });

  it.concurrent('needs a fitting topic, and the right to publish there unless the topic stays', async () => {
    const [topic, target, deduplicating] = await Promise.all([
      createTopic(),
      createTopic(),
      createTopic({ deduplicationSeconds: 60 }),
    ]);
    const manager = millrace().as(await millrace().createKey({ scopes: ['manage'] }));
    const limited = millrace().as(
      await millrace().createKey({ scopes: ['manage', 'publish'], topics: [topic] }),
    );
    const { id } = await workerOf(topic);
    const put = (client: typeof manager, deadLetterTopic: string, name = id) =>
      client.call('PUT', `/v1/subscriptions/${name}`, {
        json: { topic, kind: 'queue', queue: { deadLetterTopic } },
      });
    for (const [client, wanted, code] of [
      [manager, target, 'AUTH.SCOPE_MISSING'],
      [limited, target, 'AUTH.TOPIC_FORBIDDEN'],
      [millrace(), topic, 'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_INVALID'],
      [millrace(), deduplicating, 'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_INVALID'],
      [millrace(), 'no-such-topic', 'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_MISSING'],
    ] as const)
      for (const name of [id, uniqueName('queue')])
        expect((await put(client, wanted, name)).body).toMatchObject({ code });
    for (const client of [millrace(), manager])
      expect((await put(client, target)).status).toBe(200);
  });
});

describe('a queue that gets bad input', () => {
  let given: Awaited<ReturnType<typeof leasedQueue>>;
  beforeAll(async () => {
    given = await leasedQueue(1);
  });

  it('rejects unknown, cut and foreign receipts, item by item', async () => {
    const { topic, worker, leased } = given;
    const { receipt } = leased[0]!;
    const other = await millrace().createQueue(topic, { start: 'earliest' });
    const [foreign] = await new QueueWorker(millrace(), other).lease(1);
    const bad = ['', 'unknown', receipt.slice(0, -1), receipt.slice(1), foreign!.receipt];
    const code = 'QUEUES.RECEIPT_INVALID';
    expect(await worker.post('ack', { receipts: bad })).toMatchObject(problem(400, code));
    const results = [...bad.map((_, index) => ({ index, problem: { code } })), { ok: true }];
    expect(await worker.post('ack', { receipts: [...bad, receipt] })).toMatchObject({
      status: 200,
      body: { results },
    });
  });

  it.each([
    ['no list', 'ack', {}],
    ['an empty list', 'ack', { receipts: [] }],
    ['1,001 receipts', 'release', { receipts: labels('r', 1_001) }],
    ['a number as a receipt', 'reject', { receipts: [1] }],
    ['a negative delay', 'nack', { receipts: ['r'], delaySeconds: -1 }],
    ['a lease of more than 12 h', 'extend', { receipts: ['r'], leaseSeconds: 43_201 }],
    ['a lease of no time', 'extend', { receipts: ['r'], leaseSeconds: 0 }],
    ['a wait of 21 s', 'receive', { waitSeconds: 21 }],
    ['fewer than no messages', 'receive', { max: -1 }],
    ['1,001 messages', 'receive', { max: 1_001 }],
  ])('rejects %s in %s', async (_, verb, json) => {
    expect(await given.worker.post(verb, json)).toMatchObject(problem(400, 'REQUEST.INVALID'));
  });

  it('is not found by another tenant, and a stream is no queue', async () => {
    const { topic } = given;
    const red = millrace().as(await millrace().createKey({ scopes: ['consume'], tenant: 'red' }));
    const ofBlue = await millrace().createQueue(topic, { tenant: 'blue' });
    const stream = await millrace().createStream(topic, { tenant: 'red' });
    for (const id of [ofBlue, stream])
      expect(await new QueueWorker(red, id).post('receive', {})).toMatchObject(
        problem(404, 'SUBSCRIPTIONS.NOT_FOUND'),
      );
  });
});

describe('a delay that cannot be obeyed', () => {
  const createTopic = () => millrace().createTopic({ partitions: 1, retentionSeconds: 7_200 });

  it.concurrent.each([
    ['2592000', 'at most 604800'],
    ['3d', 'number of seconds'],
    ['3601', 'the delay to 3600 s'],
  ])('is refused at publishing: %s', async (delayseconds, why) => {
    const json = { specversion: '1.0', id: '1', source: '/', type: 't', delayseconds };
    const headers = { 'content-type': 'application/cloudevents+json' };
    const path = `/v1/topics/${await createTopic()}/events`;
    expect(await millrace().call('POST', path, { json, headers })).toMatchObject({
      status: 400,
      body: { code: 'INGEST.DELAY_INVALID', detail: expect.stringContaining(why) },
    });
  });

  it.concurrent('is refused in the settings of the queue and of its topic, and in a nack', async () => {
    const topic = await createTopic();
    const id = await millrace().createQueue(topic, { queue: { delaySeconds: 3_600 } });
    const refused = problem(400, 'QUEUES.DELAY_INVALID');
    for (const queue of [
      { delaySeconds: 3_601 },
      { retry: { backoffSeconds: [1, 3_601] } },
      { debounce: { seconds: 3_601 } },
    ]) {
      const json = { topic, kind: 'queue', queue };
      for (const each of [id, uniqueName('queue')])
        expect(await millrace().call('PUT', `/v1/subscriptions/${each}`, { json })).toMatchObject(
          refused,
        );
    }
    // These modules may learn of the topic and the queue a moment later.
    const nack = { json: { receipts: ['r'], delaySeconds: 3_601 } };
    await eventually(
      () => millrace().call('POST', `/v1/queues/${id}/nack`, nack),
      ({ body }) => body['code'] === 'QUEUES.DELAY_INVALID',
    );
    let retentionSeconds = 7_200;
    const shorten = () =>
      millrace().call('PUT', `/v1/topics/${topic}`, {
        json: { retentionSeconds: (retentionSeconds -= 1) },
      });
    await eventually(shorten, ({ body }) => body['code'] === 'TOPICS.RETENTION_BELOW_DELAY');
  });

  it.concurrent('is refused in a nack if the event would expire first, and the lease goes on', async () => {
    const topic = await createTopic();
    const id = await millrace().createQueue(topic, { queue: { leaseSeconds: 600 } });
    await publishLabels(millrace(), topic, 'k1');
    const [message] = await new QueueWorker(millrace(), id).lease(1);
    const nack = (delaySeconds: number) =>
      millrace().call('POST', `/v1/queues/${id}/nack`, {
        json: { receipts: [message!.receipt], delaySeconds },
      });
    // The module may learn of the topic a moment later.
    const tooLong = { receipts: ['r'], delaySeconds: 3_601 };
    await eventually(
      () => millrace().call('POST', `/v1/queues/${id}/nack`, { json: tooLong }),
      ({ body }) => body['code'] === 'QUEUES.DELAY_INVALID',
    );
    expect(await nack(3_600)).toMatchObject(problem(400, 'QUEUES.DELAY_INVALID'));
    expect((await nack(3_000)).body).toEqual({ results: [{ index: 0, ok: true }] });
  });

  it.concurrent('is not refused for the age of a redriven event, because its row keeps it', async () => {
    const topic = await createTopic();
    const id = await millrace().createQueue(topic, { queue: { leaseSeconds: 600 } });
    await publishLabels(millrace(), topic, 'k1');
    const worker = new QueueWorker(millrace(), id);
    const settle = async (verb: string, fields: object) => {
      const [message] = await worker.lease(1);
      const json = { receipts: [message!.receipt], ...fields };
      return (await millrace().call('POST', `/v1/queues/${id}/${verb}`, { json })).body;
    };
    const done = { results: [{ index: 0, ok: true }] };
    expect(await settle('reject', { reason: 'no' })).toEqual(done);
    await manage(worker, 'retry', { state: 'dead' });
    expect(await settle('nack', { delaySeconds: 3_600 })).toEqual(done);
  });
});

// The field `queue` of a subscription.
