import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Page } from 'playwright-core';

import { certificate, localCertificate, localKey, privateKey } from '../support/certificate.js';
import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { produce } from '../support/produce.js';
import { misbehave, Receiver } from '../support/receiver.js';
import { S3StandIn } from '../support/s3-stand-in.js';
import { untilMatches } from '../support/until-passes.js';
import {
  choose,
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  fillTime,
  githubEvents,
  HOSTILE,
  publishAll,
  useConsole,
} from './support/index.js';
import { loseResponse, LOST } from './support/lost-response.js';
import { press } from './support/subscription-page.js';

const harness = useConsole();

/** Chromium logs each check that rejects unfinished input. */
const allowErrors = /status of (400|409).*(dryRun=true|try-filter)$|status of 412/;
const url = 'http://127.0.0.1:1/hook';

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });
const unfold = (page: Page, title: string) => page.locator('summary', { hasText: title }).click();
const expectFault = (page: Page, label: string, text: string) =>
  expectText(page.locator('.field', { has: field(page, label) }).locator('.field-error'), text);

async function fill(page: Page, texts: Record<string, string>): Promise<void> {
  for (const [label, text] of Object.entries(texts)) await field(page, label).fill(text);
}

/** Saves the changes, and returns the request's text and the response's status. */
async function save(page: Page): Promise<[string | null, number]> {
  const [response] = await Promise.all([
    page.waitForResponse(
      (each) => each.request().method() === 'PATCH' && !each.url().includes('dryRun'),
    ),
    press(page, 'Save changes'),
  ]);
  return [response.request().postData(), response.status()];
}

