import { isDeepStrictEqual } from 'node:util';

import { webhookHealthReported } from '#kafka/contracts/health.contracts.js';
import {
  subscriptionDisabled,
  subscriptionResumed,
} from '#kafka/contracts/subscriptions.contracts.js';
import { webhookEndpointDisabled } from '#kafka/contracts/webhook-endpoints.contracts.js';
import { healthySince } from '#kits/subscriptions/domain/health.js';
import { newUid } from '#lib/entities/ids.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ForeignProgram } from '../../support/foreign-program.js';
import { SubscriptionsApp } from './subscriptions-app.js';

describe('a webhook whose endpoint says that it is gone', () => {
  let app: SubscriptionsApp;
  let topic: string;
  let listener: ForeignProgram;

  beforeAll(async () => {
    app = await SubscriptionsApp.start();
    ({ name: topic } = await app.createTopic());
    listener = await ForeignProgram.start(app.client.installation, [
      subscriptionDisabled,
      subscriptionResumed,
    ]);
  });
  afterAll(async () => {
    await listener.stop();
    await app.stop();
  });

  const create = () =>
    app.client.must<{ id: string; uid: string }>('POST', '/v1/subscriptions', {
      json: {
        id: uniqueName('gone'),
        topic,
        kind: 'webhook',
        webhook: { url: 'https://hooks.example.invalid/in' },
      },
    });
  const act = (id: string, verb: string) =>
    app.client.call<Record<string, unknown>>('POST', `/v1/subscriptions/${id}/${verb}`);
  const statusOf = async (id: string) =>
    (await app.client.must<{ status: string }>('GET', `/v1/subscriptions/${id}`)).status;
  const disabled = (id: string) =>
    eventually(
      () => statusOf(id),
      (status) => status === 'disabled',
    );

  it('is disabled with a reason, and publishes an event', async () => {
    const { id, uid } = await create();
    await app.webhooks.disable(uid);
    await disabled(id);
    const shown = await app.client.must('GET', `/v1/subscriptions/${id}`);
    expect(shown).toMatchObject({ status: 'disabled', reason: 'gone' });
    const event = await listener.event(subscriptionDisabled, ({ uid: of }) => of === uid);
    expect(event).toMatchObject({ id, kind: 'webhook', status: 'disabled' });
  });

  it('and one that fails, show that; a failure alone does not change the ETag', async () => {
    const { id, uid } = await create();
    const show = () => app.client.call<Record<string, unknown>>('GET', `/v1/subscriptions/${id}`);
    const before = await show();
    expect(before.body['health']).toMatchObject({ state: 'healthy', reason: null });
    const at = new Date(Date.now() + 60_000).toISOString();
    const health = {
      ...healthySince(at),
      state: 'failing',
      reason: 'endpoint',
      message: 'No.',
    } as const;
    await app.webhooks.announce(webhookHealthReported, {
      subscriptionUid: uid,
      at,
      health,
      alerts: [],
    });
    const failing = await eventually(show, ({ body }) => isDeepStrictEqual(body['health'], health));
    expect(failing.headers.get('etag')).toBe(before.headers.get('etag'));
    await act(id, 'pause');
    expect((await show()).body['health']).toMatchObject({ state: 'paused', reason: 'requested' });
    await act(id, 'resume');
    expect((await show()).body['health']).toMatchObject({ state: 'failing', message: 'No.' });
  });

  it('is also disabled while it is paused', async () => {
    const { id, uid } = await create();
    await act(id, 'pause');
    await app.webhooks.disable(uid);
    expect(await disabled(id)).toBe('disabled');
  });

  it('cannot pause or resume, but can be enabled, and disabled again', async () => {
    const { id, uid } = await create();
    await app.webhooks.disable(uid);
    await disabled(id);

    const { status, body } = await act(id, 'pause');
    expect([status, body['code']]).toEqual([409, 'SUBSCRIPTIONS.TRANSITION_REFUSED']);
    const changed = await app.client.must('PATCH', `/v1/subscriptions/${id}`, {
      json: { webhook: { url: 'https://elsewhere.example.invalid/in' } },
    });
    expect(changed).toMatchObject({ status: 'disabled' });
    expect((await act(id, 'resume')).body).toMatchObject({ status: 'active', reason: null });
    await listener.event(subscriptionResumed, (event) => event.uid === uid);
    await app.webhooks.disable(uid);
    await disabled(id);
  });

  it('or has failed for too long, says so, unless it was resumed after that failure', async () => {
    const report = (subscriptionUid: string, at: string) =>
      app.webhooks.announce(webhookEndpointDisabled, { subscriptionUid, reason: 'failing', at });
    const [late, resumed] = [await create(), await create()];
    await report(late.uid, new Date().toISOString());
    const event = await listener.event(subscriptionDisabled, ({ uid }) => uid === late.uid);
    expect(event.reason).toBe('failing');
    expect(await app.client.must('GET', `/v1/subscriptions/${late.id}`)).toMatchObject({
      reason: 'failing',
      health: { state: 'disabled', reason: 'failing' },
    });
    await report(resumed.uid, new Date(0).toISOString());
    await app.webhooks.disable(resumed.uid);
    const first = await listener.event(subscriptionDisabled, ({ uid }) => uid === resumed.uid);
    expect(first.reason).toBe('gone');
  });

  it('can already be deleted', async () => {
    const { id, uid } = await create();
    await app.webhooks.disable(newUid());
    await app.webhooks.disable(uid);
    expect(await disabled(id)).toBe('disabled');
  });
});
