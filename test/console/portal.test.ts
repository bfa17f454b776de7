import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Frame, Page } from 'playwright-core';

import { freePort } from '#platform/free-port.js';
import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import { Receiver } from '../support/receiver.js';
import { withTakenPort } from '../support/taken-port.js';
import {
  choose,
  chooseAction,
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  githubEvents,
  HOSTILE,
  publishAll,
  useConsole,
} from './support/index.js';

const root = join(import.meta.dirname, '../..');
/** The topic of examples/saas. */
const TOPIC = 'shipments';
const FORBIDDEN =
  /millrace|kafka|partition|offset|\btopics?\b|subscription|dead.letter|tenant|\blag\b|broker|redrive/i;
const LOGO = `data:image/svg+xml,${encodeURIComponent('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><circle cx="1" cy="1" r="1" fill="#fd0"/></svg>')}`;
/** On a busy machine, a read may fail once. The page repeats it. */
const BUSY = /status of 503/;
const BUSY_OR_ENDED = /status of (?:503|401)/;
/** What a page says: its title, its text, and the names of its controls. */
const WORDS = `[document.title, document.body.textContent, ...[...document.querySelectorAll('*')]
  .flatMap((each) => ['title', 'aria-label', 'placeholder'].map((name) => each.getAttribute(name)))].join(' ')`;
/** As in a browser that blocks the storage of other sites' frames. */
const BLOCK_STORAGE = `for (const name of ['localStorage', 'sessionStorage'])
  Object.defineProperty(window, name, { get() { throw new DOMException('', 'SecurityError'); } });`;

/** The address of examples/saas. It is another site than Millrace's, which is 127.0.0.1. */
let saas: string;
const harness = useConsole(async () => {
  let started: StartedInstallation | undefined;
  await withTakenPort(async (port) => {
    saas = `http://localhost:${port}`;
    started = await startInstallation('together', { env: { MILLRACE_PORTAL_ORIGINS: saas } });
  });
  return started!;
});
const programs: ChildProcess[] = [];
const receivers: Receiver[] = [];

