/** The portal's routes, as a customer and a stranger use them. */
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { PortalSessionView } from '#modules/access/http/portal-link.dto.js';
import type {
  PortalAttemptPageView,
  PortalDeliveryPageView,
} from '#modules/activity/attempts/http/portal.dto.js';
import type { EventTypesView } from '#modules/catalog/http/portal.dto.js';
import type { EndpointView } from '#modules/subscriptions/http/portal-endpoint.dto.js';
import type { SecretsView } from '#modules/subscriptions/http/secret.dto.js';
import { uniqueName, type MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { failing, LabelledReceiver } from '../../support/labelled-receiver.js';
import { verifySignature } from '../../support/receiver.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { webhooksOf } from './webhooks.js';

const INTERNALS = /kafka|partition|offset|\blag\b|topic|MILLRACE_|dead.?letter/i;

async function newCode(operator: MillraceClient, tenant: string, json = {}): Promise<string> {
  const path = `/v1/tenants/${encodeURIComponent(tenant)}/portal-links`;
  const { url } = await operator.must<{ url: string }>('POST', path, { json });
  return /^http:\/\/[^/]+\/portal\/#code=(.+)$/.exec(url)![1]!;
}

/** Repeats a request that came too soon after others. */
const send = <Body>(client: MillraceClient, method: string, path: string, options: object) =>
  eventually(
    () => client.call<Body>(method, `/v1/portal/${path}`, options),
    ({ status }) => status !== 429,
  );

const exchange = (client: MillraceClient, code: string) =>
  send<PortalSessionView>(client, 'POST', 'sessions', { json: { code }, key: null });

/** Creates a link and uses it. Each answer of `call` is checked for words of the inside. */
export async function openPortal(operator: MillraceClient, tenant: string, link = {}) {
  const session = (await exchange(operator, await newCode(operator, tenant, link))).body;
  const call = async <Body = Record<string, unknown>>(
    method: string,
    path: string,
    json?: object,
  ) => {
    const answer = await send<Body>(operator, method, path, { key: session.token, json });
    // Names and encrypted texts may contain anything.
    const words = JSON.stringify(answer.body).replaceAll(/"(?:v1\.|whsec_|msg_|topic-)[^"]*"/g, '');
    expect(words).not.toMatch(INTERNALS);
    return answer;
  };
  return { ...session, call };
}

const refusal = (status: number, code: string) => ({ status, body: { code } });

/** The cases of the portal. */
export function describePortal(millrace: () => MillraceClient): void {
  describe('the portal', () => {
    const subscribe = webhooksOf(millrace);
    const url = 'http://127.0.0.1:9/';
    let group: string;

    beforeAll(async () => {
      group = await millrace().createTopic({ partitions: 1, portal: true });
      const schemas = `/v1/topics/${group}/schemas`;
      const json = { description: 'Was told.', schema: { type: 'string' }, examples: ['example'] };
      await millrace().must('PUT', `${schemas}/told`, { json });
      await millrace().must('PUT', `${schemas}/*`, { json: { schema: true } });
    });

    const publish = (tenant: string, label: string, type = 'told') =>
      millrace().publish(group, label, { tenant, type, id: label });

    it('has links that work once, also in a race, for a tenant that is only named', async () => {
      const tenant = `${uniqueName('cus')}/ü`;
      const branding = { name: 'Parcelly', logoUrl: 'https://a.example/l.svg', color: '#0f766e' };
      const code = await newCode(millrace(), tenant, { branding });
      const answers = await Promise.all([1, 2, 3, 4].map(() => exchange(millrace(), code)));
      expect(answers.map(({ status }) => status).sort()).toEqual([201, 401, 401, 401]);
      const { body, headers } = answers.find(({ status }) => status === 201)!;
      expect(body).toMatchObject({ readOnly: false, tenant: { id: tenant }, branding });
      expect(headers.get('set-cookie')).toBeNull();
      // Neither stands for the other.
      expect((await exchange(millrace(), body.token)).status).toBe(401);
      const unused = await newCode(millrace(), tenant);
      expect((await send(millrace(), 'GET', 'endpoints', { key: unused })).status).toBe(401);

      const audit = `/v1/activity/audit?action=portal-link.used&tenant=${encodeURIComponent(tenant)}`;
      await untilMatches(() => millrace().must<{ data: AuditEntry[] }>('GET', audit), {
        data: [{ actor: { keyId: '(portal)', tenant } }],
      });
    });

    it('gives no link to a limited key, or with a script as its logo', async () => {
      const link = (options: object) =>
        millrace().call('POST', '/v1/tenants/a/portal-links', options);
      const key = await millrace().createKey({ scopes: ['manage'], topics: [group] });
      expect(await link({ key })).toMatchObject(refusal(403, 'AUTH.KEY_LIMITED'));
      for (const branding of [{ logoUrl: 'javascript:alert(1)' }, { color: 'red;x' }])
        expect((await link({ json: { branding } })).status).toBe(400);
    });

    it("ends links and tokens with the key or the tenant, also for the id's next owner", async () => {
      const [tenant, id] = [uniqueName('cus'), uniqueName('key')];
      const path = `/v1/tenants/${tenant}`;
      const endsBy = async (issuer: MillraceClient, end: () => Promise<unknown>) => {
        const [{ call }, code] = [await openPortal(issuer, tenant), await newCode(issuer, tenant)];
        expect((await call('GET', 'endpoints')).status).toBe(200);
        await end();
        await untilMatches(() => call('GET', 'endpoints'), { status: 401 });
        return { call, code };
      };
      const app = millrace().as(await millrace().createKey({ id, scopes: ['manage'] }));
      await endsBy(app, () => millrace().must('DELETE', `/v1/keys/${id}`));
      const { call, code } = await endsBy(millrace(), () => millrace().must('DELETE', path));
      expect((await exchange(millrace(), code)).status).toBe(401);
      await expect(newCode(millrace(), tenant)).rejects.toThrow('ACCESS.TENANT_DELETED');

      await untilMatches(() => millrace().must('GET', `${path}/deletion`), { status: 'done' });
      await millrace().must('POST', `${path}/release`, { json: { force: true } });
      const next = await openPortal(millrace(), tenant);
      expect((await next.call('GET', 'endpoints')).status).toBe(200);
      expect((await call('GET', 'endpoints')).status).toBe(401);
    }, 600_000);

    it('lets a customer manage an endpoint', async () => {
      const tenant = uniqueName('cus');
      const { call } = await openPortal(millrace(), tenant);
      const receiver = await LabelledReceiver.listen();
      try {
        const json = { url: receiver.receiver.url, name: 'Live', eventTypes: ['told'] };
        const created = await call<EndpointView>('POST', 'endpoints', json);
        expect(created).toMatchObject({ status: 201, body: { ...json, status: 'active' } });
        const path = `endpoints/${created.body.id}`;
        await publish(uniqueName('other'), 'foreign1');
        await publish(tenant, 'unwanted1', 'other');
        await publish(tenant, 'own1');
        await receiver.takes(1);
        const { secrets } = (await call<SecretsView>('POST', `${path}/secret/reveal`)).body;
        verifySignature(receiver.receiver.requests[0]!, secrets[0]!.secret);

        const rotated = await call<SecretsView>('POST', `${path}/secret/rotate`);
        // A test waits only a second for a change to reach the module that sends.
        await untilPasses(async () => {
          expect((await call('POST', `${path}/test/told`)).body).toMatchObject({ delivered: true });
          verifySignature(receiver.attemptsOf('example').at(-1)!, rotated.body.secrets[0]!.secret);
        });
        expect([...new Set(receiver.arrived)]).toEqual(['own1', 'example']);

        expect((await call('POST', `${path}/pause`)).body).toMatchObject({ status: 'paused' });
        expect((await call('POST', `${path}/resume`)).body).toMatchObject({ status: 'active' });
        const changed = await call('PATCH', path, { url, eventTypes: null });
        expect(changed.body).toMatchObject({ url, name: 'Live', eventTypes: null });
        await untilMatches(async () => (await call('POST', `${path}/test`)).body, {
          delivered: false,
          error: { message: 'The connection to the endpoint failed.' },
        });
        expect((await call('DELETE', path)).status).toBe(204);
        expect((await call('GET', 'endpoints')).body).toMatchObject({ data: [], maxEndpoints: 20 });
      } finally {
        await receiver.close();
      }
    });

    it('shows the event types of its topics, and of no other', async () => {
      const { call } = await openPortal(millrace(), uniqueName('cus'));
      const told = { type: 'told', description: 'Was told.', hasExample: true };
      const ofGroup = async () => {
        const { data } = (await call<EventTypesView>('GET', 'event-types')).body;
        return data.filter((each) => ['told', '*'].includes(each.type));
      };
      await untilMatches(ofGroup, [told]);
      const { body } = await call('GET', 'event-types/told');
      expect(body).toMatchObject({ ...told, schema: { type: 'string' }, examples: ['example'] });
      const closed = await millrace().createTopic();
      await millrace().must('PUT', `/v1/topics/${closed}/schemas/inner.told`, {
        json: { description: 'Internal.' },
      });
      for (const type of ['inner.told', 'inner.*', 'missing']) {
        expect((await call('GET', `event-types/${type}`)).status).toBe(404);
        expect(await call('POST', 'endpoints', { url, eventTypes: ['told', type] })).toMatchObject(
          refusal(400, 'REQUEST.INVALID'),
        );
      }
    });

    it('sends the events of all its topics to one endpoint, from the moment that a topic joins', async () => {
      const tenant = uniqueName('cus');
      const { call } = await openPortal(millrace(), tenant);
      const bill = (topic: string, label: string, type = 'bill.paid') =>
        millrace().publish(topic, label, { tenant, type, id: label });
      const setPortal = (topic: string, portal: boolean) =>
        millrace().must('PUT', `/v1/topics/${topic}`, { json: { portal } });
      const hook = await subscribe(group, {}, { tenant });
      const path = `endpoints/${hook.id}`;
      const bills = await millrace().createTopic({ partitions: 1, portal: true });
      await millrace().must('PUT', `/v1/topics/${bills}/schemas/bill.sent`, {
        json: { examples: ['bill'] },
      });
      // An endpoint with one topic admits it, until its customer chooses again.
      await untilMatches(() => call('GET', path), { body: { eventTypes: null, limited: true } });
      const eventTypes = ['told', 'bill.*'];
      expect((await call('PATCH', path, { eventTypes })).body).toMatchObject({
        eventTypes,
        limited: false,
      });
      await publish(tenant, 'first1');
      await bill(bills, 'unwanted1', 'billing');
      await bill(bills, 'second1');

      const opened = await millrace().createTopic({ partitions: 1 });
      await bill(opened, 'internal1');
      await setPortal(opened, true);
      await bill(opened, 'opened1');
      const created = await millrace().createTopic({ partitions: 1, portal: true });
      await bill(created, 'created1');
      expect((await hook.takes(4)).toSorted()).toEqual([
        'created1',
        'first1',
        'opened1',
        'second1',
      ]);
      expect((await call('POST', `${path}/test/bill.sent`)).body).toMatchObject({
        delivered: true,
      });

      await hook.takes(5);
      const events = [{ topic: bills, partition: 0, offset: 1 }];
      await millrace().must('POST', `${hook.path}/resend`, { json: { events } });
      expect((await hook.takes(6)).at(-1)).toBe('second1');
      const { confirmation } = await millrace().must<{ confirmation: string }>(
        'POST',
        `${hook.path}/seek`,
        { json: { topic: created, to: 'earliest', dryRun: true } },
      );
      await millrace().must('POST', `${hook.path}/seek`, { json: { confirmation } });
      expect((await hook.takes(7)).at(-1)).toBe('created1');
      for (const topic of [bills, opened, created]) await setPortal(topic, false);
    });

    it('shows deliveries, resends one, and recovers those that failed since a time', async () => {
      const tenant = uniqueName('cus');
      const { call } = await openPortal(millrace(), tenant);
      const hook = await subscribe(
        group,
        { retry: { maxAttempts: 1 }, showInPortal: true },
        { tenant },
      );
      const path = `endpoints/${hook.id}`;
      hook.respond(() => ({ status: 500, body: 'not today' }));
      await publish(tenant, 'early1');
      const [early] = await hook.waitForDeadLetters(1);
      const since = new Date(Date.parse(early!.deadAt) + 1).toISOString();
      await publish(tenant, 'late1');
      await hook.waitForDeadLetters(2);

      const list = async (query: string) =>
        (await call<PortalAttemptPageView>('GET', `attempts?${query}`)).body;
      const { data } = await eventually(
        () => list(''),
        (page) => page.data.length === 2,
      );
      const error = { responseBody: 'not today' };
      expect(data).toMatchObject([{ eventId: 'late1', status: 'failed', final: true, error }, {}]);
      const { nextCursor } = await list(`endpoint=${hook.id}&limit=1`);
      expect((await list(`endpoint=${hook.id}&cursor=${nextCursor}`)).data).toEqual([data[1]]);
      const delivery = `${path}/deliveries/${data[1]!.deliveryId}`;
      await untilMatches(() => call('GET', delivery), {
        body: { request: { body: expect.stringContaining('early1') }, attempts: [{ error }] },
      });

      const dead = 'deliveries?state=dead&limit=1';
      const first = (await call<PortalDeliveryPageView>('GET', dead)).body;
      expect(first.data).toMatchObject([{ eventId: 'early1', id: data[1]!.deliveryId }]);
      await untilMatches(() => call('GET', `${dead}&cursor=${first.nextCursor}`), {
        body: { data: [{ eventId: 'late1' }], nextCursor: null },
      });
      await untilMatches(() => call('GET', `${path}/progress`), {
        body: { waiting: { events: 0, isExact: true }, dead: 2 },
      });

      hook.respond(failing());
      expect((await call('POST', `${path}/retry`, { since })).body).toEqual({
        events: 1,
        isExact: true,
      });
      expect(await hook.takes(1)).toEqual(['late1']);
      expect((await call('POST', `${delivery}/resend`)).body).toEqual({ events: 1 });
      expect(await hook.takes(2)).toEqual(['late1', 'early1']);

      // The id is bound to its endpoint, and the endpoint to its tenant.
      const stranger = await openPortal(millrace(), uniqueName('cus'));
      const own = await stranger.call<EndpointView>('POST', 'endpoints', { url });
      for (const other of [delivery, delivery.replace(hook.id, own.body.id)]) {
        expect((await stranger.call('GET', other)).status).toBe(404);
        expect((await stranger.call('POST', `${other}/resend`)).status).toBe(404);
      }
      expect((await stranger.call('GET', 'attempts')).body['data']).toEqual([]);
      await stranger.call('DELETE', `endpoints/${own.body.id}`);
    });

    it('lists and finds the events that wait without an attempt, and no others', async () => {
      const tenant = uniqueName('cus');
      const { call } = await openPortal(millrace(), tenant);
      await publish(tenant, 'before1');
      const hook = await subscribe(group, {}, { tenant, filter: { exact: { type: 'told' } } });
      const path = `endpoints/${hook.id}`;
      hook.respond(() => ({ status: 410 }));
      await publish(tenant, 'gone1');
      await untilMatches(() => call('GET', path), { body: { status: 'disabled' } });
      await publish(uniqueName('other'), 'foreign1');
      await publish(tenant, 'unwanted1', 'other');
      await millrace().publish(group, 'payload1', { tenant, type: 'told', id: 'held1' });

      const list = async (query = '') =>
        (await call<PortalDeliveryPageView>('GET', `deliveries?${query}`)).body;
      const held = { eventId: 'held1', state: 'waiting', reason: 'disabled' };
      await untilMatches(list, { data: [held, { eventId: 'gone1' }], nextCursor: null });
      const { data, nextCursor } = await list('limit=1');
      expect((await list(`cursor=${nextCursor}`)).data).toMatchObject([{ eventId: 'gone1' }]);
      for (const q of ['held1', data[0]!.messageId])
        await untilMatches(() => list(`q=${q}`), { data: [held] });
      for (const query of [
        'q=payload1',
        'q=foreign1',
        'state=completed',
        'until=2020-01-01T00:00:00Z',
      ])
        expect((await list(query)).data).toEqual([]);
      await untilMatches(() => call('GET', `${path}/deliveries/${data[0]!.id}`), {
        body: { ...held, attempts: [], request: { body: expect.stringContaining('payload1') } },
      });
    });

    it('resends an event that waits for its retry', async () => {
      const tenant = uniqueName('cus');
      const { call } = await openPortal(millrace(), tenant);
      const hook = await subscribe(
        group,
        { retry: { maxAttempts: 2, backoffSeconds: [86_400] } },
        { tenant },
      );
      hook.respond(failing('waits1'));
      await publish(tenant, 'waits1');
      await eventually(
        () => hook.deliveries('state=retrying'),
        ({ data }) => data[0]?.attempts === 1,
      );
      const { body } = await eventually(
        () => call<PortalAttemptPageView>('GET', 'attempts'),
        (answer) => answer.body.data.length === 1,
      );
      await untilMatches(() => call('GET', 'deliveries?state=retrying'), {
        body: { data: [{ eventId: 'waits1', nextAttemptAt: expect.any(String) }] },
      });
      hook.respond(failing());
      await call('POST', `endpoints/${hook.id}/deliveries/${body.data[0]!.deliveryId}/resend`);
      expect(await hook.takes(1)).toEqual(['waits1']);
    });

    it('reaches only webhooks of its tenant on its topics', async () => {
      const tenant = uniqueName('cus');
      const { call } = await openPortal(millrace(), tenant);
      const hidden = [
        (await subscribe(group, {}, { tenant: uniqueName('other') })).id,
        (await subscribe(group)).id,
        (await subscribe(await millrace().createTopic(), {}, { tenant })).id,
        await millrace().createQueue(group, { tenant }),
      ];
      const posts = ['pause', 'resume', 'secret/reveal', 'secret/rotate', 'test', 'test/told'];
      const missing = refusal(404, 'SUBSCRIPTIONS.NOT_FOUND');
      for (const id of hidden) {
        const path = `endpoints/${id}`;
        const answers = await Promise.all([
          ...['GET', 'DELETE'].map((method) => call(method, path)),
          ...posts.map((verb) => call('POST', `${path}/${verb}`)),
          call('PATCH', path, { url }),
          call('GET', `attempts?endpoint=${id}`),
          call('GET', `deliveries?endpoint=${id}`),
          call('GET', `${path}/progress`),
        ]);
        expect(answers).toMatchObject(answers.map(() => missing));
      }
      const since = new Date().toISOString();
      expect(await call('POST', `endpoints/${hidden[3]}/retry`, { since })).toMatchObject(missing);
      expect((await call('GET', 'endpoints')).body['data']).toEqual([]);
    });

    it("keeps the operator's condition on the data, whichever types the customer chooses", async () => {
      const tenant = uniqueName('cus');
      const { call } = await openPortal(millrace(), tenant);
      const own = { data: { exact: { public: true } } };
      const hook = await subscribe(group, {}, { tenant, filter: own });
      for (const eventTypes of [null, ['told'], null]) {
        const { body } = await call('PATCH', `endpoints/${hook.id}`, { eventTypes });
        expect((await millrace().must('GET', hook.path))['filter']).toEqual(
          eventTypes ? { all: [{ exact: { type: eventTypes } }, own] } : own,
        );
        expect(body).toMatchObject({ eventTypes, customFilter: true });
      }
    });

    it("refuses other settings, private addresses, more endpoints, and moving the operator's headers", async () => {
      const tenant = uniqueName('cus');
      await millrace().must('PUT', `/v1/tenants/${tenant}`, { json: { limits: { endpoints: 1 } } });
      const { call } = await openPortal(millrace(), tenant);
      const create = (more: object) => call('POST', 'endpoints', { url, ...more });
      for (const field of ['id', 'tenant', 'start', 'filter', 'webhook', 'kind'])
        expect(await create({ [field]: 'a' })).toMatchObject(refusal(400, 'REQUEST.UNKNOWN_FIELD'));
      expect(await create({ url: 'http://169.254.169.254/' })).toMatchObject(
        refusal(400, 'WEBHOOKS.ADDRESS_FORBIDDEN'),
      );
      expect((await create({ url: 'https://me:hush@a.example/' })).body).toMatchObject({
        code: 'WEBHOOKS.URL_INVALID',
        detail: 'The URL must not contain a user name or password.',
      });
      expect(await create({ eventTypes: ['told', '*'] })).toMatchObject(
        refusal(400, 'REQUEST.INVALID'),
      );
      expect((await create({ name: 'a'.repeat(20_000) })).status).toBe(413);

      const filter = { prefix: { type: 'to' } };
      const hook = await subscribe(group, { headers: { 'x-key': 'secret' } }, { tenant, filter });
      expect(await create({})).toMatchObject(refusal(409, 'SUBSCRIPTIONS.TOO_MANY_ENDPOINTS'));
      expect((await call('PATCH', `endpoints/${hook.id}`, { url })).status).toBe(400);
      const renamed = await call('PATCH', `endpoints/${hook.id}`, { name: 'Mine' });
      expect(renamed.body).toMatchObject({ name: 'Mine', customFilter: true });
      expect(await millrace().must('GET', hook.path)).toMatchObject({
        filter,
        webhook: { headers: { 'x-key': '[hidden]' } },
      });
    });
  });
}
