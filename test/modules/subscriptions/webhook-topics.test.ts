import { jest } from '@jest/globals';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { OperationNotFound } from '#kits/subscriptions/subscription.errors.js';
import type { SubscriptionView } from '#model/subscriptions/subscription-shapes.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { DeliveryKinds } from '#modules/subscriptions/kinds/delivery-kinds.js';
import { SubscriptionTopics } from '#modules/subscriptions/kinds/subscription-topics.js';
import { SubscriptionStore } from '#modules/subscriptions/persistence/subscription.store.js';
import { DropTopic } from '#modules/subscriptions/use-cases/drop-topic.js';
import { uniqueName } from '../../support/client.js';
import { untilMatches } from '../../support/until-passes.js';
import { SubscriptionsApp } from './subscriptions-app.js';

const [BILLS, ORDERS, STRICT] = [uniqueName('bills'), uniqueName('orders'), uniqueName('strict')];

let app: SubscriptionsApp;
let store: SubscriptionStore;
let bills: TopicState;

beforeAll(async () => {
  app = await SubscriptionsApp.start();
  store = app.app.get(SubscriptionStore, { strict: false });
  bills = await app.createTopic({ name: BILLS, portal: true });
  await app.createTopic({ name: ORDERS });
  await app.createTopic({ name: STRICT, requireTenant: true });
});
afterAll(() => app.stop());

const hook = { kind: 'webhook', webhook: { url: 'https://93.184.216.34/' } };

async function create(more: object) {
  const id = uniqueName('hook');
  const path = `/v1/subscriptions/${id}`;
  const call = (method: string, json?: object) =>
    app.client.must<SubscriptionView>(method, path, { json });
  await call('PUT', { ...hook, ...more });
  return { id, path, call, stored: async () => (await store.findById(id))! };
}

async function reaches(topics: string[], id: string): Promise<boolean> {
  const client = app.as({ topics });
  const { status } = await client.call('GET', `/v1/subscriptions/${id}`);
  const { data } = await client.must<{ data: unknown[] }>('GET', `/v1/subscriptions?q=${id}`);
  expect(data).toHaveLength(status === 200 ? 1 : 0);
  return status === 200;
}

