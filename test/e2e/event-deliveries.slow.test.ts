import { Client } from 'pg';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { ModuleName } from '#model/module-names.js';
import { MillraceClient, uniqueName } from '../support/client.js';
import { deliveryOf, reachesDeliveries, waitOnce } from '../support/event-deliveries.js';
import { eventually } from '../support/eventually.js';
import { expire } from '../support/expire.js';
import { startInstallation } from '../support/installation.js';
import { failing, labels, latch } from '../support/labelled-receiver.js';
import { S3StandIn } from '../support/s3-stand-in.js';
import { QueueWorker } from './support/queue-worker.js';
import { publishLabels, webhooksOf } from './support/webhooks.js';

describe("the states of an event's deliveries", () => {
  let millrace: MillraceClient;
  let topic: string;
  const subscribe = webhooksOf(() => millrace);
  const publish = (...events: string[]) => publishLabels(millrace, topic, ...events);
  const reaches = (offset: number, id: string, expected: object) =>
    reachesDeliveries(millrace, { topic, partition: 0, offset }, id, expected);
  const post = (path: string, json?: object) => millrace.must('POST', path, { json });
  const retry = { maxAttempts: 2, backoffSeconds: [3_600], jitter: 0 };

  async function withDatabase(
    module: ModuleName,
    work: (database: Client) => Promise<unknown>,
  ): Promise<void> {
    const database = new Client({ connectionString: millrace.installation.databaseUrlOf(module) });
    await database.connect();
    await work(database).finally(() => database.end());
  }

  beforeAll(async () => {
    millrace = new MillraceClient(await startInstallation('together'));
  });
  beforeEach(async () => {
    topic = await millrace.createTopic({ partitions: 1 });
  });
  afterAll(() => millrace.installation.stop());

  it('shows a retry with its time, and the event that waits behind it', async () => {
    const hook = await subscribe(topic, { ordering: 'key', retry });
    hook.respond(() => ({ status: 500, body: 'out of stock' }));
    await publish('k1', 'k2');
    const { next } = await reaches(0, hook.id, {
      state: 'retrying',
      attempts: [{ responseStatus: 500, error: { answer: 'out of stock' } }],
    });
    expect(next).toEqual({
      step: 'attempt',
      at: (await hook.deliveries('state=retrying')).data[0]!.nextAttemptAt,
    });
    await reaches(1, hook.id, { state: 'waiting', reason: 'ordering', waitsForOffset: 0 });
  });

  it('names a dead letter, also after a replay, and takes its deletion for no delivery', async () => {
    const hook = await subscribe(topic, { retry: { maxAttempts: 1 } });
    hook.respond(failing('a1', 'b1'));
    await publish('a1', 'b1');
    const dead = await hook.waitForDeadLetters(2);
    const first = dead.find(({ offset }) => offset === 0)!.id;
    await reaches(0, hook.id, {
      state: 'dead',
      hasDeadLetter: true,
      next: { step: 'retry' },
    });
    await millrace.must('DELETE', `${hook.path}/dead-letters/${first}`);
    await reaches(0, hook.id, {
      state: 'dead',
      reason: 'removed',
      attempts: [{ status: 'dead' }],
    });
    hook.respond(failing());
    await post(`${hook.path}/seek`, { to: { offsets: { 0: 1 } } });
    expect((await reaches(1, hook.id, { state: 'completed' })).hasDeadLetter).toBe(true);
  });

  it('takes an expired dead letter for no delivery, and the audit log has the expiry', async () => {
    const once = { retry: { maxAttempts: 1 } };
    const [hook, keeping] = [await subscribe(topic, once), await subscribe(topic, once)];
    for (const each of [hook, keeping]) each.respond(failing('a1'));
    await publish('a1');
    for (const each of [hook, keeping]) await each.waitForDeadLetters(1);
    const json = { deadLetterRetentionSeconds: 1 };
    await millrace.must('PATCH', hook.path, { json });
    await reaches(0, hook.id, { state: 'dead', reason: 'removed' });
    const { data } = await eventually(
      () =>
        millrace.must<{ data: AuditEntry[] }>(
          'GET',
          '/v1/activity/audit?action=dead-letters.expired',
        ),
      (page) => page.data.length > 0,
    );
    expect(data).toMatchObject([{ subject: { id: hook.id }, details: { count: 1 } }]);
    await millrace.must('GET', `/v1/operations/${data[0]!.details.operationId}`);
    expect(await keeping.deadLetters()).toHaveLength(1);
    const stream = { ...json, topic, kind: 'stream' };
    expect((await millrace.call('POST', '/v1/subscriptions', { json: stream })).status).toBe(409);
  });

  it('shows an ack at once, also behind an open lease, and ends a wait with a purge', async () => {
    const worker = new QueueWorker(millrace, await millrace.createQueue(topic));
    const [first, second] = await publish('a1', 'b1');
    await worker.settle('ack', (await worker.lease(2)).slice(1));
    expect((await deliveryOf(millrace, second!)).data).toMatchObject([{ state: 'completed' }]);
    expect((await waitOnce(millrace, first!, 0))!.finished).toBe(false);
    const [waited] = await Promise.all([waitOnce(millrace, first!, 20), worker.post('purge')]);
    expect(waited).toMatchObject({ finished: true, outcomes: [{ state: 'skipped' }] });
    expect((await deliveryOf(millrace, second!)).data).toMatchObject([{ state: 'completed' }]);
  });

  it('waits only for the named webhook, and not for its earlier request', async () => {
    await millrace.createQueue(topic);
    const hook = await subscribe(topic);
    const { opened, open } = latch();
    hook.respond(async (label) => {
      if (label === 'a1') await opened;
      return { status: 200 };
    });
    const [first, second] = await publish('a1', 'b1');
    expect(await waitOnce(millrace, second!, 20, [hook.id])).toMatchObject({
      finished: true,
      outcomes: [{ state: 'completed' }],
    });
    expect((await waitOnce(millrace, first!, 0, [hook.id]))!.finished).toBe(false);
    open();
  });

  it('shows an open breaker', async () => {
    const hook = await subscribe(topic, { retry, concurrency: 1 });
    hook.respond(() => ({ status: 500 }));
    await publish(...labels('k', 40));
    const { next } = await reaches(30, hook.id, { reason: 'breaker' });
    expect(next).toEqual({ step: 'probe', at: null });
  });

  it('shows that a resend overrides the filter, and a seek the start', async () => {
    const filtered = await subscribe(topic, {}, { filter: { not: { exact: { id: 'k2' } } } });
    await publish('k1', 'k2', 'k3');
    const late = await subscribe(topic);
    for (const offset of [0, 2]) await reaches(offset, filtered.id, { state: 'completed' });
    for (const { id } of [filtered, late])
      await reaches(1, id, { state: 'skipped', reason: 'not-matched' });
    await filtered.operate('resend', { events: [{ partition: 0, offset: 1 }] });
    await post(`${late.path}/seek`, { to: 'earliest' });
    await reaches(1, filtered.id, { state: 'completed', match: { result: 'filtered' } });
    const { match } = await reaches(1, late.id, { state: 'completed' });
    expect(match).toMatchObject({ result: 'before-start', startOffset: 3 });
  });

  it('shows a lease, a nack and a delay, and takes a purge for no delivery', async () => {
    const worker = new QueueWorker(millrace, await millrace.createQueue(topic));
    const delayed = await millrace.createQueue(topic, { queue: { delaySeconds: 600 } });
    await publish('k1');
    const messages = await worker.lease(1);
    await reaches(0, worker.id, {
      state: 'running',
      next: { step: 'lease-end', at: expect.any(String) },
    });
    await worker.settle('nack', messages, { delaySeconds: 600, reason: 'The bank is closed.' });
    const retrying = await reaches(0, worker.id, { state: 'retrying', next: { step: 'lease' } });
    expect(retrying).toMatchObject({ error: { message: 'The bank is closed.' } });
    // A queue reads its topic only while workers ask.
    await new QueueWorker(millrace, delayed).receive();
    await reaches(0, delayed, { state: 'delayed' });
    await worker.post('purge');
    await reaches(0, worker.id, { state: 'skipped', deliveredAt: null });
  });

  it('shows the gap of an event that expired', async () => {
    const stream = await millrace.createStream(topic);
    await publish('k1', 'k2');
    await expire(topic, 1);
    await millrace.must('GET', `/v1/streams/${stream}/events?waitSeconds=20`);
    expect(await reaches(0, stream, { state: 'expired' })).toMatchObject({
      reason: null,
      match: { result: 'unknown' },
    });
  });

  it('shows when a file closes, and distrusts it after a truncation', async () => {
    const s3 = await S3StandIn.start();
    const id = uniqueName('batch');
    const batch = {
      maxSeconds: 3_600,
      files: { url: 's3://lake', s3: s3.settings, partitionBy: 'none' },
    };
    try {
      const { uid } = await post('/v1/subscriptions', { id, topic, kind: 'batch', batch });
      await publish('k1');
      await reaches(0, id, { state: 'waiting', next: { step: 'file', at: expect.any(String) } });
      await post(`/v1/subscriptions/${id}/flush`);
      await reaches(0, id, { state: 'completed', deliveredAt: expect.any(String) });
      await withDatabase('batches', (database) =>
        database.query(
          `INSERT INTO batches.gaps (subscription_uid, topic, partition, topic_id, reason, from_offset, to_offset)
           SELECT $1, $2, 0, progress->'position'->>'topicId', 'truncated', 0, 1
           FROM batches.partitions WHERE subscription_uid = $1`,
          [uid, topic],
        ),
      );
      await reaches(0, id, { state: 'unknown', reason: 'not-recorded', attempts: [] });
    } finally {
      await s3.stop();
    }
  });

  it('lacks only the subscriptions of a module that does not reply', async () => {
    await millrace.createQueue(topic);
    await millrace.createStream(topic);
    const [event] = await publish('k1');
    await withDatabase('streams', async (database) => {
      await database.query('BEGIN; LOCK TABLE streams.positions');
      const { data } = await eventually(
        () => deliveryOf(millrace, event!),
        (delivery) => delivery.data[0]?.state === 'waiting',
      );
      expect(data[1]).toMatchObject({
        match: { result: 'matched' },
        state: 'unknown',
        reason: 'unavailable',
      });
    });
  });
});