// Creating and changing subscriptions.
describe('subscription form', () => {
  let topic: string;
  const tenant = uniqueName('acme');
  const read = (path: string) => harness.millrace.must('GET', `/v1/subscriptions/${path}`);
  const openNew = (kind: string, key?: string) =>
    harness.open(`/new-subscription?topic=${topic}&kind=${kind}`, { key, allowErrors });

  async function create(page: Page): Promise<string> {
    const id = uniqueName('created');
    await fill(page, { Id: id });
    await press(page, 'Create subscription');
    await page.waitForURL(`**/subscriptions/${id}`);
    return id;
  }

  beforeAll(async () => {
    topic = await harness.millrace.createTopic({ partitions: 2 }, uniqueName('github'));
    await publishAll(harness.millrace, topic, [
      ...githubEvents('issues.').slice(0, 8),
      ...githubEvents('push').slice(0, 3),
    ]);
    await harness.millrace.publish(topic, {}, { type: HOSTILE, tenant });
  });

  it('checks a webhook as one types, tries its filter, and shows its secret', async () => {
    const page = await openNew('webhook');
    await expectText(page, 'matches 12 of 12 recent events');
    await expectHostileAsText(page);
    await press(page, 'Create subscription');
    await field(page, 'URL').and(page.locator(':focus')).waitFor();
    await fill(page, { Id: await harness.millrace.createStream(topic), URL: 'http://10.0.0.1/' });
    await expectFault(page, 'URL', 'its address is not public');
    await fill(page, { URL: url });
    await expectFault(page, 'Tenant', 'has events of customers');
    await page.getByRole('checkbox', { name: 'It gets the events of all tenants' }).check();
    await expectFault(page, 'Id', 'already has the id');
    const id = uniqueName('issues');
    await unfold(page, 'Retries and limits');
    await fill(page, { Id: id, 'Timeout (seconds)': '0', Filter: '{"sql":"1"}' });
    await expectFault(page, 'Timeout (seconds)', 'This must not be less than 1.');
    await expectFault(page, 'Filter', 'Unknown filter dialect');
    await fill(page, { Filter: '{"prefix":{"type":"issues."}}' });
    await expectText(page, 'matches 8 of 12 recent events');
    await expectText(page.getByRole('list', { name: 'Skipped' }), 'push');
    await expectGoodLooks(page, 'new-webhook');
    await fill(page, { 'Timeout (seconds)': '7' });
    await expectText(page, 'The settings are valid.');
    expect(await field(page, 'Jitter').getAttribute('placeholder')).toBe('0.1');
    await expect(read(id)).rejects.toThrow('404');

    await page.keyboard.press('Enter');
    const secret = await page.getByText('whsec_').textContent();
    expect(await read(`${id}/secret`)).toMatchObject({ secrets: [{ secret }] });
    expect(await read(id)).toMatchObject({
      filter: { prefix: { type: 'issues.' } },
      webhook: { url, timeoutSeconds: 7 },
    });
  });

  it('rehearses a transform, saves it, and replaces it', async () => {
    const own = await harness.millrace.createTopic({ partitions: 1 });
    await publishAll(harness.millrace, own, [
      { type: 'odd', data: 7 },
      { type: 'paid', data: { total: 12, card: 'x' } },
    ]);
    const id = await harness.millrace.createWebhook(
      own,
      { url },
      { transform: { keep: ['total'] } },
    );
    const page = await harness.open(`/subscriptions/${id}/edit`, { allowErrors });
    await expectText(page, 'It changes 1 of 2 matching events, and fails on 1.');
    await expectText(page, 'Its data would not be delivered.');
    await fill(page, { Transform: '{"omit":["a"],"keep":["b"]}' });
    await expectFault(page, 'Transform', 'not both');
    await fill(page, { Filter: '{"exact":{"type":"paid"}}', Transform: '' });
    await press(page, 'Slack message');
    await expectText(page.getByRole('figure', { name: 'After' }), 'paid: 12');
    await expectGoodLooks(page, 'rehearsal');
    expect((await save(page))[1]).toBe(200);
    await expectText(page.getByRole('figure', { name: 'Transform' }), '{{data.total}}');
    expect(await read(id)).not.toHaveProperty('transform.keep', ['total']);
  });

  it("creates a tenant's queue with the tenant's key", async () => {
    const key = await harness.millrace.createKey({ scopes: ['manage', 'consume'], tenant });
    const page = await openNew('webhook', key);
    await expectText(page, `matches 1 of 1 recent event of ${tenant}`);
    await page.getByRole('radio', { name: 'Queue' }).check();
    await fill(page, { Name: 'production', 'Lease (seconds)': '90' });
    await press(page, 'Create subscription');
    await page.waitForURL('**/subscriptions/sub-*');
    expect(await read(page.url().split('/').at(-1)!)).toMatchObject({
      name: 'production',
      tenant,
      queue: { leaseSeconds: 90 },
    });
  });

  it('limits a queue, shows who waits, and removes the limit', async () => {
    const own = await harness.millrace.createTopic({ partitions: 2 });
    const page = await harness.open(`/new-subscription?topic=${own}&kind=queue`, { allowErrors });
    for (const group of ['tenant', 'key']) {
      await unfold(page, `Limits for each ${group}`);
      await choose(page, `Limit each ${group}`, 'On');
    }
    await fill(page, { 'At once, for each tenant': '2', 'At once, for each key': '3' });
    await expectFault(page, 'At once, for each key', 'is above “At once, for each tenant”');
    await expectGoodLooks(page, 'limits-form');
    await fill(page, { 'At once, for each key': '1' });
    const id = await create(page);
    for (const key of [HOSTILE, HOSTILE, undefined, undefined, undefined])
      await harness.millrace.library().publish(own, { tenant, key });
    await expectText(page, '2 at once for each tenant');
    await expectText(page, 'It got events without a key');
    await expectGoodLooks(page, 'limits-overview');
    await page.getByRole('link', { name: 'Edit', exact: true }).last().click();
    await unfold(page, 'Limits for each key');
    await choose(page, 'Limit each key', 'Off');
    expect(await save(page)).toEqual(['{"queue":{"perKey":null}}', 200]);
    expect(await read(id)).toMatchObject({ queue: { perTenant: { concurrency: 2 } } });
  });

  it('creates a stream from a time, with a key that may not read events', async () => {
    const page = await openNew('stream', await harness.millrace.createKey({ scopes: ['manage'] }));
    await expectText(page, 'needs the scope consume');
    await choose(page, 'Start', 'A time');
    await fillTime(page, 'Start time', '2020-01-02T03:04');
    expect(await read(await create(page))).toMatchObject({
      kind: 'stream',
      start: { time: '2020-01-02T03:04:00.000Z' },
    });
  });

  it('creates a batch subscription, and changes it without its credentials', async () => {
    const page = await openNew('batch');
    await page.getByRole('checkbox', { name: 'It gets the events of all tenants' }).check();
    await fill(page, {
      Destination: 's3://lake/events',
      'S3 endpoint': 'http://127.0.0.1:1',
      'Access key id': 'key',
      'Secret access key': 'secret',
    });
    await choose(page, 'Format', 'NDJSON');
    const id = await create(page);
    await page.goto(`/console/subscriptions/${id}/edit`);
    await fill(page, { Destination: 's3://other/events' });
    await expectFault(page, 'Secret access key', 'only to the same URL');
    await expectGoodLooks(page, 'change-batch');
    await fill(page, { Destination: 's3://lake/events' });
    await choose(page, 'Format', 'Parquet');
    expect(await save(page)).toEqual(['{"batch":{"files":{"format":"parquet"}}}', 200]);
    await page.close();
    await harness.millrace.must('DELETE', `/v1/subscriptions/${id}`);
  });

  it('confirms all tenants, takes credentials, and asks for them again for another URL', async () => {
    const strict = await harness.millrace.createTopic({ partitions: 1, requireTenant: true });
    const id = uniqueName('secured');
    const page = await harness.open(`/new-subscription?topic=${strict}`, { allowErrors });
    await fill(page, { Id: id, URL: url });
    await expectFault(page, 'Tenant', '“It gets the events of all tenants”');
    await page.getByRole('checkbox', { name: 'It gets the events of all tenants' }).check();
    await unfold(page, 'OAuth 2.0');
    await choose(page, 'Bearer token', 'From client credentials');
    await fill(page, {
      'Token URL': 'https://10.0.0.1/token',
      'Client id': 'a',
      'Client secret': 'b',
    });
    await expectFault(page, 'Token URL', 'its address is not public');
    await unfold(page, 'Client certificate');
    await choose(page, 'Mutual TLS', 'On');
    await fill(page, {
      URL: 'https://127.0.0.1:1/hook',
      'Token URL': 'https://127.0.0.1:1/token',
      Certificate: certificate,
      'Private key': privateKey,
    });
    await press(page, 'Create subscription');
    await expectText(page, 'whsec_');
    expect(await read(id)).toMatchObject({
      allTenants: true,
      webhook: { oauth2: { clientId: 'a' }, clientCertificate: { subject: 'CN=hooks.test' } },
    });

    await page.goto(`/console/subscriptions/${id}/edit`);
    await fill(page, { URL: 'https://127.0.0.1:2/hook' });
    await expectFault(page, 'Client secret', 'must be given');
    await fill(page, { 'Client secret': 'b' });
    await expectFault(page, 'Private key', 'must be given');
    await expectGoodLooks(page, 'change-credentials');
    await choose(page, 'Mutual TLS', 'Off');
    expect((await save(page))[1]).toBe(200);
    expect(await read(id)).toMatchObject({ webhook: { clientCertificate: null } });
  });

  it("explains a conflict, and keeps the other user's change and the stored headers", async () => {
    const headers = { authorization: 'Bearer hidden', old: '1' };
    const id = await harness.millrace.createWebhook(
      topic,
      { url, headers },
      { tenant, filter: { exact: { type: 'push' } } },
    );
    const page = await harness.open(`/subscriptions/${id}/edit`, { allowErrors });
    await expectText(page, `matches 0 of 1 recent event of ${tenant}`);
    await unfold(page, 'Request headers');
    await press(page, 'Remove old');
    await press(page, 'Add a header');
    await fill(page, {
      'Header name': 'Mine',
      'Header value': '2',
      Filter: '{"data":{"exact":{"closed":null,"id":1234567890123456789}}}',
    });
    const json = { webhook: { timeoutSeconds: 9, headers: { theirs: '3' } } };
    await harness.millrace.must('PATCH', `/v1/subscriptions/${id}`, { json });
    const [patch, status] = await save(page);
    expect(status).toBe(412);
    await expectText(page, 'Timeout (seconds) is now 9.');
    await expectGoodLooks(page, 'change-conflict');
    expect(`${patch} ${await page.content()}`).not.toContain(headers.authorization);

    await press(page, 'Load it and keep my changes');
    expect(await save(page)).toEqual([patch, 200]);
    const saved = await read(id);
    expect(saved).toHaveProperty('webhook.timeoutSeconds', 9);
    expect(saved).toHaveProperty('webhook.headers', {
      authorization: '[hidden]',
      mine: '[hidden]',
      theirs: '[hidden]',
    });
    expect(saved['filter']).toEqual({
      all: [{ data: { exact: { closed: null, id: { number: '1234567890123456789' } } } }],
    });
  });
});