describe('a webhook with topics', () => {
  it.each([
    {},
    { topic: BILLS, topics: [ORDERS] },
    { topics: [] },
    { topics: null },
    { topics: ORDERS },
    { topics: [1] },
    { topics: 'portal' },
    { topics: [BILLS], kind: 'queue', webhook: null },
    { topics: [BILLS], start: { offsets: { 0: 0 } } },
  ])('cannot have %j', (more) => expect(create(more)).rejects.toThrow('TOPICS_INVALID'));

  it('obeys the rules of each topic', async () => {
    await expect(create({ topics: [BILLS, STRICT], tenant: undefined })).rejects.toThrow(
      'TENANT_REQUIRED',
    );
    await expect(create({ topics: [BILLS, 'none'] })).rejects.toThrow('TOPIC_NOT_FOUND');
    const { call } = await create({ topics: [BILLS, STRICT], allTenants: true });
    await expect(call('PATCH', { allTenants: false })).rejects.toThrow('TENANT_REQUIRED');
    const { name } = await app.createTopic({ openToTenants: false });
    const internal = await create({ topics: [name] });
    const wider = { topics: [name, BILLS], tenant: undefined };
    await expect(internal.call('PATCH', wider)).rejects.toThrow('TENANT_REQUIRED');
  });

  it('gets one revision in each topic for each change, and none for a repeat', async () => {
    const { id, call, stored } = await create({ topic: ORDERS, allTenants: true });
    await call('PATCH', { topics: [ORDERS, BILLS] });
    await call('PUT', { ...hook, topics: [BILLS, ORDERS], allTenants: true });
    expect(await app.client.must('GET', `/v1/subscriptions?topic=${BILLS}&q=${id}`)).toMatchObject({
      data: [{ id }],
    });
    await call('PATCH', { filter: { exact: { type: 'a' } } });
    expect(await call('PATCH', { topics: [BILLS] })).toMatchObject({
      topic: BILLS,
      topics: [BILLS],
    });
    const numbers = [1, 2, 3, 4].map((number) => ({ number }));
    expect(await stored()).toMatchObject({
      version: 4,
      filters: numbers,
      topics: [
        { topic: ORDERS, revisions: [{}, {}, {}, { number: 4, isRemoved: true }] },
        { topic: BILLS, revisions: numbers.slice(1) },
      ],
    });
  });

  it('is hidden from a key that lacks one of its past, present or future topics', async () => {
    const { id, call } = await create({ topics: [BILLS, ORDERS], tenant: 'acme' });
    expect(await reaches([BILLS, ORDERS], id)).toBe(true);
    expect(await reaches([BILLS], id)).toBe(false);
    await call('PATCH', { topics: [BILLS] });
    expect(await reaches([BILLS], id)).toBe(false);
    await expect(call('PATCH', { topics: 'portal' })).rejects.toThrow('TOPICS_INVALID');
    const follower = await create({ topics: 'portal', tenant: 'acme' });
    expect(await reaches([BILLS], follower.id)).toBe(false);
  });

  it.each([
    [[BILLS, ORDERS], 'AUTH.TOPIC_FORBIDDEN'],
    ['portal', 'AUTH.KEY_LIMITED'],
  ])('cannot get %j from a limited key', async (topics, code) => {
    const { id, path } = await create({ topic: BILLS, tenant: 'acme' });
    const json = { ...hook, topics, tenant: 'acme' };
    await expect(
      app.as({ topics: [BILLS] }).must('POST', '/v1/subscriptions', { json }),
    ).rejects.toThrow(code);
    for (const rights of [{ topics: [BILLS] }, { subscriptions: [id] }])
      await expect(app.as(rights).must('PATCH', path, { json })).rejects.toThrow(code);
  });

  it('follows the portal at the offsets of the catalog, whenever it learns of them', async () => {
    const { stored } = await create({ topics: 'portal', tenant: 'acme' });
    const late = await app.createTopic();
    for (const [portal, offset, entry] of [
      [true, 5, { start: { 0: 5 } }],
      [false, 7, { revisions: [{}, { from: { 0: 7 }, isRemoved: true }] }],
      [true, 9, { revisions: [{}, {}, { from: { 0: 9 } }] }],
    ] as const) {
      const portalBoundary = {
        kafkaTopicId: late.kafkaTopicId,
        offsets: { 0: offset },
        leaderEpochs: {},
      };
      app.apply(topicsState, late.uid, { ...late, portal, portalBoundary });
      await untilMatches(stored, { topics: [{ topicUid: bills.uid }, entry] });
      expect((await store.countByTopic(late.uid)) > 0).toBe(portal);
    }
  });

  it("is open to a tenant's key that has all of its topics and cannot change it", async () => {
    const { id, path, call } = await create({ topics: 'portal', tenant: 'acme' });
    const { currentTopics: topics } = (await call('GET')) as { currentTopics: string[] };
    const finds = async (rights: Parameters<typeof app.as>[0]) => {
      const client = app.as({ tenant: 'acme', topics, scopes: ['operate'], ...rights });
      const list = await client.must<{ data: object[] }>('GET', `/v1/subscriptions?q=${id}`);
      return [(await client.call('GET', path)).status, list.data.length];
    };
    expect(await finds({})).toEqual([200, 1]);
    expect(await finds({ scopes: ['operate', 'manage'] })).toEqual([404, 0]);
    expect(await finds({ topics: [...topics.slice(1), 'other'] })).toEqual([404, 0]);
    expect(await finds({ tenant: 'globex' })).toEqual([404, 0]);
    expect(await finds({ tenant: null })).toEqual([404, 0]);
  });

  it('holds a key without its topics to the periods in which it had them', async () => {
    const { id, path, call } = await create({ topics: 'portal', tenant: 'acme' });
    const late = await app.createTopic();
    const { name: topic, kafkaTopicId } = late;
    const portalBoundary = { kafkaTopicId, offsets: { 0: 5 }, leaderEpochs: {} };
    app.apply(topicsState, late.uid, { ...late, portal: true, portalBoundary });
    await untilMatches(() => call('GET'), { currentTopics: expect.arrayContaining([topic]) });
    const limited = app.as({ subscriptions: [id] });
    await expect(limited.must('PATCH', path, { json: { topics: [topic] } })).rejects.toThrow(
      'TOPIC_FORBIDDEN',
    );
    const seek = { json: { topic, to: 'earliest' } };
    await expect(limited.must('POST', `${path}/seek`, seek)).rejects.toThrow('before the webhook');

    const kinds = app.app.get(DeliveryKinds, { strict: false });
    const ask = jest.spyOn(kinds, 'ask').mockRejectedValue(new OperationNotFound('none'));
    await app.client.call('POST', `${path}/seek`, seek);
    await limited.call('POST', `${path}/seek`, { json: { topic: BILLS, to: 'earliest' } });
    const json = { events: [{ topic, partition: 0, offset: 0 }] };
    for (const client of [limited, app.client])
      await client.call('POST', `${path}/resend`, { json });
    const requests = ask.mock.calls.map(([, , request]) => request);
    ask.mockRestore();
    expect(requests).toMatchObject([{ topic }, { topic: BILLS }, { subscribedOnly: true }, json]);
    expect(requests[3]).not.toHaveProperty('subscribedOnly');
  });

  it('keeps its last topic from deletion until the portal has another', async () => {
    const offered = app.app.get(SubscriptionTopics, { strict: false }).ofPortal();
    for (const { topic: name, topicUid: uid } of offered)
      app.apply(topicsState, uid, { ...bills, name, uid, portal: false });
    const only = await app.createTopic({ portal: true });
    const { call } = await create({ topics: 'portal', tenant: 'acme' });
    app.apply(topicsState, only.uid, { ...only, portal: false });
    await untilMatches(() => call('GET'), { currentTopics: [] });
    const users = async () => ({ count: await store.countByTopic(only.uid) });
    await untilMatches(users, { count: 1 });
    app.apply(topicsState, bills.uid, bills);
    await untilMatches(users, { count: 0 });
    expect(await call('GET')).toMatchObject({ status: 'active', currentTopics: [BILLS] });
  });

  it('breaks only when its last topic is deleted', async () => {
    const [first, second] = [
      await app.createTopic({ name: uniqueName('a') }),
      await app.createTopic({ name: uniqueName('b') }),
    ];
    const { id, call } = await create({ topics: [first.name, second.name] });
    const unitOfWork = app.app.get<UnitOfWork>(unitOfWorkOf('subscriptions'), { strict: false });
    const dropTopic = app.app.get(DropTopic, { strict: false });
    await unitOfWork.run((tx) => dropTopic.begin(tx, second.uid));
    expect(await call('GET')).toMatchObject({ status: 'active', topics: [first.name] });
    expect(await reaches([first.name], id)).toBe(false);
    expect(await reaches([first.name, second.name], id)).toBe(true);
    await expect(call('PATCH', { topics: [first.name, second.name] })).rejects.toThrow(
      'TOPIC_NOT_FOUND',
    );
    await unitOfWork.run((tx) => dropTopic.begin(tx, first.uid));
    expect(await call('GET')).toMatchObject({ status: 'broken' });
  });
});
