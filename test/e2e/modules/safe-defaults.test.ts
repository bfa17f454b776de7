import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { failing, labels } from '../../support/labelled-receiver.js';
import { produce } from '../../support/produce.js';
import { S3StandIn } from '../../support/s3-stand-in.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { openPortal } from '../support/portal.js';
import { labelsOf, QueueWorker } from '../support/queue-worker.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

const newTopic = (settings: object = {}) =>
  millrace().createTopic({ partitions: 1, openToTenants: false, ...settings });
const call = (method: string, path: string, json?: object) =>
  millrace().call(method, `/v1/${path}`, { json });
const must = (method: string, path: string, json?: object) =>
  millrace().must(method, `/v1/${path}`, { json });
const refusal = (status: number, code: string, more = {}) => ({ status, body: { code, ...more } });

async function seekToStart(id: string) {
  const operation = await must('POST', `subscriptions/${id}/seek`, { to: 'earliest' });
  await untilMatches(() => must('GET', `operations/${operation.id}`), { status: 'done' });
}

describe('nothing leaks by default', () => {
  const subscribe = webhooksOf(millrace, afterAll);

  it.concurrent("from a queue's key into another topic", async () => {
    const [mail, payments, audit] = await Promise.all([newTopic(), newTopic(), newTopic()]);
    const subscriptions = [await millrace().createQueue(mail)];
    const rights = { scopes: ['publish', 'consume'], subscriptions, publishTopics: [audit] };
    const client = millrace().as(await millrace().createKey(rights));
    await Promise.all([client.publish(mail, 1), client.publish(audit, 1)]);
    const forbidden = { code: 'AUTH.TOPIC_FORBIDDEN' };
    await expect(client.publish(payments, 1)).rejects.toMatchObject(forbidden);
    expect((await client.call('GET', `/v1/topics/${audit}/events`)).body).toMatchObject(forbidden);
  });

  it.concurrent.each([{ portal: true }, { openToTenants: true }])(
    'to a webhook without a tenant, on a topic with %j',
    async (settings) => {
      const topic = await newTopic(settings);
      const json = {
        topic,
        tenant: undefined,
        kind: 'webhook',
        webhook: { url: 'http://127.0.0.1:9/' },
      };
      expect(await call('POST', 'subscriptions', json)).toMatchObject(
        refusal(400, 'CATALOG.TENANT_REQUIRED'),
      );
      const { id } = await must('POST', 'subscriptions', { ...json, allTenants: true });
      await must('DELETE', `subscriptions/${id}`);
    },
  );

  it.concurrent("through copied headers, until the topic trusts another key's tenant", async () => {
    const topic = await newTopic();
    const acme = await subscribe(topic, {}, { tenant: 'acme' });
    const headers = (id: string) => ({
      ce_specversion: '1.0',
      ce_id: id,
      ce_source: '/shop',
      ce_type: 'told',
      ce_partitionkey: 'acme',
      ce_tenant: 'acme',
      'content-type': 'application/json',
    });
    await produce(millrace().installation.kafka.brokers, topic, [
      { key: 'globex', value: '"copied"', headers: headers('1') },
      { key: 'acme', value: '"own"', headers: headers('2') },
    ]);
    await untilMatches(() => acme.gaps(), [{ reason: 'withheld', fromOffset: 0, toOffset: 1 }]);
    expect(await acme.takes(1)).toEqual(['own']);
    const key = await millrace().createKey({
      scopes: ['consume'],
      tenant: 'acme',
      topics: [topic],
    });
    const browse = () => millrace().as(key).must('GET', `/v1/topics/${topic}/events?from=earliest`);
    expect(await browse()).toMatchObject({ data: [{ offset: 1 }] });

    await must('PUT', `topics/${topic}`, { cloudEventsHeaders: 'trust' });
    await untilMatches(browse, { data: [{ offset: 0 }, { offset: 1 }] });
    await untilPasses(async () => {
      await seekToStart(acme.id);
      expect(acme.arrived).toContain('copied');
    });
  });

  it.concurrent("from the operator's URL and responses into the portal", async () => {
    const [topic, tenant] = [await newTopic({ portal: true }), uniqueName('customer')];
    const webhook = await subscribe(topic, { retry: { maxAttempts: 1 } }, { tenant });
    webhook.respond(() => ({ status: 422, body: 'hush' }));
    const url = `${webhook.receiver.url}/hush?token=hush`;
    await millrace().must('PATCH', webhook.path, { json: { webhook: { url } } });
    await millrace().publish(topic, 'a', { tenant });
    const portal = await openPortal(millrace(), tenant);
    const path = `endpoints/${webhook.id}`;
    const shown = async () => {
      const deliveries = await eventually(
        async () => (await portal.call('GET', `deliveries?endpoint=${webhook.id}`)).body,
        ({ data }) => data[0]?.state === 'dead',
      );
      const attempts = `${path}/deliveries/${deliveries.data[0].id}`;
      const answers = await Promise.all(
        ['endpoints', path, attempts].map((to) => portal.call('GET', to)),
      );
      expect(answers.map(({ status }) => status)).toEqual([200, 200, 200]);
      return JSON.stringify([deliveries, ...answers.map(({ body }) => body)]);
    };
    expect(await shown()).not.toContain('hush');
    await millrace().must('PATCH', webhook.path, { json: { webhook: { showInPortal: true } } });
    await untilPasses(async () => expect(await shown()).toMatch(/token=hush.*"hush"/));
  });
});

