import { jest } from '@jest/globals';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { requestClientOf } from '#kafka/transport/tokens.js';
import { RequestTimedOut } from '#kafka/transport/transport.errors.js';
import { CheckHealth } from '#kits/subscriptions/use-cases/check-health.js';
import { CountUndelivered } from '#kits/subscriptions/use-cases/count-undelivered.js';
import { ReadBacklogs } from '#kits/subscriptions/use-cases/read-backlogs.js';
import type { KeyState } from '#model/access/key-state.js';
import type { ReportLists } from '#model/deliveries/attempt-report.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { ReportListeners } from '#modules/activity/attempts/persistence/report-listeners.js';
import type { Overview } from '#modules/activity/counters/use-cases/get-overview.js';
import type { Point } from '#modules/activity/counters/use-cases/get-series.js';
import type { SubscriptionList } from '#modules/activity/counters/use-cases/list-subscription-figures.js';
import type { TopicList } from '#modules/activity/counters/use-cases/list-topic-figures.js';
import { SampleEachMinute } from '#modules/activity/counters/use-cases/sample-each-minute.js';
import { SampleTopics } from '#modules/activity/counters/use-cases/sample-topics.js';
import type { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';
import { subscribe } from './subscribe.js';

const overview = (client: MillraceClient) => client.must<Overview>('GET', '/v1/activity/overview');
const series = async (client: MillraceClient, query = '') =>
  (await client.must<{ data: Point[] }>('GET', `/v1/activity/series?${query}`)).data;
const totals = async (client: MillraceClient, query = '') => {
  const points = await series(client, query);
  return (['published', 'delivered'] as const).map((field) =>
    points.reduce((sum, point) => sum + point[field], 0),
  );
};
const subscriptionList = (client: MillraceClient, query: string) =>
  client.must<SubscriptionList>('GET', `/v1/activity/subscriptions?${query}`);
const topicList = (client: MillraceClient, query = '') =>
  client.must<TopicList>('GET', `/v1/activity/topics?${query}`);
const counts = (
  { uid, topicUid, tenant }: SubscriptionState,
  delivered: number,
  durations: number[] = [],
) => ({ subscriptionUid: uid, topicUid, tenant, delivered, failed: 1, deadLettered: 0, durations });

describe('counters', () => {
  let app: ModuleApp;
  let database: DataSource;

  beforeAll(async () => {
    const bed = await testBed();
    app = new ModuleApp(await startModules(bed, ['activity', 'streams']), bed);
    database = app.app.get(getDataSourceToken('activity'));
    // The tests decide when a minute is sampled.
    await app.app.get(SampleEachMinute)['task'].stop();
  });
  afterAll(async () => {
    await app.stop();
    await app.bed.database.drop();
  });

  const as = (rights: Partial<KeyState>) => app.client.as(app.createKey(rights).key);
  const report = (lists: ReportLists, at = Date.now()) =>
    app.app
      .get(ReportListeners)
      .notify(database.manager, [{ reporter: 'a', sequence: 1, at, ...lists }]);
  const produce = ({ name }: TopicState, length: number) =>
    app.log.publisher.publish(
      name,
      Array.from({ length }, (_, index) => ({
        key: null,
        value: null,
        headers: [],
        partitionBy: Buffer.of(index),
      })),
    );
  /** Takes two samples at once, like two processes. The first round may lose to an older sample. */
  async function sampleTopics(): Promise<void> {
    for (let round = 0; round < 2; round += 1)
      await eventually(
        () => Promise.allSettled([1, 2].map(() => app.app.get(SampleTopics).execute())),
        (results) => results.every(({ status }) => status === 'fulfilled'),
      );
  }
  async function sampleMinute(): Promise<void> {
    await database.query(`DELETE FROM lag_samples`);
    await database.query(`UPDATE counters SET backlog = 0 WHERE backlog > 0`);
    await Promise.all([1, 2].map(() => app.app.get(SampleEachMinute).execute()));
  }
  const backlogOf = async (query: string) =>
    (await series(app.client, query)).findLast(({ backlog }) => backlog !== null)?.backlog;

  it("count a foreign producer's events once, from the adoption", async () => {
    const topic = await app.createTopic({ managed: false, partitions: 3 });
    await produce(topic, 20);
    await sampleTopics();
    await produce(topic, 7);
    await sampleTopics();
    expect(await totals(app.client, `topic=${topic.name}`)).toEqual([7, 0]);
  });

  it('store no sample without a change, and still count the next events in full', async () => {
    const topic = await app.createTopic();
    await sampleTopics();
    await database.query(`UPDATE topic_sample SET at = at - 86400000`);
    const stored = await database.query<unknown>('TABLE topic_sample');
    await sampleMinute();
    expect(await database.query('TABLE topic_sample')).toEqual(stored);
    await produce(topic, 7);
    await sampleTopics();
    expect(await totals(app.client, `topic=${topic.name}`)).toEqual([7, 0]);
  });

  it('spread the events of an outage of Kafka over its minutes', async () => {
    const topic = await app.createTopic();
    await sampleTopics();
    // The backlog was sampled a moment ago, but the topics last ten minutes ago.
    await sampleMinute();
    await database.query(`UPDATE topic_sample SET at = at - 86400000`);
    app.app.get(SampleTopics)['sampledAt'] -= 600_000;
    await produce(topic, 100);
    await sampleTopics();
    const published = (await series(app.client, `topic=${topic.name}`)).map((at) => at.published);
    expect(published.reduce((sum, each) => sum + each)).toBe(100);
    expect(Math.max(...published)).toBeLessThanOrEqual(11);
  });

  it('show each key only what it may see', async () => {
    const [one, two] = await Promise.all([app.createTopic(), app.createTopic()]);
    const blue = subscribe(app, one, { tenant: 'blue', status: 'paused' });
    const red = subscribe(app, one, { tenant: 'red', status: 'paused' });
    const far = subscribe(app, two, { tenant: 'blue', status: 'paused' });
    await produce(one, 5);
    await sampleTopics();
    await report({
      subscriptions: [counts(blue, 1), counts(red, 10), counts(far, 100)],
      published: [{ topicUid: one.uid, tenant: 'blue', events: 2 }],
    });
    const views: [Partial<KeyState>, number[], SubscriptionState[]][] = [
      [{ tenant: 'blue' }, [2, 101], [blue, far]],
      [{ tenant: '' }, [0, 0], []],
      [{ topics: [one.name] }, [5, 11], [blue, red]],
      [{ topics: [one.name], tenant: 'red' }, [0, 10], [red]],
      [{ subscriptions: [red.id] }, [0, 10], [red]],
      [{ subscriptions: [red.id, far.id], tenant: 'blue' }, [0, 100], [far]],
      [{ subscriptions: [red.id, far.id], topics: [one.name] }, [5, 10], [red]],
    ];
    for (const [rights, figures, seen] of views) {
      const { published, delivered, unhealthy } = await overview(as(rights));
      expect([rights, [published, delivered], await totals(as(rights))]).toEqual([
        rights,
        figures,
        figures,
      ]);
      expect(unhealthy.data.map(({ id }) => id)).toEqual(seen.map(({ id }) => id));
    }
    expect(await totals(as({ tenant: 'blue' }), `subscription=${red.id}`)).toEqual([0, 0]);
    expect(await totals(as({ tenant: 'blue' }), `topic=${one.name}`)).toEqual([2, 1]);
    for (const query of [`topic=${one.name}`, `subscription=${blue.id}`])
      await expect(series(as({ subscriptions: [red.id] }), query)).rejects.toThrow(': 403');
  });

  it('merge the durations of a minute, and are deleted after 12 hours', async () => {
    const [state, now] = [subscribe(app, await app.createTopic()), Date.now()];
    await report({ subscriptions: [counts(state, 50, [50])] }, now);
    await report({ subscriptions: [counts(state, 50, [0, 0, 0, 0, 50])] }, now);
    for (const hours of [11, 13])
      await report({ subscriptions: [counts(state, hours)] }, now - hours * 3_600_000);
    await sampleMinute();
    const points = await series(app.client, `subscription=${state.id}&rangeSeconds=43200`);
    expect(points.filter(({ delivered }) => delivered > 0)).toMatchObject([
      { delivered: 11, p50Seconds: null, backlog: null },
      { delivered: 100, p50Seconds: 0.001, p99Seconds: 0.0198 },
    ]);
    expect(
      await database.query(`SELECT FROM counters WHERE subject = $1`, [state.uid]),
    ).toHaveLength(2);
  });

  it('sort all subscriptions of a list by their figures, before they cut the page', async () => {
    const [topic, now] = [await app.createTopic(), Date.now()];
    const named = (id: string) => subscribe(app, topic, { id, status: 'paused' });
    const [busy, weak, old] = [named('a-busy'), named('c-weak'), named('d-old'), named('b-idle')];
    await report({ subscriptions: [counts(old, 500)] }, now - 13 * 3_600_000);
    await report({ subscriptions: [counts(busy, 4)] }, now - 600_000);
    await report({ subscriptions: [counts(weak, 1)] }, now - 1_000);
    await report({ subscriptions: [counts(busy, 4), counts(weak, 0)] }, now);
    // A late report of another process, and the deletion of old counters, change no last delivery.
    await report({ subscriptions: [counts(busy, 1)] }, now - 5_000);
    await sampleMinute();
    const list = (query: string) => subscriptionList(app.client, `topic=${topic.name}&${query}`);
    const ids = async (sort: string) => {
      const first = await list(`sort=${sort}&order=desc&limit=1`);
      const rest = await list(`sort=${sort}&order=desc&cursor=${first.nextCursor}`);
      return [...first.data, ...rest.data].map(({ id }) => id);
    };
    expect(await ids('delivered')).toEqual(['a-busy', 'c-weak', 'b-idle', 'd-old']);
    expect(await ids('errorRate')).toEqual(['c-weak', 'a-busy', 'b-idle', 'd-old']);
    expect(await ids('lastDelivery')).toEqual(['a-busy', 'c-weak', 'd-old', 'b-idle']);
    const { data, total } = await list('q=BUSY&health=paused');
    const lastDeliveredAt = new Date(now).toISOString();
    expect([total, data]).toMatchObject([1, [{ delivered: 9, errorRate: 0.25, lastDeliveredAt }]]);
    expect(data[0]!.trend).toHaveLength(20);
    expect(data[0]!.trend.reduce((sum, events) => sum + events)).toBe(9);
  });

  it("list no figure for a tenant that counts others' events", async () => {
    const [topic, empty] = await Promise.all([app.createTopic(), app.createTopic()]);
    const own = subscribe(app, topic, { tenant: 'green', status: 'paused' });
    subscribe(app, topic, { tenant: 'black', status: 'paused' });
    await produce(topic, 5);
    await sampleTopics();
    await report({ published: [{ topicUid: topic.uid, tenant: 'green', events: 2 }] });
    const topics = [topic.name, empty.name];
    const [operator, tenant] = [as({ topics }), as({ topics, tenant: 'green' })];
    await eventually(
      () => subscriptionList(operator, 'tenant=green'),
      ({ data }) => data.length === 1 && data[0]!.backlog === 0 && data[0]!.undelivered!.isExact,
    );
    const { data } = await eventually(
      () => topicList(operator, 'sort=sizeBytes&order=desc'),
      (list) => list.data[0]!.sizeBytes! > 0,
    );
    expect(data).toMatchObject([
      { name: topic.name, published: 5, subscriptions: 2 },
      { name: empty.name, published: 0, subscriptions: 0 },
    ]);
    await eventually(
      () => subscriptionList(tenant, ''),
      (list) => list.total === 1 && list.data[0]!.id === own.id && list.data[0]!.backlog === 0,
    );
    expect((await topicList(tenant, 'sort=published&order=desc&limit=1')).data).toMatchObject([
      {
        name: topic.name,
        published: 2,
        subscriptions: 1,
        sizeBytes: null,
        portalBoundary: null,
        customerTransform: null,
      },
    ]);
  });

  it("keep others' events out of a subscription's health and plot", async () => {
    const topic = await app.createTopic({ partitions: 1 });
    await produce(topic, 5);
    const [all, tenants] = [null, 'grey'].map((tenant) =>
      subscribe(app, topic, { tenant, status: 'paused' }),
    );
    const losses = async () => {
      await app.app.get(CheckHealth).execute();
      const { data } = await subscriptionList(app.client, `topic=${topic.name}&sort=backlog`);
      return data.map(({ health }) => health?.losesAt);
    };
    expect(await eventually(losses, (times) => times.some(Boolean))).toEqual([
      null,
      expect.any(String),
    ]);
    await sampleMinute();
    expect(await backlogOf(`subscription=${all!.id}`)).toBe(5);
    expect(await backlogOf(`subscription=${tenants!.id}`)).toBe(0);
  });

  it('do not call an earlier count of a compacted topic exact', async () => {
    const [plain, compacted] = [await app.createTopic(), await app.createTopic()];
    for (const topic of [plain, compacted]) await produce(topic, 3);
    await app.log.admin.setTopicConfigs(compacted.name, { 'cleanup.policy': 'compact' });
    const states = [plain, compacted].map((topic) => subscribe(app, topic, { status: 'paused' }));
    const readings = await app.app.get(ReadBacklogs).execute(states);
    const count = async () =>
      (await app.app.get(CountUndelivered).execute(readings, 'operator')).map(
        ({ undelivered }) => undelivered,
      );
    await eventually(count, (found) => found.every(({ events }) => events === 3));
    expect((await count()).map(({ isExact }) => isExact)).toEqual([true, false]);
  });

  it('have the lag of thousands of streams, and name a module that is away', async () => {
    const topic = await app.createTopic({ partitions: 2 });
    await produce(topic, 3);
    const queue = subscribe(app, await app.createTopic(), { kind: 'queue' });
    for (let count = 0; count < 2_001; count += 1) subscribe(app, topic, { status: 'paused' });
    const client = app.app.get<RequestClient>(requestClientOf('activity'));
    const request = client.request.bind(client);
    jest
      .spyOn(client, 'request')
      .mockImplementation((contract, payload) =>
        contract.owner === 'queues'
          ? Promise.reject(new RequestTimedOut(contract.name, 1))
          : request(contract, payload),
      );
    expect(
      await eventually(() => sampleMinute().then(() => backlogOf(`topic=${topic.name}`)), Boolean),
    ).toBe(6_003);
    expect(await backlogOf(`subscription=${queue.id}`)).toBeUndefined();
    const ofTenant = await series(as({ tenant: 'nobody' }), `topic=${topic.name}`);
    expect(ofTenant.filter(({ backlog }) => backlog)).toEqual([]);
    const limited = as({ topics: [topic.name, queue.topic] });
    const { unhealthy, health, unavailable } = await eventually(
      () => overview(limited),
      ({ lag }) => lag === 6_003,
    );
    expect([unhealthy.total, unhealthy.data.length, unhealthy.data[0]?.lag]).toEqual([
      2_001, 10, 3,
    ]);
    expect(health).toMatchObject({ paused: 2_001, healthy: 0 });
    expect(unavailable).toContain('queue');
    expect(await subscriptionList(limited, 'kind=queue')).toMatchObject({
      data: [{ id: queue.id, health: null, backlog: null }],
      unavailable: ['queue'],
    });
  });
});
