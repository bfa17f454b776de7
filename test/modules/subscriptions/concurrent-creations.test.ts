import { jest } from '@jest/globals';

import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { SubscriptionStore } from '#modules/subscriptions/persistence/subscription.store.js';
import { DropTopic } from '#modules/subscriptions/use-cases/drop-topic.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { SubscriptionsApp } from './subscriptions-app.js';

let app: SubscriptionsApp;
let store: SubscriptionStore;
let unitOfWork: UnitOfWork;

beforeAll(async () => {
  app = await SubscriptionsApp.start();
  store = app.app.get(SubscriptionStore, { strict: false });
  unitOfWork = app.app.get(unitOfWorkOf('subscriptions'), { strict: false });
});
afterEach(() => void jest.restoreAllMocks());
afterAll(() => app.stop());

const create = (topics: readonly string[], id = uniqueName('hook')) =>
  app.client.call('PUT', `/v1/subscriptions/${id}`, {
    json: { topics, kind: 'webhook', webhook: { url: 'https://93.184.216.34/' } },
  });

const deleteTopic = (tx: UnitOfWorkTransaction, uid: string) =>
  app.app.get(DropTopic, { strict: false }).begin(tx, uid);

type Manager = UnitOfWorkTransaction['manager'];

/** Runs `work` in the next creation, after it has checked its topics. */
function beforeNextInsert(work: (manager: Manager) => Promise<unknown>): void {
  jest.spyOn(store, 'insert').mockImplementationOnce(async (manager, subscription) => {
    await work(manager);
    await store.insert(manager, subscription);
  });
}

const untilItBlocksAnother = (manager: Manager) =>
  eventually(
    () =>
      manager.query<unknown[]>(
        `SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))`,
      ),
    ({ length }) => length > 0,
  );

describe('the creation of a subscription', () => {
  it('does not wait for another one on its topic', async () => {
    const { name } = await app.createTopic();
    const statuses: number[] = [];
    const createOne = async () => statuses.push((await create([name])).status);
    beforeNextInsert(createOne);
    await createOne();
    expect(statuses).toEqual([201, 201]);
  });

  it('makes the deletion of its topic wait, which then breaks it', async () => {
    const { name, uid } = await app.createTopic();
    const id = uniqueName('hook');
    let deletion: Promise<void> | undefined;
    beforeNextInsert((manager) => {
      deletion = unitOfWork.run((tx) => deleteTopic(tx, uid));
      return untilItBlocksAnother(manager);
    });
    expect((await create([name], id)).status).toBe(201);
    await deletion;
    expect(await store.findById(id)).toMatchObject({ status: 'broken' });
  });

  it.each([0, 1])('waits for the deletion of its topic %i, and is then refused', async (index) => {
    const topics = [await app.createTopic(), await app.createTopic()];
    const deleted = topics[index]!;
    const { response } = await unitOfWork.run(async (tx) => {
      await deleteTopic(tx, deleted.uid);
      const creation = create(topics.map(({ name }) => name));
      await untilItBlocksAnother(tx.manager);
      return { response: creation };
    });
    expect((await response).body).toMatchObject({
      code: 'CATALOG.TOPIC_NOT_FOUND',
      detail: expect.stringContaining(deleted.name),
    });
  });
});

describe('creations that arrive together', () => {
  /** Holds each at its last wait before the transaction, until all are there. */
  async function createTogether(...wanted: (readonly [topic: string, id?: string])[]) {
    const held: (() => void)[] = [];
    jest.spyOn(TenantDirectory.prototype, 'current').mockImplementation(
      () =>
        new Promise((resolve) => {
          if (held.push(() => resolve(undefined)) === wanted.length) for (const go of held) go();
        }),
    );
    const webhook = { url: 'https://93.184.216.34/' };
    const responses = await Promise.all(
      wanted.map(([topic, id]) =>
        app.client.call('POST', '/v1/subscriptions', {
          json: { id, topic, kind: 'webhook', webhook },
        }),
      ),
    );
    return responses.map(({ status }) => status);
  }

  it('share a statement', async () => {
    const { name, uid } = await app.createTopic();
    const insert = jest.spyOn(store, 'insert');
    expect(await createTogether([name], [name], [name])).toEqual([201, 201, 201]);
    expect(insert).toHaveBeenCalledTimes(1);
    expect(await store.countByTopic(uid)).toBe(3);
  });

  it('do not all wait for a lock that one of them needs', async () => {
    const [{ name, uid }, other] = [await app.createTopic(), await app.createTopic()];
    const [blocked, free] = [uniqueName('hook'), uniqueName('hook')];
    await create([other.name], blocked);
    const { statuses } = await unitOfWork.run(async ({ manager }) => {
      await manager.query(`UPDATE subscriptions SET name = 'locked' WHERE id = $1`, [blocked]);
      const both = createTogether([name, blocked], [name, free]);
      await eventually(
        () => store.countByTopic(uid),
        (count) => count === 1,
      );
      return { statuses: both };
    });
    expect(await statuses).toEqual([409, 201]);
  });

  it('get only their own refusals', async () => {
    const [{ name, uid }, deleted] = [await app.createTopic(), await app.createTopic()];
    await unitOfWork.run((tx) => deleteTopic(tx, deleted.uid));
    const twice = [name, uniqueName('hook')] as const;
    const [free, gone, ...rivals] = await createTogether([name], [deleted.name], twice, twice);
    expect([free, gone, new Set(rivals)]).toEqual([201, 404, new Set([201, 409])]);
    expect(await store.countByTopic(uid)).toBe(2);
  });
});
