import type { Health } from '#model/subscriptions/health.js';
import {
  subscriptionKinds,
  type SubscriptionKind,
} from '#model/subscriptions/subscription-state.js';
import type { Attempt } from '#modules/activity/attempts/domain/attempt.js';
import type { Overview } from '#modules/activity/counters/use-cases/get-overview.js';
import { waitForAttempts } from '../../support/attempts.js';
import { uniqueName, type MillraceClient } from '../../support/client.js';
import { deliveryOf, reachesDeliveries, waitOnce } from '../../support/event-deliveries.js';
import { eventually } from '../../support/eventually.js';
import { expire } from '../../support/expire.js';
import { labels } from '../../support/labelled-receiver.js';
import { scrape } from '../../support/metrics.js';
import { notificationsAbout, notificationsTopicOf } from '../../support/notifications.js';
import { produce } from '../../support/produce.js';
import { S3StandIn } from '../../support/s3-stand-in.js';
import { untilPasses } from '../../support/until-passes.js';
import { registry, useMillrace } from '../../support/use-millrace.js';
import { consumers, type Consumer } from '../support/consumers.js';
import { finished } from '../support/operations.js';
import { QueueWorker } from '../support/queue-worker.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

/** Sorted, because attempts of the same millisecond have no order. */
const brief = (attempts: readonly Attempt[]): readonly string[] =>
  attempts
    .map(({ offset, number, status, responseStatus, error }) =>
      `${offset} #${number} ${status} ${responseStatus ?? error?.code ?? ''}`.trim(),
    )
    .sort();

const success = { state: 'completed', deliveredAt: expect.any(String) };

/** What proves a delivery for each kind. */
const evidence: Readonly<Record<SubscriptionKind, object>> = {
  stream: { state: 'completed' },
  queue: success,
  webhook: success,
  batch: { state: 'completed', file: { url: expect.stringContaining('s3://lake/') } },
};

const shows = (client: MillraceClient, satisfied: (overview: Overview) => boolean) =>
  eventually(
    () => client.must<Overview>('GET', '/v1/activity/overview'),
    (overview) => overview.unavailable.length === 0 && satisfied(overview),
  );

