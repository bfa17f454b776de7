import { jest } from '@jest/globals';
import { LogRequestInvalid, LogUnavailable } from '#kafka/client/log.errors.js';
import { withSession } from '#lib/database/session.js';
import { errorCode } from '#lib/errors/error-code.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { CatalogApp } from './catalog-app.js';

const LOCK_NOT_AVAILABLE = '55P03';
const outage = new LogUnavailable('Kafka is away.');

describe('after an interruption,', () => {
  let catalog: CatalogApp;

  beforeAll(async () => {
    catalog = await CatalogApp.start();
    catalog.answerSubscriptions(0);
  });
  afterEach(() => jest.restoreAllMocks());
  afterAll(() => catalog.stop());

  const call = (method: string, name: string, json?: unknown) =>
    catalog.client.call<Record<string, unknown> & { uid: string }>(method, `/v1/topics/${name}`, {
      json,
    });

  it.each(['before', 'after'] as const)(
    'PUT finishes the creation of a topic that failed %s the change in Kafka',
    async (when) => {
      const name = uniqueName('topic');
      catalog.breakNext('make', when, outage);
      expect((await call('PUT', name, { partitions: 2 })).status).toBe(503);
      expect((await call('GET', name)).status).toBe(404);
      const answer = await call('PUT', `${name}?adopt=false`, { partitions: 2 });
      expect(answer.status).toBe(201);
      expect(answer.body).toMatchObject({ managed: true, partitions: 2 });
    },
  );

  it('a topic that PUT has created again stays managed', async () => {
    const name = uniqueName('topic');
    await call('PUT', name);
    await catalog.log.admin.deleteTopic(name);
    catalog.breakNext('make', 'after', outage);
    expect((await call('PUT', name)).status).toBe(503);
    expect((await call('PUT', name)).body).toMatchObject({ status: 'active', managed: true });
  });

  it('the next start finishes the creation of a topic', async () => {
    const name = uniqueName('topic');
    catalog.breakNext('make', 'after', outage);
    expect((await call('PUT', name)).status).toBe(503);
    await catalog.restart();
    catalog.answerSubscriptions(0);
    const answer = await eventually(
      () => call('GET', name),
      ({ status }) => status === 200,
    );
    expect(answer.body['managed']).toBe(true);
    await catalog.topicKnown(answer.body.uid, (state) => state?.name === name);
  });

  it('a topic that Kafka rejected can be created again', async () => {
    const name = uniqueName('topic');
    catalog.breakNext('make', 'before', new LogRequestInvalid('Kafka says no.'));
    expect((await call('PUT', name)).status).toBe(400);
    const id = (await catalog.log.admin.createTopic({ name, partitions: 1 })).id;
    expect((await call('PUT', name)).body).toMatchObject({ managed: false, kafkaTopicId: id });
  });

  it('a topic that Kafka refuses to delete leaves the catalog, and can be adopted', async () => {
    const name = uniqueName('topic');
    await call('PUT', name);
    catalog.breakNext('remove', 'before', new LogRequestInvalid('Kafka says no.'));
    expect(await call('DELETE', `${name}?data=delete`)).toMatchObject({
      status: 400,
      body: { detail: expect.stringContaining('its records stay in Kafka') },
    });
    expect((await call('PUT', name)).body).toMatchObject({ managed: false });
  });

  it('a different topic that another program created meanwhile is adopted', async () => {
    const name = uniqueName('topic');
    catalog.breakNext('make', 'before', outage);
    await call('PUT', name, { partitions: 2 });
    await catalog.log.admin.createTopic({ name, partitions: 5 });
    await catalog.reconcile();
    expect((await call('GET', name)).body).toMatchObject({ managed: false, partitions: 5 });
  });

  it.each(['before', 'after'] as const)(
    'reconciliation finishes the deletion of a topic that failed %s the change in Kafka',
    async (when) => {
      const name = uniqueName('topic');
      const { uid } = (await call('PUT', name)).body;
      catalog.breakNext('remove', when, outage);
      expect((await call('DELETE', `${name}?data=delete`)).status).toBe(503);
      expect((await call('GET', name)).status).toBe(404);
      await catalog.topicKnown(uid, (state) => state === undefined);
      await catalog.reconcile();
      expect(await catalog.log.admin.describeTopic(name)).toBeUndefined();
      expect((await call('DELETE', `${name}?data=delete`)).status).toBe(404);
    },
  );

  it('PUT finishes the deletion of a topic and creates a new one', async () => {
    const name = uniqueName('topic');
    const { uid, kafkaTopicId } = (await call('PUT', name)).body;
    catalog.breakNext('remove', 'before', outage);
    await call('DELETE', `${name}?data=delete`);
    const again = await call('PUT', name);
    expect(again.status).toBe(201);
    expect(again.body.uid).not.toBe(uid);
    expect(again.body['kafkaTopicId']).not.toBe(kafkaTopicId);
  });

  it('a deletion does not affect a topic that another program created meanwhile', async () => {
    const name = uniqueName('topic');
    await call('PUT', name);
    catalog.breakNext('remove', 'after', outage);
    await call('DELETE', `${name}?data=delete`);
    const { id } = await catalog.log.admin.createTopic({ name, partitions: 1 });
    await catalog.reconcile();
    expect((await catalog.log.admin.describeTopic(name))?.id).toBe(id);
    expect((await call('PUT', name)).body).toMatchObject({ managed: false, kafkaTopicId: id });
  });

  it('GET returns a change that Kafka had already executed', async () => {
    const name = uniqueName('topic');
    await call('PUT', name, { partitions: 1 });
    catalog.breakNext('change', 'after', outage);
    const growth = { partitions: 2, allowReorder: true };
    expect((await call('PUT', name, growth)).status).toBe(503);
    expect((await call('GET', name)).body['partitions']).toBe(2);
  });

  // With ZooKeeper, Kafka mixes up the configs of two concurrent creations or changes of a topic.
  it('other processes are locked out while Kafka creates or changes a topic', async () => {
    const name = uniqueName('topic');
    const { admin } = catalog.log;
    const attempts: unknown[] = [];
    const lock = `SELECT FROM catalog.topics WHERE name = '${name}' FOR UPDATE NOWAIT`;
    const afterTryingToLock =
      <Arguments extends unknown[], Result>(send: (...values: Arguments) => Promise<Result>) =>
      async (...values: Arguments) => {
        const attempt = withSession(catalog.bed.database.url, (session) => session.query(lock));
        attempts.push(await attempt.catch(errorCode));
        return send(...values);
      };
    const [create, change] = [admin.createTopic.bind(admin), admin.setTopicConfigs.bind(admin)];
    const spies = [
      jest.spyOn(admin, 'createTopic').mockImplementation(afterTryingToLock(create)),
      jest.spyOn(admin, 'setTopicConfigs').mockImplementation(afterTryingToLock(change)),
    ];
    await call('PUT', name);
    await call('PUT', name, { retentionSeconds: 7_200 });
    for (const spy of spies) expect(spy).toHaveBeenCalled();
    expect(new Set(attempts)).toEqual(new Set([LOCK_NOT_AVAILABLE]));
  });

  it('concurrent PUTs with the same name create one topic', async () => {
    const name = uniqueName('topic');
    const answers = await Promise.all(Array.from({ length: 4 }, () => call('PUT', name)));
    const settled = answers.filter(({ status }) => status !== 503);
    expect(settled.length).toBeGreaterThan(0);
    expect(new Set(settled.map(({ body }) => body.uid)).size).toBe(1);
    expect(settled.every(({ body }) => body['managed'])).toBe(true);
  });
});
