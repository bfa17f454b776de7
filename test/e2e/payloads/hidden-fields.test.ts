import { gunzipSync } from 'node:zlib';

import type { Page } from '#lib/collections/paging.js';
import type { Target } from '../../support/access-table.js';
import { BatchJob } from '../../support/batch-job.js';
import { uniqueName, type MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ForeignProgram } from '../../support/foreign-program.js';
import { Receiver } from '../../support/receiver.js';
import { S3StandIn } from '../../support/s3-stand-in.js';
import { untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { entryPoints } from '../support/entry-points.js';
import { openPortal } from '../support/portal.js';

const millrace = useMillrace();

const [HIDDEN, SHOWN] = ['hidden-marker', 'shown-marker'];
const data = { note: SHOWN, margin: HIDDEN, items: [{ cost: HIDDEN }] };
const customerTransform = { omit: ['margin', 'items.cost'] };
/** Only the whole event passes `guess`, and only the cut one passes `wrongGuess`. */
const guess = { data: { prefix: { margin: 'h' } } };
const wrongGuess = { not: guess };
const guessQuery = `filter=${encodeURIComponent(JSON.stringify(guess))}`;

function expectCut(response: unknown): void {
  expect(JSON.stringify(response)).toContain(SHOWN);
  expect(JSON.stringify(response)).not.toContain(HIDDEN);
}

describe("a topic's hidden fields", () => {
  const tenant = uniqueName('cus');
  const own = { tenant, start: 'earliest' };
  let [topic, path, key, letter, messageId] = ['', '', '', '', ''];
  let customer: MillraceClient;
  let receiver: Receiver;
  let target: Target;

  const firstOf = async <Item>(client: MillraceClient, list: string): Promise<Item> => {
    const read = () => client.must<Page<Item>>('GET', list);
    return (await eventually(read, (page) => page.data.length > 0)).data[0]!;
  };
  const bodyAt = async (url: string): Promise<string> => {
    const find = () => receiver.requests.find((request) => request.path === url);
    return (await eventually(find, Boolean))!.body.toString();
  };

  // The event, its dead letter and the filters are older than the setting.
  beforeAll(async () => {
    const operator = millrace();
    receiver = await Receiver.listen();
    receiver.respond(() => ({ status: 400 }));
    topic = await operator.createTopic({ partitions: 1, portal: true, checkSchemas: true });
    path = `/v1/topics/${topic}`;
    key = await operator.createKey({ tenant, scopes: ['publish', 'consume', 'manage'] });
    customer = operator.as(key);
    const schema = { properties: { margin: { const: HIDDEN } } };
    await operator.must('PUT', `${path}/schemas/asked`, { json: { schema, examples: [data] } });
    ({ messageId } = await operator.publish(topic, data, { tenant, type: 'asked', id: 'none' }));
    const endpoint = { url: receiver.url, retry: { maxAttempts: 1 } };
    const webhook = await operator.createWebhook(topic, endpoint, own);
    const letters = `/v1/subscriptions/${webhook}/dead-letters`;
    letter = `${letters}/${(await firstOf<{ id: string }>(operator, letters)).id}`;
    const later = `${path}/scheduled-events?delaySeconds=86400&id=${webhook}`;
    await customer.must('POST', later, { json: data });
    await customer.must('PUT', '/v1/schedules/yearly', {
      json: { cron: '@yearly', topic, event: { data } },
    });
    target = {
      topic,
      tenant,
      webhook,
      stream: await operator.createStream(topic, { ...own, filter: wrongGuess }),
      queue: await operator.createQueue(topic, own),
      job: (await BatchJob.create(customer, { topic })).id,
      schedule: 'yearly',
      spareJob: 'none',
      source: 'none',
      operation: 'none',
    };
    await operator.must('PUT', path, { json: { customerTransform } });
    receiver.respond(() => ({ status: 200 }));
    // Each process learns of the setting by itself.
    for (const read of [
      letter,
      `${path}/events/0/0`,
      `/v1/queues/${target.queue}/peek`,
      '/v1/schedules',
    ])
      await untilPasses(async () => expectCut(await customer.must('GET', read)));
  });
  afterAll(async () => {
    await millrace().must('DELETE', `/v1/tenants/${tenant}`);
    await millrace().must('PUT', path, { json: { portal: false } });
    await receiver.close();
  });

  it('stay visible to the operator', async () => {
    expect(await millrace().must('GET', `${path}/events/0/0`)).toMatchObject({ event: { data } });
    expect(await millrace().must('PUT', path, { json: {} })).toMatchObject({ customerTransform });
    expect(await customer.must('GET', path)).toMatchObject({ customerTransform: null });
  });

  it('cannot be guessed with a filter or a search', async () => {
    const redrive = `/v1/subscriptions/${target.webhook}/retry`;
    const count = (filter: object) =>
      customer.must('POST', redrive, { json: { state: 'dead', filter, dryRun: true } });
    expect([await count(guess), await count(wrongGuess)]).toMatchObject([
      { total: 0 },
      { total: 1 },
    ]);
    for (const search of [
      `${path}/events?from=earliest&${guessQuery}`,
      `/v1/events?topic=${topic}&q=${HIDDEN}`,
    ]) {
      expect((await millrace().must('GET', search))['data']).toHaveLength(1);
      expect((await customer.must('GET', search))['data']).toEqual([]);
    }
    const trial = await customer.must('POST', `${path}/try-filter`, { json: { filter: guess } });
    expect(trial).toMatchObject({ events: [{ matches: false }] });
    const json = { transform: { body: { all: '{{data}}' } } };
    expectCut(await customer.must('POST', `${path}/try-filter`, { json }));
    for (const client of [customer, millrace()]) {
      const delivery = await client.must(
        'GET',
        `${path}/events/0/0/deliveries?subscription=${target.stream}`,
      );
      expect(delivery).toMatchObject({ data: [{ match: { result: 'matched' } }] });
    }
  });

  it('are missing from streams, raw reads and the slices of jobs', async () => {
    const stream = `/v1/streams/${target.stream}`;
    const { token } = await millrace().must<{ token: string }>('POST', `${stream}/tokens`);
    const headers = { accept: 'text/event-stream' };
    const job = await BatchJob.create(customer, { topic, filter: wrongGuess });
    expectCut(
      await customer.must('GET', `${stream}/events?from=earliest&access_token=${token}`, {
        key: null,
      }),
    );
    expectCut(await customer.must('GET', `${path}/events?from=earliest&to=latest`, { headers }));
    expectCut(await customer.must('GET', `${path}/events/0/0?raw=true`));
    expectCut(await job.read((await job.claim()).lease));
  });

  it('are missing from requests, templates and batches of webhooks', async () => {
    const add = (name: string, settings: object, more: object) =>
      millrace().createWebhook(
        topic,
        { url: new URL(name, receiver.url).href, ...settings },
        { ...own, ...more },
      );
    await add('/filtered', {}, { filter: wrongGuess });
    await add('/template', {}, { transform: { body: { text: '{{data.margin}} {{data}}' } } });
    await add('/batch', { batch: { maxEvents: 1 } }, {});
    for (const name of ['/filtered', '/template', '/batch']) expectCut(await bodyAt(name));
    await customer.must('POST', `/v1/subscriptions/${target.webhook}/test/asked`);
    expectCut(receiver.requests.at(-1)!.body.toString());
  });

  it("follow the event's topic in a webhook with several topics", async () => {
    // Its name sorts first.
    const other = await millrace().createTopic({ partitions: 1 }, topic.slice(0, -1));
    const webhook = { url: new URL('/several', receiver.url).href };
    const json = { ...own, kind: 'webhook', topics: [other, topic], filter: wrongGuess, webhook };
    const { id } = await millrace().must<{ id: string }>('POST', '/v1/subscriptions', { json });
    expectCut(await bodyAt('/several'));
    await customer.must('POST', `/v1/subscriptions/${id}/test/asked`);
    expectCut(receiver.requests.at(-1)!.body.toString());
  });

  it('are missing from files and exports', async () => {
    const s3 = await S3StandIn.start();
    const files = (name: string) => ({
      url: `s3://lake/${name}`,
      format: 'ndjson',
      s3: s3.settings,
    });
    const lake = `/v1/subscriptions/${uniqueName('lake')}`;
    try {
      const batch = { maxEvents: 1, files: files('batch') };
      await millrace().must('PUT', lake, { json: { ...own, topic, kind: 'batch', batch } });
      const job = await BatchJob.create(millrace(), { topic, tenant, files: files('export') });
      await job.ended();
      for (const writer of [lake, job.path]) {
        const { url } = await firstOf<{ url: string }>(customer, `${writer}/files`);
        expectCut(gunzipSync(s3.objects.get(url)!).toString());
      }
    } finally {
      await millrace().call('DELETE', lake);
      await s3.stop();
    }
  });

  it('do not reach the dead-letter topic of a customer', async () => {
    const deadLetterTopic = await millrace().createTopic({ partitions: 1 });
    const queue = `/v1/queues/${await millrace().createQueue(topic, { ...own, queue: { deadLetterTopic } })}`;
    const { messages } = await customer.must<{ messages: { receipt: string }[] }>(
      'POST',
      `${queue}/receive`,
      { json: { waitSeconds: 20 } },
    );
    expectCut(messages);
    await customer.must('POST', `${queue}/reject`, { json: { receipts: [messages[0]!.receipt] } });
    expectCut(await firstOf(customer, `/v1/topics/${deadLetterTopic}/events?from=earliest`));
  });

  it('show in the health of a subscription whose older filter tests one', () =>
    untilPasses(async () =>
      expect(await customer.must('GET', `/v1/subscriptions/${target.stream}`)).toMatchObject({
        health: { state: 'failing', reason: 'hidden-field' },
      }),
    ));

  // It is the last case, because some routes change the subscriptions.
  it('are in the response of no route and no command', async () => {
    const { token } = await openPortal(millrace(), tenant);
    const attempts = `/v1/portal/attempts?endpoint=${target.webhook}`;
    const { deliveryId } = await firstOf<{ deliveryId: string }>(millrace().as(token), attempts);
    const ids = { messageId, deliveryId };
    const program = await ForeignProgram.start(millrace().installation);
    const responses = new Map<string, string>();
    try {
      const all = entryPoints(millrace, () => program, ids).filter(
        ({ name, scope }) => scope !== 'open' && !name.startsWith('DELETE'),
      );
      const reads = all.filter(({ name }) => name.startsWith('GET'));
      for (const { name, scope, read } of new Set([...reads, ...all]))
        responses.set(
          name,
          JSON.stringify((await read(scope === 'portal' ? token : key, target)) ?? null),
        );
    } finally {
      await program.stop();
    }
    const containing = (marker: string) =>
      [...responses].flatMap(([name, text]) => (text.includes(marker) ? [name] : []));
    expect(containing(HIDDEN)).toEqual([]);
    expect(containing(SHOWN)).toEqual(
      expect.arrayContaining([
        'GET /v1/topics/{topic}/schemas/{type}',
        'GET /v1/topics/{topic}/scheduled-events/{id}',
        'GET /v1/topics/{topic}/events',
        'GET /v1/schedules/{id}',
        'GET /v1/portal/event-types/{type}',
        'GET /v1/portal/endpoints/{id}/deliveries/{deliveryId}',
        'GET /v1/subscriptions/{id}/deliveries',
        'GET /v1/subscriptions/{id}/deliveries/{deliveryId}',
        'GET /v1/subscriptions/{id}/dead-letters/{messageId}',
        'GET /v1/queues/{id}/peek',
        'GET /v1/queues/{id}/jobs',
      ]),
    );
  });
});