// The modules that deliver report their attempts to `activity`. The three long tests mostly wait, and
// Jest runs tests side by side only within one `describe`.
describe('activity', () => {
  const subscribe = webhooksOf(millrace);
  const logged = (id: string, count: number, query?: string) =>
    waitForAttempts(millrace(), id, count, query);

  async function withSubscription(json: object, use: (id: string) => Promise<void>) {
    const id = uniqueName('logged');
    await millrace().must('POST', '/v1/subscriptions', { json: { id, ...json } });
    try {
      await use(id);
    } finally {
      await millrace().must('DELETE', `/v1/subscriptions/${id}`);
    }
  }

  async function ofWebhook(topic: string): Promise<void> {
    const hook = await subscribe(topic, { retry: { maxAttempts: 2, backoffSeconds: [0] } });
    hook.respond((label) => (label === 'b1' ? { status: 500, body: 'no stock' } : { status: 204 }));
    const [, bad] = await publishLabels(millrace(), topic, 'a1', 'b1');
    await hook.waitForDeadLetters(1);
    hook.respond(() => ({ status: 200 }));
    await hook.operate('retry', { state: 'dead' });
    const attempts = await logged(hook.id, 4);
    expect(brief(attempts)).toEqual([
      '0 #1 completed 204',
      '1 #1 completed 200',
      '1 #1 failed 500',
      '1 #2 dead 500',
    ]);
    const failure = {
      messageId: bad!.messageId,
      error: { answer: 'no stock' },
      trigger: 'schedule',
    };
    expect(await logged(hook.id, 3, 'partition=0&offset=1')).toMatchObject([
      failure,
      failure,
      { trigger: 'operation', durationMs: expect.any(Number) },
    ]);
  }

  async function ofDelivery(topic: string): Promise<void> {
    const headers = { 'x-api-key': 'secret-of-acme' };
    const filter = { exact: { type: 'paid' } };
    const hook = await subscribe(topic, { headers }, { tenant: 'acme', filter });
    const key = await millrace().createKey({ scopes: ['manage'], tenant: 'acme' });
    const paid = await millrace().publish(topic, 'a1', { id: 'a1', type: 'paid', tenant: 'acme' });
    const unwanted = await millrace().publish(topic, 'b1', { type: 'sent', tenant: 'acme' });
    const names = { type: 'paid', eventId: 'a1' };
    expect(await logged(hook.id, 1, 'eventId=a1')).toMatchObject([
      { ...names, messageId: paid.messageId },
    ]);
    const read = (id: string) => millrace().call('GET', `${hook.path}/deliveries/${id}`, { key });
    const { body } = await eventually(
      () => read(paid.messageId),
      (response) => response.body['request'] !== null,
    );
    const [sent] = hook.attemptsOf('a1');
    expect(body).toMatchObject({
      ...names,
      id: paid.messageId,
      event: { id: 'a1', data: 'a1' },
      attempts: 1,
      request: {
        rebuilt: true,
        body: sent!.body.toString(),
        headers: expect.arrayContaining([
          { name: 'webhook-id', value: paid.messageId },
          { name: 'webhook-signature', value: '[hidden]' },
          { name: 'x-api-key', value: '[hidden]' },
        ]),
      },
    });
    expect((await read(unwanted.messageId)).body['code']).toBe('DELIVERIES.NOT_FOUND');
    await expire(topic, 2);
    const gone = await eventually(
      () => read(paid.messageId),
      (response) => response.body['event'] === null,
    );
    expect(gone.body).toMatchObject({ ...names, state: 'completed', request: null, attempts: 1 });
  }

  async function ofProbe(topic: string): Promise<void> {
    const hook = await subscribe(topic, { concurrency: 1 });
    hook.respond(() => ({ status: 503 }));
    await publishLabels(millrace(), topic, ...Array.from('abcdefghijklmnop', (key) => `${key}1`));
    await hook.shows(({ partitions }) => partitions[0]?.behind?.reason === 'breaker');
    hook.respond(() => ({ status: 200 }));
    const delivered = await logged(hook.id, 16, 'status=completed');
    expect(delivered.filter(({ trigger }) => trigger === 'probe')).toHaveLength(1);
  }

  async function ofBatchedWebhook(topic: string): Promise<void> {
    const batch = { maxEvents: 3, maxSeconds: 300 };
    const hook = await subscribe(topic, {
      batch,
      retry: { maxAttempts: 2, backoffSeconds: [3_600] },
    });
    const body = JSON.stringify({ batchItemFailures: [{ itemIdentifier: 1 }] });
    hook.receiver.respond(() => ({ status: 200, body }));
    await publishLabels(millrace(), topic, 'a1', 'b1', 'c1');
    const attempts = await logged(hook.id, 3);
    expect(attempts.map(({ offset, eventId }) => `${offset} ${eventId}`).sort()).toEqual([
      '0 a1',
      '1 b1',
      '2 c1',
    ]);
    expect(brief(attempts)).toEqual([
      '0 #1 completed 200',
      '1 #1 failed 200',
      '2 #1 completed 200',
    ]);
  }

  const ofQueue = (topic: string) =>
    withSubscription(
      { topic, kind: 'queue', queue: { retry: { backoffSeconds: [0] } } },
      async (id) => {
        const worker = new QueueWorker(millrace(), id);
        const answer = async (verb: string, more?: object) =>
          worker.settle(verb, await worker.lease(1), more);
        await publishLabels(millrace(), topic, 'a1');
        await answer('release');
        await answer('nack', { reason: 'The bank is closed.' });
        await answer('extend', { leaseSeconds: 1 });
        await answer('ack');
        await publishLabels(millrace(), topic, 'b1');
        await answer('reject');
        const attempts = await logged(id, 5);
        expect(attempts.map(({ error }) => error?.message)).toContain('The bank is closed.');
        expect(brief(attempts)).toEqual([
          '0 #1 failed QUEUES.RETURNED',
          '0 #1 released',
          '0 #2 completed',
          '0 #2 failed QUEUES.LEASE_EXPIRED',
          '1 #1 dead QUEUES.REJECTED',
        ]);
      },
    );

  async function ofFile(topic: string): Promise<void> {
    const s3 = await S3StandIn.start();
    const batch = { maxEvents: 2, files: { url: 's3://lake', s3: s3.settings } };
    const filter = { not: { exact: { id: 'k2' } } };
    await withSubscription({ topic, kind: 'batch', batch, filter }, async (id) => {
      await publishLabels(millrace(), topic, ...labels('k', 3));
      const file = expect.stringMatching(/^s3:\/\/lake\/./);
      expect(await logged(id, 2, 'status=completed')).toMatchObject(
        [0, 2].map((offset) => ({ offset, file })),
      );
    }).finally(() => s3.stop());
  }

  it('shows the payload of a delivery decoded, unless its webhook is raw', async () => {
    const topic = await millrace().createTopic({ partitions: 1, decode: 'registry' });
    const hooks = await Promise.all([subscribe(topic), subscribe(topic, {}, { raw: true })]);
    for (const { receiver } of hooks) receiver.respond(() => ({ status: 200 }));
    const data = { id: 'order-4711', total: 30 };
    const value = registry().avro().frame(data);
    await produce(millrace().installation.kafka.brokers, topic, [{ value }]);
    await untilPasses(async () =>
      expect(
        await Promise.all(
          hooks.map(async (hook) => millrace().must('GET', await hook.deliveryPath(0))),
        ),
      ).toMatchObject([{ event: { data } }, { event: { data_base64: value.toString('base64') } }]),
    );
  });

  // Side by side, because each one waits for a report.
  // oxlint-disable-next-line jest/expect-expect -- each part has its own assertions
  it.concurrent('logs requests, probes, batches, leases and files', async () => {
    const parts = [ofWebhook, ofDelivery, ofProbe, ofBatchedWebhook, ofQueue, ofFile];
    await Promise.all(
      parts.map(async (part) => part(await millrace().createTopic({ partitions: 1 }))),
    );
  });

  const open: (Consumer & { id: string; path: string; kind: SubscriptionKind })[] = [];
  const inEachKind = (step: (each: (typeof open)[number]) => Promise<unknown>) =>
    Promise.all(open.map(step));

  afterAll(() =>
    inEachKind(async ({ path, close }) => {
      await millrace().must('DELETE', path);
      await close();
    }),
  );

  // It joins the attempt log with the replies of all four modules that deliver.
  it.concurrent('shows a delivery of every kind, and does not take a seek for one', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    for (const kind of subscriptionKinds) {
      const id = uniqueName(kind);
      const consumer = await consumers[kind](millrace(), (settings) =>
        millrace().must<{ id: string }>('POST', '/v1/subscriptions', {
          json: { id, topic, kind, ...settings },
        }),
      );
      open.push({ ...consumer, id, kind, path: `/v1/subscriptions/${id}` });
    }
    const [first] = await publishLabels(millrace(), topic, 'k1');
    const waited = eventually(
      () => waitOnce(millrace(), first!, 20),
      (answer) => answer?.finished === true,
    );
    await inEachKind(async ({ id, kind, path, step, taken, isPaused }) => {
      await eventually(
        () => step?.(),
        () => taken.length > 0,
      );
      await reachesDeliveries(millrace(), first!, id, { ...evidence[kind], next: null });
      await millrace().must('POST', `${path}/pause`);
      await eventually(isPaused, Boolean);
    });
    const { totals } = await deliveryOf(millrace(), first!);
    expect((await waited)!.outcomes.map(({ state }) => state)).toEqual([
      'completed',
      'completed',
      'completed',
      'completed',
    ]);
    expect(totals).toMatchObject({
      subscriptions: 4,
      matched: 4,
    });

    const [second] = await publishLabels(millrace(), topic, 'k2');
    await inEachKind(async ({ id, kind, path }) => {
      await reachesDeliveries(millrace(), second!, id, {
        state: 'waiting',
        next: { step: 'resume' },
      });
      await finished(
        millrace(),
        await millrace().call('POST', `${path}/seek`, { json: { to: 'latest' } }),
      );
      await reachesDeliveries(millrace(), second!, id, {
        state: 'skipped',
        deliveredAt: null,
        next: null,
      });
      await reachesDeliveries(millrace(), first!, id, evidence[kind]);
    });
  });

  const as = async (tenant: string) =>
    millrace().as(await millrace().createKey({ scopes: ['publish', 'consume', 'manage'], tenant }));

  const alertsTopic = () =>
    millrace().createTopic(
      { partitions: 1 },
      notificationsTopicOf(millrace().installation.kafka.prefix),
    );

  // A tenant learns what flows, lags and fails: from the overview, and from notifications.
  it.concurrent('counts the deliveries and the lag of every kind, and announces losses during a pause', async () => {
    const alerts = await alertsTopic();
    const [topic, client] = await Promise.all([
      millrace().createTopic({ partitions: 1, retentionSeconds: 86_400 }),
      as(uniqueName('tenant')),
    ]);
    await publishLabels(client, topic, 'k1');
    const paused = await Promise.all(
      subscriptionKinds.map(async (kind) => {
        const consumer = await consumers[kind](client, (settings) =>
          client.must<{ id: string }>('POST', '/v1/subscriptions', {
            json: { topic, kind, start: 'earliest', ...settings },
          }),
        );
        await eventually(
          async () => consumer.step?.(),
          () => consumer.taken.length === 1,
        );
        return { id: consumer.id, kind, consumer };
      }),
    );
    await shows(client, ({ delivered }) => delivered >= 4);
    for (const { id, consumer } of paused) {
      await client.must('POST', `/v1/subscriptions/${id}/pause`);
      await eventually(() => consumer.isPaused(), Boolean);
    }
    await publishLabels(client, topic, 'k2');
    await publishLabels(millrace(), topic, 'k3');
    const operator = millrace().as(
      await millrace().createKey({ scopes: ['read'], topics: [topic] }),
    );
    // Each kind's lag is read at its own time, so the sum can be right before its parts are.
    await untilPasses(async () => {
      expect(await shows(client, () => true)).toMatchObject({
        published: 2,
        flows: { data: [{ topic, published: 2, delivered: 4 }] },
        health: { paused: 4, healthy: 0 },
      });
      expect(await shows(operator, () => true)).toMatchObject({
        lag: 8,
        unhealthy: { data: paused.map(() => ({ lag: 2, health: { state: 'paused' } })) },
      });
    });
    const listed = async () =>
      (
        await client.must<{ data: { health: Health }[] }>('GET', '/v1/subscriptions?health=paused')
      ).data.map(({ health }) => health);
    const warned = await eventually(
      listed,
      (all) => all.filter(({ losesAt }) => losesAt !== null).length >= paused.length,
    );
    expect(
      warned.map(({ losesAt }) => Math.round((Date.parse(losesAt!) - Date.now()) / 3_600_000)),
    ).toEqual([24, 24, 24, 24]);
    for (const { id: subscription, kind } of paused)
      await untilPasses(async () => {
        const value = await scrape(millrace().installation, kind);
        const named = { subscription, topic };
        expect(value('millrace_subscription_health', { ...named, health: 'paused' })).toBe(1);
        // Two events follow its position, and one of them is the tenant's.
        expect(value('millrace_subscription_backlog_events', named)).toBe(1);
        expect(value('millrace_subscription_oldest_age_seconds', named)).toBeGreaterThan(0);
        expect(value('millrace_subscription_expires_in_seconds', named)).toBeGreaterThan(80_000);
        expect(value('millrace_delivered_events_total', { topic })).toBeGreaterThan(0);
        expect(value('millrace_delivered_bytes_total', { topic })).toBeGreaterThan(0);
        expect(value('millrace_delivery_latency_seconds_count', { topic })).toBeGreaterThan(0);
      });
    await expire(topic, 3);
    const { withGaps } = await shows(client, (overview) => overview.withGaps.total === 4);
    for (const { id, health } of withGaps.data) {
      expect(health).toMatchObject({ state: 'paused', lastGap: { reasons: ['expired'] } });
      await untilPasses(async () => {
        expect(await client.must('GET', `/v1/subscriptions/${id}`)).toMatchObject({
          health: { lastGap: health.lastGap },
        });
        expect(await notificationsAbout(client, alerts, id)).toContainEqual(
          expect.objectContaining({
            event: expect.objectContaining({ type: 'millrace.subscription.gap' }),
          }),
        );
      });
    }
    for (const { id, consumer } of paused) {
      await client.must('DELETE', `/v1/subscriptions/${id}`);
      await consumer.close();
    }
  });

  it('lists dead letters and a disabled webhook, which also raise notifications', async () => {
    const tenant = uniqueName('tenant');
    const [topic, client, stranger] = await Promise.all([
      millrace().createTopic({ partitions: 1 }),
      as(tenant),
      as(uniqueName('tenant')),
    ]);
    const alerts = await alertsTopic();
    const refusing = await subscribe(topic, { retry: { maxAttempts: 1 } }, { tenant });
    const gone = await subscribe(topic, {}, { tenant });
    refusing.respond(() => ({ status: 500 }));
    gone.respond(() => ({ status: 410 }));
    const queue = await client.createQueue(topic, { id: undefined });
    await publishLabels(client, topic, 'k1');
    const worker = new QueueWorker(client, queue);
    const { messages } = await eventually(
      () => worker.receive(),
      (answer) => answer.messages.length > 0,
    );
    await worker.settle('reject', messages);
    for (const [id, text] of [
      [refusing.id, 'has 1 new dead letter.'],
      [queue, 'has 1 new dead letter.'],
      [gone.id, 'is disabled'],
    ] as const) {
      await eventually(
        () => notificationsAbout(client, alerts, id),
        (all) => all.some(({ event }) => event.data.text.includes(text)),
      );
      expect(await notificationsAbout(stranger, alerts, id)).toEqual([]);
    }
    const { withDeadLetters } = await shows(
      client,
      ({ deadLetters, deadLettered, health }) =>
        deadLetters === 2 && deadLettered === 2 && health.disabled === 1,
    );
    expect(withDeadLetters.data.map(({ id }) => id).toSorted()).toEqual([queue, refusing.id]);
    for (const [subscription, kind] of [
      [refusing.id, 'webhook'],
      [queue, 'queue'],
    ] as const)
      await untilPasses(async () => {
        const value = await scrape(millrace().installation, kind);
        expect(value('millrace_subscription_dead_letters', { subscription, tenant })).toBe(1);
        expect(value('millrace_dead_letters_total', { topic })).toBe(1);
        expect(value('millrace_attempts_total', { topic, outcome: 'failed' })).toBeGreaterThan(0);
      });
    expect(await shows(stranger, () => true)).toMatchObject({
      published: 0,
      failed: 0,
      deadLetters: 0,
      unhealthy: { total: 0 },
    });
    await client.must('DELETE', `/v1/subscriptions/${queue}`);
  });
});
