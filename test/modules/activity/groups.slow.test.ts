import { jest } from '@jest/globals';
import type { Admin, Consumer } from 'kafkajs';
import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { ClusterInspector } from '#kafka/client/inspect/cluster-inspector.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { GroupView } from '#modules/activity/groups/domain/group-view.js';
import { SampleGroups } from '#modules/activity/groups/use-cases/sample-groups.js';
import { uniqueName } from '../../support/client.js';
import { commitWithoutMember, foreignKafka, stuckConsumer } from '../../support/kafka-groups.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';
import { notificationsAbout } from '../../support/notifications.js';
import { openTransaction } from '../../support/open-transaction.js';
import { produce } from '../../support/produce.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { subscribe } from './subscribe.js';

// group-progress.spec.ts has the rules of each state.
describe('consumer groups, watched by two processes', () => {
  const alerts = uniqueName('alerts');
  const consumers: Consumer[] = [];
  let apps: ModuleApp[];
  let app: ModuleApp;
  let admin: Admin;

  beforeAll(async () => {
    const bed = await testBed();
    const notifications = { topic: alerts, groupStuckSeconds: 2 };
    const start = async () =>
      new ModuleApp(await startModules(bed, ['activity', 'streams'], { notifications }), bed);
    apps = [await start(), await start()];
    app = apps[0]!;
    await createTopic({ name: alerts });
    admin = foreignKafka([bed.broker]).admin();
    await admin.connect();
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await Promise.all(consumers.splice(0).map((consumer) => consumer.disconnect()));
  });
  afterAll(async () => {
    await Promise.all([admin.disconnect(), ...apps.map((each) => each.stop())]);
    await app.bed.database.drop();
  });

  async function createTopic(rules: Partial<TopicState> = {}): Promise<TopicState> {
    const topic = await app.createUnregisteredTopic(rules);
    for (const each of apps) each.apply(topicsState, topic.uid, topic);
    return topic;
  }

  const publish = (topic: string, count = 1, headers = {}) =>
    produce(
      [app.bed.broker],
      topic,
      Array.from({ length: count }, () => ({ value: '{}', headers })),
    );

  /** A member of a group that has committed `offset`, and stays there. */
  async function join(topic: string, offset: number, id = uniqueName('service')) {
    const consumer = await stuckConsumer(foreignKafka([app.bed.broker]), id, topic, [offset]);
    consumers.push(consumer);
    const commit = (next: number, to = topic) =>
      consumer.commitOffsets([{ topic: to, partition: 0, offset: String(next) }]);
    return { id, consumer, commit };
  }

  const list = (query: string, client = app.client) =>
    client.must<{ data: GroupView[] }>('GET', `/v1/activity/groups?${query}`);
  const untilListed = (topic: string, ...data: object[]) =>
    untilMatches(() => list(`topic=${topic}`), { data });
  const notified = async (subject: string) =>
    (await notificationsAbout(app.client, alerts, subject)).map(({ event }) => event);
  const metrics = () => app.app.get(MetricsRegistry, { strict: false }).metrics();
  const inOverview = async (id: string, client = app.client) => {
    const overview = await client.must<{ unhealthyGroups: { data: GroupView[] } }>(
      'GET',
      '/v1/activity/overview',
    );
    return overview.unhealthyGroups.data.filter((each) => each.id === id);
  };
  const linesAt = async (topic: string, offset: number, client = app.client) =>
    (await client.must('GET', `/v1/topics/${topic}/events/0/${offset}/deliveries`))['groups'];

  /** Leaves no trouble behind that would fill the overview's list. */
  const forget = (topic: TopicState) =>
    apps.forEach((each) => each.apply(topicsState, topic.uid, null));

  it('finds a stuck group with its event, and tells of it once', async () => {
    const { name: topic } = await createTopic();
    await publish(topic, 3);
    const [stuck, well] = [
      await join(topic, 1, uniqueName('a')),
      await join(topic, 3, uniqueName('b')),
    ];
    const stoppedAt = [{ partition: 0, offset: 1 }];
    await untilListed(
      topic,
      { id: stuck.id, state: 'stuck', members: 1, lag: 2, stoppedAt },
      { id: well.id, state: 'healthy', members: 1, lag: 0, lagSeconds: 0 },
    );
    const [shown] = await inOverview(stuck.id);
    expect(shown!.lagSeconds).toBeGreaterThanOrEqual(2);
    expect(await inOverview(well.id)).toEqual([]);
    expect(await linesAt(topic, 1)).toEqual([
      { id: stuck.id, state: 'stopped' },
      { id: well.id, state: 'passed' },
    ]);
    const labels = `group="${stuck.id}",topic="${topic}"`;
    expect(await metrics()).toContain(`millrace_consumer_group_trouble{${labels},state="stuck"} 1`);
    expect(await metrics()).toContain(`millrace_consumer_group_lag_events{${labels}} 2`);

    await stuck.commit(3);
    await untilMatches(
      () => notified(stuck.id),
      [
        { type: 'millrace.group.stuck', data: { group: stuck.id, topic, stoppedAt } },
        { type: 'millrace.group.recovered' },
      ],
    );
    expect(await notified(well.id)).toEqual([]);
  });

  it("raises nothing for a transaction's marker or an abandoned group, but for one that a queue names", async () => {
    const [topic, other] = [await createTopic(), await createTopic()];
    await (await openTransaction(topic.name)).commit();
    await commitWithoutMember(app.bed.broker, uniqueName('a-abandoned'), topic.name, 0n);
    await join(topic.name, 1, uniqueName('b-marker'));
    const quiet = [
      { state: 'inactive', lag: 2 },
      { state: 'healthy', lag: 0 },
    ];
    await untilListed(topic.name, ...quiet);
    // A group that joins later gets stuck, so the others have had their time.
    const named = uniqueName('named');
    const queue = { kind: 'queue', status: 'paused', settings: { consumerGroup: named } };
    const { uid } = subscribe(app, other, queue as Partial<SubscriptionState>);
    subscribe(apps[1]!, other, { ...queue, uid } as Partial<SubscriptionState>);
    await publish(other.name);
    await join(other.name, 0, named);
    await untilMatches(() => notified(named), [{ type: 'millrace.group.stuck' }]);
    expect(await list(`topic=${topic.name}`)).toMatchObject({ data: quiet });
    forget(other);
    // No process delivers queues, and the overview would wait for one.
    for (const each of apps) each.apply(subscriptionsState, uid, null);
  });

  it('tells a group without members from a stuck one, and forgets it when Kafka does', async () => {
    const { name: topic } = await createTopic();
    const { id, consumer } = await join(topic, 0);
    await untilListed(topic, { members: 1 });
    await consumer.disconnect();
    await untilListed(topic, { members: 0, state: 'healthy' });
    await publish(topic);
    await untilMatches(() => notified(id), [{ type: 'millrace.group.no-members' }]);
    await admin.deleteGroups([id]);
    await untilListed(topic);
    expect(await inOverview(id)).toEqual([]);
    await untilMatches(() => notified(id), [{}, { type: 'millrace.group.recovered' }]);
  });

  it('raises nothing in a topic from which a running group has unsubscribed', async () => {
    const [former, present] = [await createTopic(), await createTopic()];
    const { id, consumer } = await join(former.name, 0);
    await untilListed(former.name, { members: 1 });
    await consumer.disconnect();
    await join(present.name, 0, id);
    await untilListed(former.name, { state: 'inactive' });
    expect(await notified(id)).toEqual([]);
  });

  it('takes the reset that kafkajs commits after a loss for no recovery', async () => {
    const topic = await createTopic();
    await publish(topic.name, 3);
    const { id, consumer } = await join(topic.name, 1);
    await untilListed(topic.name, { state: 'stuck', lag: 2 });
    await consumer.disconnect();
    await commitWithoutMember(app.bed.broker, id, topic.name, -2n);
    await publish(topic.name);
    await untilListed(topic.name, { state: 'no-members', lag: 3, stoppedAt: [{ offset: 1 }] });
    expect(await inOverview(id)).toHaveLength(1);
    forget(topic);
  });

  it('keeps a muted group out of all alarms, and raises them when it is unmuted', async () => {
    const topic = await createTopic();
    const { id } = await join(topic.name, 0);
    await untilListed(topic.name, { muted: false });
    await apps[1]!.client.must('POST', `/v1/activity/groups/${id}/mute`);
    await publish(topic.name);
    await untilListed(topic.name, { state: 'stuck', muted: true });
    expect(await inOverview(id)).toEqual([]);
    expect(await metrics()).not.toContain(`_trouble{group="${id}"`);
    const unmutedAt = Date.now();
    await app.client.must('POST', `/v1/activity/groups/${id}/unmute`);
    await untilMatches(() => notified(id), [{ type: 'millrace.group.stuck' }]);
    const [{ time }] = (await notified(id)) as unknown as [{ time: string }];
    expect(Date.parse(time)).toBeGreaterThanOrEqual(unmutedAt);
    await untilMatches(() => app.client.must('GET', `/v1/activity/audit?subject=${id}`), {
      data: [{ action: 'group.unmuted' }, { action: 'group.muted' }],
    });
    expect(await app.client.call('POST', '/v1/activity/groups/misspelt/mute')).toMatchObject({
      status: 404,
      body: { code: 'GROUPS.NOT_WATCHED' },
    });
    forget(topic);
  });

  it('mutes by a pattern, also a group that appears later', async () => {
    const [topic, start] = [await createTopic(), uniqueName('preview')];
    const post = (name: string, verb: string) =>
      app.client.call('POST', `/v1/activity/groups/${name}/${verb}`);
    await post(`${start}-*`, 'mute');
    await publish(topic.name);
    const { id } = await join(topic.name, 0, `${start}-17`);
    await untilListed(topic.name, { state: 'stuck', muted: true });
    expect(await list(`topic=${topic.name}`)).toMatchObject({ mutedPatterns: [`${start}-*`] });
    expect((await post(id, 'unmute')).body).toMatchObject({ code: 'GROUPS.MUTED_BY_PATTERN' });
    expect(await notified(id)).toEqual([]);
    await post(`${start}-*`, 'unmute');
    await untilMatches(() => notified(id), [{ type: 'millrace.group.stuck' }]);
    forget(topic);
  });

  it('ends the alarm when somebody deletes the topic in Kafka', async () => {
    const topic = await createTopic();
    await publish(topic.name);
    const { id } = await join(topic.name, 0);
    await untilMatches(() => notified(id), [{ type: 'millrace.group.stuck' }]);
    await admin.deleteTopics({ topics: [topic.name] });
    await untilMatches(() => notified(id), [{}, { type: 'millrace.group.recovered' }]);
    await untilListed(topic.name);
    expect(await inOverview(id)).toEqual([]);
  });

  it('counts the records of an added partition, and those behind an open transaction', async () => {
    const [grown, held] = [await createTopic(), await createTopic()];
    const partitions = grown.partitions + 1;
    await Promise.all([join(grown.name, 0), join(held.name, 0)]);
    await admin.createPartitions({ topicPartitions: [{ topic: grown.name, count: partitions }] });
    await produce([app.bed.broker], grown.name, [{ value: '{}', partition: partitions - 1 }]);
    const transaction = await openTransaction(held.name);
    const [unread, hidden] = ['No member reads partition', 'open transaction'].map(
      expect.stringContaining,
    );
    await untilListed(grown.name, { state: 'no-members', lag: 1, message: unread });
    await untilListed(held.name, { state: 'stuck', lag: 1, message: hidden });
    expect(await metrics()).toContain(`topic="${held.name}",state="stuck"} 1`);
    await transaction.commit();
    [grown, held].forEach(forget);
  });

  it('finds a new kafkajs service that crashes on a record from before its start', async () => {
    const topic = await createTopic();
    await publish(topic.name);
    const groupId = uniqueName('new');
    const consumer = foreignKafka([app.bed.broker]).consumer({
      groupId,
      retry: { restartOnFailure: async () => false },
      maxWaitTimeInMs: 50,
    });
    consumers.push(consumer);
    await consumer.connect();
    await consumer.subscribe({ topics: [topic.name], fromBeginning: true });
    // It spends most of its time in the group. kafkajs gives up at a TypeError.
    const fail = () => sleep(300).then(() => Promise.reject(new TypeError('No address.')));
    const crashes = new EventEmitter();
    consumer.on(consumer.events.CRASH, () => crashes.emit('crash'));
    const supervisor = { restarts: true };
    const supervising = (async () => {
      while (supervisor.restarts) {
        const crash = once(crashes, 'crash');
        await consumer.run({ eachMessage: fail });
        await crash;
      }
    })();
    try {
      await untilListed(topic.name, { state: 'stuck', stoppedAt: [{ partition: 0, offset: 0 }] });
      expect(await linesAt(topic.name, 0)).toEqual([{ id: groupId, state: 'stopped' }]);
    } finally {
      supervisor.restarts = false;
      await supervising;
    }
    forget(topic);
  });

  it("shows a key only its topics' groups, and a tenant's key none", async () => {
    const [open, closed] = [await createTopic(), await createTopic()];
    const event = {
      ce_specversion: '1.0',
      ce_id: '1',
      ce_source: '/',
      ce_type: 't',
      ce_tenant: 'acme',
    };
    await publish(open.name, 1, event);
    const { id, commit } = await join(open.name, 0);
    await commit(0, closed.name);
    await untilListed(closed.name, { id });
    await untilListed(open.name, { state: 'stuck' });
    const limited = app.client.as(app.createKey({ topics: [open.name] }).key);
    expect(await list('', limited)).toMatchObject({ data: [{ id, topic: open.name }], total: 1 });
    expect(await linesAt(open.name, 0, limited)).toHaveLength(1);
    const path = `/v1/activity/groups/${id}`;
    const details = await limited.must('GET', path);
    expect(details).toMatchObject({ topicCount: 1, topics: [{ topic: open.name }], kafka: null });
    expect(JSON.stringify(details)).not.toContain(closed.name);
    await untilMatches(() => app.client.must('GET', path), {
      state: 'stuck',
      topics: [{ topic: open.name }, { topic: closed.name }],
      kafka: { members: [{ clientId: 'billing' }] },
    });
    expect((await limited.call('GET', `/v1/activity/groups?topic=${closed.name}`)).status).toBe(
      403,
    );
    const stream = subscribe(app, open);
    for (const rights of [
      { tenant: 'acme' },
      { subscriptions: [stream.id], topics: [open.name] },
    ]) {
      const client = app.client.as(app.createKey(rights).key);
      expect(await list('', client)).toMatchObject({ data: [] });
      expect((await client.call('GET', path)).status).toBe(404);
      expect(await inOverview(id, client)).toEqual([]);
      expect(await linesAt(open.name, 0, client)).toEqual([]);
    }
    forget(open);
  });

  it("hides Millrace's own groups unless asked, and those of other topics from all but admins", async () => {
    const [topic, other] = [await createTopic(), await app.createUnregisteredTopic()];
    const [own, foreign] = [
      await join(topic.name, 0, `${app.bed.prefix}queues`),
      await join(other.name, 0),
    ];
    const { id } = await join(topic.name, 0);
    await untilListed(topic.name, { id });
    const manager = app.client.as(app.createKey({ scopes: ['manage', 'inspect'] }).key);
    expect(await list(`q=${foreign.id}`, manager)).toMatchObject({ data: [] });
    expect((await manager.call('GET', `/v1/activity/groups/${foreign.id}`)).status).toBe(404);
    await untilMatches(() => list(`q=${foreign.id}`), {
      data: [{ topic: other.name, state: 'unknown', members: 1, lag: 0 }],
    });
    await untilMatches(() => list(`topic=${topic.name}&owner=millrace`, manager), {
      data: [{ id: own.id, owner: 'millrace', members: 1 }],
    });
    for (const each of apps) each.apply(topicsState, other.uid, other);
    await untilListed(other.name, { id: foreign.id, state: 'healthy' });
  });

  it('stores and announces a group whose id is markup with a NUL', async () => {
    const topic = await createTopic();
    await publish(topic.name);
    const { id } = await join(topic.name, 0, `${uniqueName('<@here>')}\0/ü`);
    await untilPasses(async () => {
      const { data } = await app.client.must<{ data: { event: { data: object } }[] }>(
        'GET',
        `/v1/topics/${alerts}/events?from=earliest`,
      );
      const text = expect.stringMatching(/^A consumer group \(topic/);
      expect(data.map(({ event }) => event.data)).toContainEqual(
        expect.objectContaining({ group: id, text }),
      );
    });
    forget(topic);
  });

  it('shows the stored groups while Kafka is away, and keeps those of a broker that does not answer', async () => {
    const { name: topic } = await createTopic();
    const { id } = await join(topic, 0);
    await untilListed(topic, { id });
    const reading = jest.spyOn(ClusterInspector.prototype, 'someGroups');
    reading.mockRejectedValue(new LogUnavailable('Away.'));
    const data = [{ id }];
    await untilMatches(() => list(`topic=${topic}`), {
      data,
      omissions: [expect.stringContaining('out of date')],
    });
    const omission = {
      part: 'groups',
      reason: 'unavailable',
      detail: 'Broker 2 is away.',
    } as const;
    reading.mockResolvedValue({ listed: [], groups: [], omissions: [omission], observedAt: '' });
    await untilMatches(() => list(`topic=${topic}`), { data, omissions: [omission.detail] });
    const sample = await app.app.get(SampleGroups, { strict: false }).reading.fresh();
    expect(sample!.groups.map((group) => group.id)).toContain(id);
  });
});