describe('nothing is lost or runs wrongly by default', () => {
  const subscribe = webhooksOf(millrace, afterAll);

  it.concurrent('when a worker names an ordering or a transform that its queue has never had', async () => {
    const client = millrace().library({ onRetry: () => {}, logger: { warn() {}, error() {} } });
    const name = await newTopic();
    await client.queue(name).ensure();
    const settings = { ordering: 'key', transform: { omit: ['card'] } } as const;
    const changed = client.queue(name, settings);
    await expect(changed.work(() => {})).rejects.toMatchObject({
      code: 'CLIENT.QUEUE_CONFLICT',
      message: expect.stringMatching(/ordering and the transform.*update: true/),
    });
    await changed.add('a', 1);

    await client.queue(name, { ...settings, update: true }).ensure({ strict: true });
    await client.queue(name, { ordering: 'none' }).ensure({ strict: true });
    const filter = { data: { exact: { coupon: null } } };
    await client.queue(name, { filter, update: true }).ensure();
    await client.queue(name, { filter }).ensure({ strict: true });
  });

  it.concurrent("when a replay kills a queue's dead job again", async () => {
    const topic = await newTopic();
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const path = `subscriptions/${worker.id}`;
    const reasons = async () =>
      (await must('GET', `${path}/dead-letters`)).data.map(({ error }) => error.message);
    await publishLabels(millrace(), topic, 'a', 'b');
    await worker.settle('reject', await worker.lease(2), { reason: 'First.' });
    await untilMatches(reasons, ['First.', 'First.']);

    await seekToStart(worker.id);
    const [again, repaired] = await worker.lease(2);
    await worker.settle('reject', [again], { reason: 'Second.' });
    await worker.settle('ack', [repaired]);
    await untilMatches(reasons, ['Second.']);

    // The replay takes the place of a manual retry.
    await must('POST', `${path}/retry`, { state: 'dead' });
    expect(labelsOf(await worker.lease(1))).toEqual(['a']);
    await seekToStart(worker.id);
    const replayed = await worker.lease(2);
    expect(labelsOf(replayed)).toEqual(['a', 'b']);
    await worker.settle('ack', replayed);
    await millrace().library().waitUntilEmpty(worker.id);
    expect(await reasons()).toEqual([]);
  });

  it.concurrent("when a replay kills a webhook's dead letter again", async () => {
    const topic = await newTopic();
    const webhook = await subscribe(topic, { retry: { maxAttempts: 1 } });
    webhook.respond(failing('a'));
    await publishLabels(millrace(), topic, 'a');
    const [first] = await webhook.waitForDeadLetters(1);
    await seekToStart(webhook.id);
    const letters = await eventually(
      () => webhook.deadLetters(),
      (all) => all.some(({ deadAt }) => deadAt !== first.deadAt),
    );
    expect(letters).toHaveLength(1);
  });

  it.concurrent('when a delay would leave a job no time to run', async () => {
    const topic = await newTopic({ retentionSeconds: 604_800 });
    const publish = (delaySeconds: number) => millrace().publish(topic, 1, { delaySeconds });
    await expect(publish(604_800)).rejects.toThrow('Shorten the delay to 518400 s');
    await publish(518_400);
  });

  it.concurrent('when a filter changes again and again during a pause', async () => {
    const topic = await newTopic();
    const webhook = await subscribe(topic, {}, { filter: { exact: { type: 'told' } } });
    await webhook.turn('pause');
    await publishLabels(millrace(), topic, ...labels('a', 5));
    const edit = (n: number) =>
      millrace().call('PATCH', webhook.path, { json: { filter: { exact: { type: `t${n}` } } } });
    for (let n = 2; n <= 32; n += 1) expect((await edit(n)).status).toBe(200);
    expect(await edit(33)).toMatchObject(refusal(409, 'SUBSCRIPTIONS.FILTER_STILL_NEEDED'));
    await webhook.turn('resume');
    expect(await webhook.takes(5)).toHaveLength(5);
    await untilMatches(() => edit(33), { status: 200 });
  });

  it.concurrent('when a batch subscription is deleted', async () => {
    const [topic, s3] = await Promise.all([newTopic(), S3StandIn.start()]);
    const batch = { maxSeconds: 3_600, files: { url: 's3://lake', s3: s3.settings } };
    const create = async () =>
      `subscriptions/${(await must('POST', 'subscriptions', { topic, kind: 'batch', batch })).id}`;
    const [active, paused] = await Promise.all([create(), create()]);
    const files = () => [...s3.objects.keys()].filter((url) => url.endsWith('.parquet'));
    await must('POST', `${paused}/pause`);
    await publishLabels(millrace(), topic, 'a');

    expect(await call('DELETE', paused)).toMatchObject(
      refusal(409, 'SUBSCRIPTIONS.EVENTS_UNWRITTEN'),
    );
    await must('DELETE', `${paused}?force=true`);
    expect(files()).toEqual([]);
    await must('DELETE', active);
    expect(files()).toHaveLength(1);
    await s3.stop();
  });

  it.concurrent('when a deleted queue is created again', async () => {
    const name = await newTopic();
    const open = async (settings = {}) => {
      await millrace().library().queue(name, settings).ensure();
      return new QueueWorker(millrace(), name);
    };
    const worker = await open();
    await publishLabels(millrace(), name, 'a', 'b', 'c', 'd');
    const [a, , c] = await worker.lease(4);
    await worker.settle('ack', [a, c]);
    await must('DELETE', `subscriptions/${name}`);
    await publishLabels(millrace(), name, 'e');
    expect(labelsOf(await (await open()).lease(3))).toEqual(['b', 'd', 'e']);

    await must('DELETE', `subscriptions/${name}`);
    expect(await (await open({ start: 'earliest' })).lease(5)).toHaveLength(5);
  });

  it.concurrent("when a topic's change would break what publishes to it", async () => {
    const [jobs, target, id] = [await newTopic(), await newTopic(), uniqueName('user')];
    await millrace().createQueue(jobs, { id, queue: { deadLetterTopic: target } });
    await must('PUT', `schedules/${id}`, {
      topic: target,
      cron: '0 0 1 1 *',
      event: { type: 'a' },
    });
    await must('PUT', `sources/${id}`, {
      topic: target,
      provider: 'github',
      secrets: [],
    });
    const broken = (more: object) => refusal(409, 'TOPICS.HAS_DEPENDENTS', more);
    const path = `topics/${target}`;

    await untilMatches(
      () => call('DELETE', `${path}?data=delete`),
      broken({ subscriptions: [id], sources: [id], schedules: [id] }),
    );
    await must('DELETE', `sources/${id}`);
    await untilMatches(
      () => call('PUT', path, { requireTenant: true }),
      broken({ schedules: [id] }),
    );
    const hideAll = { customerTransform: { keep: [] } };
    expect(await call('PUT', path, hideAll)).toMatchObject(broken({}));
    await must('PUT', path, { ...hideAll, force: true });
    await must('POST', `${path}/scheduled-events?delaySeconds=3600`, {});
    await must('DELETE', `${path}?data=delete&force=true`);

    // What was scheduled for the former topic does not count for a new one.
    await must('DELETE', `subscriptions/${id}`);
    await untilPasses(() => must('PUT', path, {}));
    await must('DELETE', `${path}?data=delete`);
  });

  it.concurrent('when nobody has created the topic for notifications', async () => {
    const topic = await newTopic();
    const webhook = await subscribe(topic);
    webhook.respond(() => ({ status: 410 }));
    await publishLabels(millrace(), topic, 'a');
    await untilPasses(async () => {
      const { notificationsTopic } = await must('GET', 'activity/overview');
      const events = await must('GET', `topics/${notificationsTopic}/events?order=newest`);
      expect(JSON.stringify(events)).toContain(webhook.id);
    });
  });
});