const rowsOf = (page: Page) => page.locator('tbody td:first-child .name a');
const expectRows = (page: Page, ids: readonly string[]) =>
  eventually(
    () => rowsOf(page).allTextContents(),
    (shown) => shown.join() === ids.join(),
  );

/** The list keeps its first rows, so its module must know them before the page opens. */
const untilListed = (query: string, count: number) =>
  eventually(
    () => harness.millrace.must('GET', `/v1/activity/subscriptions?${query}`),
    ({ total }) => total === count,
  );

// The list of subscriptions.
describe('subscription list', () => {
  it('shows health, keeps its rows in place, and has its order and search in the URL', async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    const stream = await millrace.createStream(topic, { tenant: HOSTILE });
    const webhook = await millrace.createWebhook(topic, {
      url: 'http://127.0.0.1:1/closed',
      retry: { maxAttempts: 1 },
    });
    await untilListed(`topic=${topic}`, 2);
    const page = await harness.open(`/subscriptions?topic=${topic}`);
    await expectHostileAsText(page);
    const queue = await millrace.createQueue(topic);
    await millrace.must('POST', `/v1/subscriptions/${stream}/pause`);
    for (let n = 0; n < 10; n += 1) await millrace.publish(topic, { n });
    await expectText(page.getByRole('table'), 'Failing');
    await expectText(page.getByRole('table'), 'Paused');
    expect(await rowsOf(page).allTextContents()).toEqual([stream, webhook]);
    await page.getByRole('button', { name: 'Show changes' }).click();
    await expectRows(page, [webhook, stream, queue]);
    await expectGoodLooks(page, 'subscriptions');

    await expectText(page.getByRole('table'), '100%');
    await press(page, 'Errors');
    await expectRows(page, [webhook, queue, stream]);
    await page.getByRole('searchbox', { name: 'Tenant' }).fill(HOSTILE);
    await expectRows(page, [stream]);
    await page.getByRole('searchbox', { name: 'Tenant' }).fill('');
    await choose(page, 'Health', 'Failing');
    await expectRows(page, [webhook]);
    await choose(page, 'Kind', 'Queue');
    await expectText(page, 'No subscription matches.');
    await press(page, 'Clear the filters');
    await rowsOf(page).first().waitFor();
    await page.getByRole('searchbox', { name: 'Search' }).fill(queue.toUpperCase());
    await expectRows(page, [queue]);
    await page.reload();
    await expectRows(page, [queue]);
    await millrace.must('DELETE', `/v1/subscriptions/${webhook}`);
  });

  it("pages through a tenant's own, and explains a missing scope", async () => {
    const { millrace } = harness;
    const tenant = uniqueName('tenant');
    const topic = await millrace.createTopic({ partitions: 1 });
    await millrace.createStream(topic);
    const ids = await Promise.all(
      Array.from({ length: 51 }, () => millrace.createStream(topic, { tenant })),
    );
    await untilListed(`tenant=${tenant}`, 51);
    const page = await harness.open('/subscriptions', {
      key: await millrace.createKey({ scopes: ['manage'], tenant }),
    });
    await expectRows(page, ids.sort().slice(0, 50));
    await page.getByRole('button', { name: 'Next page' }).click();
    await expectRows(page, ids.slice(50));
    await Promise.all(ids.map((id) => millrace.must('DELETE', `/v1/subscriptions/${id}`)));

    const key = await millrace.createKey({ scopes: ['consume'] });
    await expectText(await harness.open('/subscriptions', { key }), 'the scope manage');
  });
});