/** Runs Node with the `PORT` of a URL, and waits until it answers there. */
async function serve(url: string, args: string[], env: Record<string, string>): Promise<void> {
  const child = spawn(process.execPath, args, {
    cwd: root,
    env: { ...process.env, ...env, PORT: new URL(url).port },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  programs.push(child);
  const answers = () =>
    fetch(url, { method: 'HEAD' }).then(
      () => true,
      () => false,
    );
  await eventually(answers, Boolean, 120);
}

beforeAll(async () => {
  await serve(saas, ['examples/saas/server.mjs'], {
    MILLRACE_URL: new URL(harness.url('/')).origin,
    MILLRACE_API_KEY: harness.millrace.installation.adminKey,
  });
  await harness.millrace.must('PUT', `/v1/topics/${TOPIC}/schemas/parcel.lost`, {
    json: {
      description: HOSTILE,
      deprecated: true,
      schema: { properties: { note: { type: 'string', description: `Note ${HOSTILE}` } } },
      examples: [{ note: HOSTILE }],
    },
  });
  // The page keeps the catalogue for a minute, so it must be complete at once.
  const [, code] = (await linkFor('acme')).split('#code=');
  const { token } = await harness.millrace.must<{ token: string }>('POST', '/v1/portal/sessions', {
    json: { code },
  });
  await eventually(
    () => harness.millrace.as(token).must<{ data: unknown[] }>('GET', '/v1/portal/event-types'),
    ({ data }) => data.length === 3,
  );
});

afterAll(async () => {
  const running = programs.filter(({ exitCode }) => exitCode === null);
  await Promise.all(running.map((child) => child.kill() && once(child, 'exit')));
  await Promise.all(receivers.map((receiver) => receiver.close()));
});

async function receiverThatAnswers(status: number, body?: string): Promise<Receiver> {
  const receiver = await Receiver.listen();
  receivers.push(receiver);
  receiver.respond(() => ({ status, body }));
  return receiver;
}

async function linkFor(tenant: string, json: object = {}, millrace = harness.millrace) {
  const path = `/v1/tenants/${tenant}/portal-links`;
  return (await millrace.must<{ url: string }>('POST', path, { json })).url;
}

/** Opens the SaaS as Ada, of the customer acme. */
async function openSaas(options?: Parameters<typeof harness.visit>[1]) {
  const page = await harness.visit(saas, { allowErrors: BUSY, ...options });
  await page.frameLocator('iframe').getByRole('heading', { name: 'Endpoints' }).waitFor();
  return { page, portal: page.mainFrame().childFrames()[0]! };
}

/** Gives the frame another link, as a host does. */
const showLink = (page: Page, url: string) =>
  page.evaluate(`document.querySelector('iframe').src = ${JSON.stringify(url)}`);

const press = (portal: Frame, name: string) =>
  portal.getByRole('button', { name, exact: true }).last().click();
const follow = (portal: Frame, name: string) =>
  portal.getByRole('link', { name, exact: true }).first().click();
const untilClosed = (portal: Frame) => portal.getByRole('dialog').waitFor({ state: 'detached' });

async function close(portal: Frame, button = 'Close'): Promise<void> {
  await press(portal, button);
  await untilClosed(portal);
}

/** Waits until the list of deliveries has so many rows with a text. */
async function expectRows(portal: Frame, text: string, count: number): Promise<void> {
  const rows = portal.locator('tbody tr', { hasText: text });
  await eventually(
    () => rows.count(),
    (found) => found === count,
  );
}

/** Waits until the module that sends knows the webhook's present URL. */
const untilTestGets = (path: string, status: number) =>
  eventually(
    () => harness.millrace.call('POST', `${path}/test/parcel.sent`),
    ({ body }) => body['status'] === status && 'delivered' in body,
  );

async function expectOwnWords(portal: Frame): Promise<void> {
  expect(await portal.evaluate(WORDS)).not.toMatch(FORBIDDEN);
}

async function inspect(portal: Frame, name: string): Promise<void> {
  await expectOwnWords(portal);
  await expectGoodLooks(portal.page(), `portal-${name}`, portal);
}

describe('the portal, in a frame of another site', () => {
  it('takes a customer from no endpoint to a verified delivery, and back', async () => {
    const { page, portal } = await openSaas({
      // The refused URL, and a refresh that meets the deletion.
      allowErrors:
        /status of (?:503|4\d\d .*\/endpoints$|404 .*\/(?:attempts|deliveries|progress))/,
      prepare: (opened) => opened.context().grantPermissions(['clipboard-read', 'clipboard-write']),
    });
    async function copy(button: string): Promise<string> {
      await press(portal, button);
      await expectText(portal, 'Copied');
      return page.evaluate('navigator.clipboard.readText()');
    }
    await expectText(portal, 'No endpoints yet');
    expect(portal.url()).not.toContain('code=');

    await press(portal, 'Add endpoint');
    await portal.getByLabel('Endpoint URL').fill('http://10.0.0.1/webhooks');
    await portal.getByLabel('Name').fill('Warehouse');
    await portal.getByLabel('Selected events').check();
    await portal.getByLabel('parcel.sent').check();
    await inspect(portal, 'add');
    await press(portal, 'Add endpoint');
    await expectText(portal, 'The URL must have a public address.');
    await portal.getByLabel('Endpoint URL').fill((await receiverThatAnswers(404, HOSTILE)).url);
    await portal.getByText('The URL must have a public address.').waitFor({ state: 'detached' });
    await close(portal, 'Add endpoint');
    await portal.getByRole('heading', { name: 'Warehouse' }).waitFor();
    const path = `/v1/subscriptions/${await portal.evaluate("location.hash.split('/').at(-1)")}`;
    expect(JSON.stringify(await harness.millrace.must('GET', path))).toContain('"parcel.sent"');
    await untilTestGets(path, 404);

    await press(portal, 'Send test event');
    await press(portal, 'Send');
    await expectText(portal, 'The test failed.');
    await expectHostileAsText(portal);
    await inspect(portal, 'test');
    await close(portal, 'Done');

    // The customer runs the program that the portal offers.
    await press(portal, 'Reveal');
    const WEBHOOK_SECRET = await copy('Copy the secret');
    await press(portal, 'Verify');
    const code = await copy('Copy the code');
    await inspect(portal, 'verify');
    await close(portal);
    const url = `http://127.0.0.1:${await freePort()}/webhooks`;
    await serve(url, ['--input-type=module', '--eval', code], { WEBHOOK_SECRET });
    expect((await fetch(url, { method: 'POST', body: '{}' })).status).toBe(401);
    await press(portal, 'Edit');
    await portal.getByLabel('Endpoint URL').fill(url);
    await close(portal, 'Save');
    await untilTestGets(path, 204);

    // The program goes on working with the previous secret.
    await press(portal, 'Rotate');
    await close(portal, 'Rotate secret');
    await expectText(portal, `ends in ${WEBHOOK_SECRET.slice(-6)}`);
    expect(await harness.millrace.must('GET', `${path}/secret`)).toMatchObject({
      secrets: [{ secret: await copy('Copy the secret') }, { secret: WEBHOOK_SECRET }],
    });
    await press(portal, 'Send test event');
    await press(portal, 'Send');
    await expectText(portal, 'Your endpoint answered 204');
    await close(portal, 'Done');

    // The SaaS publishes parcel.sent and parcel.delivered.
    await chooseAction(portal, 'Pause');
    await expectText(portal, 'This endpoint has been paused since');
    await page.getByRole('button', { name: 'Ship a parcel' }).click();
    await press(portal, 'Resume');
    await expectRows(portal, 'Completed', 1);
    await expectRows(portal, 'parcel.delivered', 0);
    await inspect(portal, 'endpoint');

    await portal.evaluate('setTimeout(() => location.reload())');
    await expectText(portal, 'whsec_•');
    await chooseAction(portal, 'Delete');
    await press(portal, 'Delete endpoint');
    await expectText(portal, 'No endpoints yet');
    expect(await page.context().cookies()).toEqual([]);
  });

  it('shows why deliveries fail, resends one, recovers the rest, and enables', async () => {
    const { millrace } = harness;
    const tenant = uniqueName('customer');
    const receiver = await receiverThatAnswers(500, HOSTILE);
    const webhook = { url: receiver.url, retry: { maxAttempts: 1 }, showInPortal: true };
    const id = await millrace.createWebhook(TOPIC, webhook, { tenant, name: 'Billing' });
    const path = `/v1/subscriptions/${id}`;
    const { data } = githubEvents('star.')[0]!;
    const publish = (...events: object[]) =>
      publishAll(
        millrace,
        TOPIC,
        events.map((event) => ({ type: 'parcel.sent', tenant, data: { parcel: 1 }, ...event })),
      );
    await publish({ tenant: 'other' }, {}, {}, { id: 'wanted', data: { note: HOSTILE, ...data } });
    await eventually(
      () => millrace.must<{ data: [] }>('GET', `${path}/dead-letters`),
      (letters) => letters.data.length >= 3,
    );
    const { page, portal } = await openSaas();
    await showLink(page, await linkFor(tenant));
    await expectText(portal, 'Billing');
    await inspect(portal, 'endpoints');

    await follow(portal, 'Deliveries');
    await expectRows(portal, 'Dead', 3);
    await expectRows(portal, 'parcel.', 3);
    await expectText(portal, 'Times in ');
    await inspect(portal, 'deliveries');
    await portal.getByLabel('Key, event ID or webhook-id').fill('wanted');
    await expectRows(portal, 'parcel.sent', 1);
    await follow(portal, 'parcel.sent');
    await expectText(portal.getByRole('figure', { name: 'Payload' }), HOSTILE);
    await expectText(portal.getByRole('figure', { name: 'Response body' }), HOSTILE);
    await expectText(portal, `POST ${receiver.url}`);
    await expectHostileAsText(portal);
    await inspect(portal, 'delivery');
    receiver.respond(() => ({ status: 200 }));
    await press(portal, 'Resend');
    await expectText(portal.getByRole('dialog'), '200 Completed');
    expect(await portal.getByText('is being sent again').count()).toBe(0);
    // The list follows, although it is a search and its row is open.
    await expectRows(portal, 'Completed', 1);
    await eventually(
      () => millrace.must<{ data: unknown[] }>('GET', `${path}/dead-letters`),
      (letters) => letters.data.length === 2,
    );
    await eventually(
      () => millrace.must<{ data: unknown[] }>('GET', `${path}/deliveries?state=retrying`),
      (waiting) => waiting.data.length === 0,
    );

    await follow(portal, 'Billing');
    await chooseAction(portal, 'Retry failed events');
    await choose(portal, 'Failed since', 'Another time');
    await portal.getByLabel('Date and time').fill('2020-01-01T00:00');
    await press(portal, 'Retry');
    await expectText(portal, '2 events will be sent');
    await close(portal, 'Done');
    await expectRows(portal, 'Completed', 3);
    await inspect(portal, 'recovered');
    // The bars of failures, successes and unused places each have a colour.
    const colours = `new Set([...document.querySelectorAll('.attempt-bars > span')].map(
      (bar) => getComputedStyle(bar).backgroundColor)).size`;
    await eventually(
      () => portal.evaluate(colours),
      (count) => count === 3,
    );
    await choose(portal, 'Status', 'Completed');
    await expectRows(portal, 'Completed', 3);
    await expectRows(portal, 'Dead', 0);

    receiver.respond(() => ({ status: 410 }));
    await publish({});
    await expectText(portal, 'The endpoint responded with 410');
    await inspect(portal, 'disabled');
    receiver.respond(() => ({ status: 200 }));
    await press(portal, 'Enable and send all');
    await expectRows(portal, 'Completed', 4);
  });

  it('needs no storage, and gets a new link from its host when the session ends', async () => {
    const { millrace } = harness;
    const id = uniqueName('key');
    const json = { id, scopes: ['manage'] };
    const { key } = await millrace.must<{ key: string }>('POST', '/v1/keys', { json });
    const { page, portal } = await openSaas({
      allowErrors: BUSY_OR_ENDED,
      prepare: (opened) => opened.addInitScript(BLOCK_STORAGE),
    });
    await showLink(page, await linkFor('acme', { branding: { name: 'Short' } }, millrace.as(key)));
    await expectText(portal, 'Short');
    await follow(portal, 'Event types');
    await follow(portal, 'parcel.lost');
    await expectText(portal, `Note ${HOSTILE}`);
    await expectHostileAsText(portal);
    await inspect(portal, 'event-type');
    await close(portal);

    await millrace.must('DELETE', `/v1/keys/${id}`);
    await expectText(portal, 'Parcelly');
    await expectText(portal, 'A parcel has left the warehouse.');
    await portal.getByLabel('Search event types').fill('recipient');
    await expectRows(portal, 'parcel.', 1);

    await portal.evaluate(
      "document.querySelector('main').remove(), setTimeout(() => location.reload())",
    );
    await expectText(portal, 'A parcel has reached its recipient.');
  });
});

describe('the portal, on its own', () => {
  /** Opens the portal of a new customer whose only event was given up. */
  async function openWithDeadLetter(): Promise<Frame> {
    const { millrace } = harness;
    const tenant = uniqueName('customer');
    const { url } = await receiverThatAnswers(500);
    const webhook = { url, retry: { maxAttempts: 1 } };
    await millrace.createWebhook(TOPIC, webhook, { tenant, name: 'Quiet' });
    await publishAll(millrace, TOPIC, [{ type: 'parcel.sent', tenant, data: { parcel: 1 } }]);
    const portal = (await harness.visit(await linkFor(tenant), { allowErrors: BUSY })).mainFrame();
    await follow(portal, 'Quiet');
    await expectText(portal, '1 delivery is dead');
    return portal;
  }

  it('shows all columns of deliveries with long texts', async () => {
    const { millrace } = harness;
    const tenant = uniqueName('customer');
    const { url } = await receiverThatAnswers(200);
    for (const path of ['production', 'staging']) {
      const webhook = { url: `${url}/integrations/shipping/${path}`, showInPortal: true };
      const id = await millrace.createWebhook(TOPIC, webhook, { tenant });
      await millrace.must('POST', `/v1/subscriptions/${id}/pause`);
    }
    const type = 'parcel.customs_declaration.review_requested';
    await publishAll(millrace, TOPIC, [{ type, tenant, key: uniqueName('parcel'), data: {} }]);
    const { page, portal } = await openSaas();
    await showLink(page, await linkFor(tenant));
    await expectText(portal, 'staging');
    await follow(portal, 'Deliveries');
    await expectRows(portal, 'When the endpoint is active', 2);
    await inspect(portal, 'long-texts');
  });

  it('shows no old count while the progress cannot be read', async () => {
    const portal = await openWithDeadLetter();
    await portal.page().route('**/progress', (route) => route.fulfill({ status: 503, json: {} }));
    await expectText(portal, 'The number of outstanding events is not available');
    expect(await portal.getByText(/1 (delivery is )?dead/).count()).toBe(0);
    await portal.page().unrouteAll();
    await expectText(portal, '1 delivery is dead');
  });

  it("shows a quiet customer's events, and goes to the last attempt", async () => {
    const portal = await openWithDeadLetter();
    await expectText(portal, 'Of the last 1 attempt');
    // A search from the end of the log meets only events of other customers.
    await portal.page().route(
      ({ pathname, searchParams }) =>
        pathname === '/v1/portal/deliveries' && !searchParams.get('until'),
      (route) => route.fulfill({ json: { data: [], nextCursor: 'more', isPartial: false } }),
    );
    await follow(portal, 'Deliveries');
    await expectText(portal, 'These are the events up to the last attempt.');
    await expectRows(portal, 'Dead', 1);
    await inspect(portal, 'quiet');

    await follow(portal, 'Go to the last attempt');
    await expectText(portal.getByRole('figure', { name: 'Payload' }), 'parcel');
    await portal.getByText('have not been searched yet').waitFor({ state: 'detached' });
    await expectRows(portal, 'Dead', 1);
  });

  it('can be read-only, stays readable in any colour, and refuses a used link', async () => {
    const tenant = uniqueName('customer');
    const { url } = await receiverThatAnswers(200);
    await harness.millrace.createWebhook(TOPIC, { url }, { tenant, name: HOSTILE });
    const branding = { name: 'Sunny', color: '#ffee00', logoUrl: LOGO };
    const used = await linkFor(tenant, { branding });
    const page = await harness.visit(used, { allowErrors: BUSY_OR_ENDED });
    const portal = page.mainFrame();
    await follow(portal, HOSTILE);
    await expectText(portal, 'Send test event');
    await page.waitForFunction("document.querySelector('header img').naturalWidth > 0");
    await inspect(portal, 'yellow');

    await page.goto(`${await linkFor(tenant, { readOnly: true })}&theme=dark`);
    await expectText(portal, 'Read-only access does not show the secret.');
    await portal.locator('html[data-theme=dark]').waitFor();
    await expectHostileAsText(portal);
    const writes = /^(Edit|Send test event|More actions|Reveal|Rotate|Add endpoint)$/;
    expect(await portal.getByRole('button', { name: writes }).count()).toBe(0);

    // The session before it does not come back: it might be another customer's.
    await page.goto(used);
    await expectText(portal, 'This link no longer works');
    await inspect(portal, 'used-link');
    await page.reload();
    await expectText(portal, 'Open this page from your account');
  });

  it('promises nothing to a customer who was deleted', async () => {
    const tenant = uniqueName('customer');
    const page = await harness.visit(await linkFor(tenant), { allowErrors: BUSY_OR_ENDED });
    await page.getByRole('heading', { name: 'Endpoints', exact: true }).waitFor();
    await harness.millrace.must('DELETE', `/v1/tenants/${tenant}`);
    await expectText(page, 'It has expired, or your access has changed.');
  });
});