describe('subscriptions of a topic with a long name', () => {
  const afterLoss = new RegExp(`${allowErrors.source}|${LOST.source}|status of 409`);
  let topic: string;
  let tenant: string;
  const read = (id: string) => harness.millrace.must('GET', `/v1/subscriptions/${id}`);
  const ofTenant = () => harness.millrace.must('GET', `/v1/subscriptions?tenant=${tenant}`);

  beforeEach(async () => {
    tenant = uniqueName('acme');
    topic = `com.acme.prod.eu-west-1.checkout.${uniqueName('order-placed')}.v1`;
    await harness.millrace.createTopic({ partitions: 1, openToTenants: true, portal: true }, topic);
  });

  it.each(['the operator', 'a tenant'])(
    'are created once by %s after a lost response',
    async (by) => {
      const rights = { scopes: ['manage'], ...(by === 'a tenant' && { tenant }) };
      const page = await harness.open(`/new-subscription?topic=${topic}&tenant=${tenant}`, {
        key: await harness.millrace.createKey(rights),
        allowErrors: afterLoss,
      });
      await loseResponse(page, '/v1/subscriptions');
      await fill(page, { URL: url });
      await press(page, 'Create subscription');
      await expectText(page, 'Millrace is not responding.');
      await fill(page, { Name: 'Changed' });
      await press(page, 'Create subscription');
      await expectText(page, 'An earlier attempt has already created this');
      await fill(page, { Name: '' });
      await press(page, 'Create subscription');
      await expectText(page, 'whsec_');
      expect(await ofTenant()).toMatchObject({ data: [{ name: null }] });
    },
  );

  it('are created and rotated once in the portal after a lost response', async () => {
    const { millrace } = harness;
    await millrace.must('PUT', `/v1/tenants/${tenant}`, { json: {} });
    const link = await millrace.must<{ url: string }>(
      'POST',
      `/v1/tenants/${tenant}/portal-links`,
      { json: {} },
    );
    const page = await harness.visit(link.url, {
      allowErrors: /ERR_CONNECTION_RESET|status of 503/,
    });
    await loseResponse(page, '/v1/portal/endpoints');
    await press(page, 'Add endpoint');
    await page.getByLabel('Endpoint URL').fill(url);
    await press(page.getByRole('dialog'), 'Add endpoint');
    await expectText(page, 'The server is not responding.');
    await press(page.getByRole('dialog'), 'Add endpoint');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    const { data } = (await ofTenant()) as { data: { id: string }[] };
    expect(data).toMatchObject([{ webhook: { url } }]);

    await loseResponse(page, `/v1/portal/endpoints/${data[0]!.id}/secret/rotate`);
    await press(page, 'Rotate');
    await press(page, 'Rotate secret');
    await expectText(page.getByRole('dialog'), 'The server is not responding.');
    await press(page, 'Rotate secret');
    await expectText(page, 'The previous secret that ends in');
    expect(await read(`${data[0]!.id}/secret`)).toMatchObject({ secrets: [{}, {}] });
  });

  it('get one new secret from a rotation whose response was lost', async () => {
    const id = await harness.millrace.createWebhook(topic, { url }, { tenant });
    const page = await harness.open(`/subscriptions/${id}`, { allowErrors: LOST });
    await loseResponse(page, `/v1/subscriptions/${id}/secret/rotate`);
    await press(page, 'Rotate');
    await press(page, 'Rotate the secret');
    await expectText(page, 'Millrace is not responding.');
    await press(page, 'Rotate the secret');
    await expectText(page, 'whsec_');
    expect(await read(`${id}/secret`)).toMatchObject({ secrets: [{}, {}] });
  });

  it.each([
    ['queue', {}, { maxAttempts: null, maxLostLeases: 7 }, ['Max attempts', 'Max lost leases']],
    ['webhook', { url }, { maxAttempts: 2 }, ['Max attempts']],
  ])(
    'give an emptied limit of a %s its default, and the audit log its label',
    async (kind, base, retry, labels) => {
      const id = uniqueName(kind);
      const put = (query: string, settings: object) =>
        harness.millrace.must('PUT', `/v1/subscriptions/${id}${query}`, {
          json: { topic, tenant, kind, [kind]: settings },
        });
      const defaults = (await put('?dryRun=true', base))[kind];
      await put('', { ...base, retry });
      const page = await harness.open(`/subscriptions/${id}/edit`);
      await page.locator('summary', { hasText: /^(Delays, limits|Retries and limits)/ }).click();
      await fill(page, Object.fromEntries(labels.map((label) => [label, ''])));
      await save(page);
      expect((await read(id))[kind]).toEqual(defaults);
      await untilMatches(() => harness.millrace.must('GET', `/v1/activity/audit?subject=${id}`), {
        data: [{ action: 'subscription.changed' }, {}],
      });
      await page.goto(`/console/audit?subject=${id}`);
      await page.getByText(`changed: ${labels.join(', ')}`, { exact: true }).waitFor();
      await expectGoodLooks(page, `audit-${kind}`);
    },
  );

  it('lead from a failure to the folded setting that it names', async () => {
    const receiver = await Receiver.listen();
    try {
      receiver.respond(() => misbehave.hang());
      const webhook = { url: receiver.url, timeoutSeconds: 1, retry: { maxAttempts: 1 } };
      const id = await harness.millrace.createWebhook(topic, webhook, { tenant });
      await harness.millrace.publish(topic, {}, { tenant });
      await untilMatches(() => read(`${id}/dead-letters`), { data: [{}] });
      const page = await harness.open(`/subscriptions/${id}`);
      const link = page.getByRole('link', { name: '“Timeout (seconds)”' }).first();
      await link.waitFor();
      await expectGoodLooks(page, 'failure-with-label');
      expect(await page.getByText('timeoutSeconds').count()).toBe(0);
      await link.click();
      await field(page, 'Timeout (seconds)').and(page.locator(':focus')).waitFor();
      await page.goto(harness.url(`/topics/${topic}/events/0/0`));
      await link.waitFor();
      expect(await page.getByText('timeoutSeconds').count()).toBe(0);
    } finally {
      await receiver.close();
    }
  });

  it("name a plain record's attempt by its position on the tenant's page", async () => {
    const { millrace } = harness;
    await millrace.must('PUT', `/v1/tenants/${tenant}`, { json: {} });
    const page = await harness.open(`/topics/${topic}/settings`);
    await choose(page, 'Tenant of plain records', 'In a field');
    await fill(page, { 'Tenant of plain records: field': 'customer' });
    await expectGoodLooks(page, 'tenant-of-plain-records');
    await press(page, 'Save');
    await expectText(page, 'Saved.');
    await millrace.createWebhook(topic, { url, retry: { maxAttempts: 1 } }, { tenant });
    await produce(millrace.installation.kafka.brokers, topic, [
      { value: JSON.stringify({ customer: tenant }) },
    ]);
    await untilMatches(() => millrace.must('GET', `/v1/activity/attempts?tenant=${tenant}`), {
      data: [{ type: topic }],
    });
    await page.goto(harness.url(`/tenants/${tenant}`));
    await expectText(page.getByRole('table', { name: 'Last attempts' }), 'Record 0:0');
  });

  it('write files to the S3 bucket of their form', async () => {
    const s3 = await S3StandIn.start();
    const id = uniqueName('lake');
    try {
      const page = await harness.open(
        `/new-subscription?topic=${topic}&tenant=${tenant}&kind=batch`,
        { allowErrors },
      );
      await unfold(page, 'Size of files');
      await fill(page, {
        Id: id,
        Destination: 's3://lake/orders',
        'S3 endpoint': s3.settings.endpoint,
        'Access key id': s3.settings.accessKeyId,
        'Secret access key': s3.settings.secretAccessKey,
        'Events per file': '1',
      });
      await choose(page, 'Format', 'NDJSON');
      await press(page, 'Create subscription');
      await page.waitForURL(`**/subscriptions/${id}`);
      await harness.millrace.publish(topic, { order: 7 }, { tenant });
      await untilMatches(
        async () => s3.uploads,
        [{ headers: { authorization: expect.stringContaining(s3.settings.accessKeyId) } }],
      );
    } finally {
      await harness.millrace.call('POST', `/v1/subscriptions/${id}/pause`);
      await s3.stop();
    }
  });

  it('deliver with the OAuth client and the certificate of their form', async () => {
    const seen: object[] = [];
    const tls = { cert: localCertificate, key: localKey, ca: certificate, requestCert: true };
    const server = createServer(tls, ({ url: path, headers, socket }, response) => {
      const client = (socket as TLSSocket).getPeerCertificate().subject.CN;
      seen.push({ path, client, authorization: headers.authorization });
      response.setHeader('content-type', 'application/json');
      response.end('{"access_token":"granted","token_type":"Bearer"}');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      const page = await harness.open(`/new-subscription?topic=${topic}`, { allowErrors });
      await page.getByLabel('It gets the events of all tenants').check();
      await unfold(page, 'OAuth 2.0');
      await choose(page, 'Bearer token', 'From client credentials');
      await page.getByLabel('The token request uses the client certificate').check();
      await unfold(page, 'Client certificate');
      await choose(page, 'Mutual TLS', 'On');
      await fill(page, {
        URL: `${origin}/hook`,
        'Token URL': `${origin}/token`,
        'Client id': 'shop',
        'Client secret': 'hush',
        Certificate: certificate,
        'Private key': privateKey,
        'Trusted certificate authorities': localCertificate,
      });
      await press(page, 'Create subscription');
      await expectText(page, 'whsec_');
      await harness.millrace.publish(topic, {}, { tenant });
      await untilMatches(
        async () => seen,
        [
          { path: '/token', client: 'hooks.test', authorization: `Basic ${btoa('shop:hush')}` },
          { path: '/hook', client: 'hooks.test', authorization: 'Bearer granted' },
        ],
      );
    } finally {
      server.close().closeAllConnections();
    }
  });
});
