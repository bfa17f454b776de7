import { randomUUID } from 'node:crypto';

import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { batchHealthReported, webhookHealthReported } from '#kafka/contracts/health.contracts.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import { subscriptionDisabled } from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { healthLimits } from '#kits/subscriptions/domain/assess-health.js';
import { healthySince } from '#kits/subscriptions/domain/health.js';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import { CheckHealth } from '#kits/subscriptions/use-cases/check-health.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type { ReportedIncident } from '#model/publishing/incident.js';
import type { HealthReport } from '#model/subscriptions/health.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { healthIncidents } from '#modules/activity/notifications/domain/notification.js';
import { IncidentStore } from '#modules/activity/notifications/persistence/incident.store.js';
import { SendNotifications } from '#modules/activity/notifications/use-cases/send-notifications.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { expire } from '../../support/expire.js';
import { ModuleApp, startModules, testBed, topicState } from '../../support/module-app.js';
import { notificationsAbout } from '../../support/notifications.js';
import { auditLogTests, MAX_AUDIT_ENTRIES } from './audit-log.js';
import { subscribe } from './subscribe.js';

const time = (second: number) => new Date(Date.UTC(2026, 2, 1, 0, 0, second)).toISOString();
const recovered = ({ uid }: SubscriptionState, second: number): HealthReport => ({
  subscriptionUid: uid,
  at: time(second),
  health: healthySince(time(second)),
  alerts: ['recovered'],
});
const failing = (state: SubscriptionState, second: number): HealthReport => ({
  ...recovered(state, second),
  health: {
    ...healthySince(time(second)),
    state: 'failing',
    reason: 'endpoint',
    message: 'To https://example.com/?token=hush',
  },
  alerts: ['failing'],
  error: { code: 'WEBHOOKS.STATUS', status: 302 },
});

describe('notifications', () => {
  let app: ModuleApp;
  let orders: TopicState;
  let alerts: TopicState;

  beforeAll(async () => {
    const [bed, name] = [await testBed(), uniqueName('alerts')];
    app = new ModuleApp(
      await startModules(bed, ['activity', 'streams'], {
        notifications: { topic: name },
        audit: { maxEntries: MAX_AUDIT_ENTRIES },
      }),
      bed,
    );
    [orders, alerts] = await Promise.all([app.createTopic(), app.createTopic({ name })]);
  });
  afterAll(async () => {
    await app.stop();
    await app.bed.database.drop();
  });

  afterEach(() => void jest.restoreAllMocks());

  auditLogTests(() => app);

  const about = ({ id }: SubscriptionState) => notificationsAbout(app.client, alerts.name, id);
  const typesAbout = async (state: SubscriptionState) =>
    (await about(state)).map(({ event }) => event.type.split('.')[2]);

  /** Stores incidents, and lets two senders compete until none waits. */
  async function raise(...change: HealthReport[]): Promise<void> {
    const [store, sender] = [app.app.get(IncidentStore), app.app.get(SendNotifications)];
    await app.app.get<DataSource>(getDataSourceToken('activity')).transaction(async (manager) => {
      for (const each of change.flatMap(healthIncidents)) await store.add(manager, each);
    });
    await eventually(
      () => Promise.allSettled([sender.execute(), sender.execute()]).then(() => store.hasWaiting()),
      (waits) => !waits,
    );
  }

  it("follow from the domain events, without the receiver's words", async () => {
    const down = subscribe(app, orders, { kind: 'webhook', tenant: 'blue' });
    const [up, files] = [subscribe(app, orders), subscribe(app, orders, { kind: 'batch' })];
    await app.app.get<UnitOfWork>(unitOfWorkOf('streams')).run(async (tx) => {
      tx.publishEvent(webhookHealthReported, down.uid, failing(down, 1));
      tx.publishEvent(webhookHealthReported, up.uid, recovered(up, 1));
      tx.publishEvent(batchHealthReported, files.uid, failing(files, 1));
      tx.publishEvent(batchHealthReported, files.uid, recovered(files, 2));
    });
    const types = await eventually(
      () => Promise.all([down, up, files].map(typesAbout)),
      (all) => all.flat().length >= 4,
    );
    expect(types).toEqual([['failing'], ['recovered'], ['failing', 'recovered']]);
    const [first] = await about(down);
    expect(first!.event).toMatchObject({
      tenant: 'blue',
      partitionkey: down.id,
      data: {
        text: `Webhook ${down.id} (topic ${orders.name}) is failing: HTTP 302.`,
        health: { state: 'failing', reason: 'endpoint' },
      },
    });
    expect(JSON.stringify(first)).not.toContain('token=hush');
  });

  it.each([
    ['blue', 'of tenant blue '],
    ['<!channel>', ''],
  ])('name the tenant %s of an endpoint that has failed for too long', async (tenant, named) => {
    const down = subscribe(app, orders, { kind: 'webhook', tenant });
    const { uid, id, topic, kind } = down;
    const change = { status: 'disabled', reason: 'failing', at: time(1) } as const;
    await app.app.get<UnitOfWork>(unitOfWorkOf('streams')).run(async (tx) => {
      tx.publishEvent(subscriptionDisabled, uid, { uid, id, topic, kind, tenant, ...change });
    });
    const [first] = await eventually(
      () => about(down),
      ({ length }) => length > 0,
    );
    expect(first!.event.data).toMatchObject({
      text: `Webhook ${id} (topic ${topic}) ${named}is disabled. Its endpoint has failed for too long.`,
      tenant,
      health: { state: 'disabled', reason: 'failing' },
    });
  });

  it("tell of sources, and once a minute of each tenant's failed scheduled events", async () => {
    const [uid, id] = [randomUUID(), uniqueName('stripe')];
    const report = (type: ReportedIncident['type'], second: number, tenant: string | null) => {
      const reason = type === 'source.recovered' ? undefined : 'SOME.CODE';
      return { type, at: time(second), uid, id, topic: id, tenant, reason };
    };
    await app.app.get<UnitOfWork>(unitOfWorkOf('streams')).run(async (tx) => {
      for (const incident of [
        report('scheduled-event.failed', 1, 'blue'),
        report('scheduled-event.failed', 2, 'blue'),
        report('scheduled-event.failed', 3, 'red'),
        report('scheduled-event.failed', 61, 'blue'),
        report('schedule.failed', 121, null),
        report('schedule.failed', 122, null),
        report('source.refusing', 123, 'red'),
        report('source.recovered', 124, 'red'),
      ]) {
        tx.publishEvent(incidentReported, uid, incident);
      }
    });
    const all = await eventually(
      () => notificationsAbout(app.client, alerts.name, id),
      (list) => list.some(({ event }) => event.type === 'millrace.source.recovered'),
    );
    const failed = `Scheduled events of topic ${id} have failed: SOME.CODE.`;
    const once = new Map(all.map(({ messageId, event }) => [messageId, event]));
    expect([...once.values()].map(({ tenant, data }) => [tenant, data.text])).toEqual([
      ['blue', failed],
      ['red', failed],
      ['blue', failed],
      [undefined, `Schedule ${id} (topic ${id}) could not publish a run: SOME.CODE.`],
      ['red', `Source ${id} (topic ${id}) refuses requests: SOME.CODE.`],
      ['red', `Source ${id} (topic ${id}) accepts requests again.`],
    ]);
  });

  it('announce each loss of a stream without a reader once, like the log and the metrics', async () => {
    const warnings = jest.spyOn(Logger.prototype, 'warn');
    jest.replaceProperty(healthLimits, 'lostAfterMs', 0);
    jest.replaceProperty(healthLimits, 'alertEveryMs', 0);
    const topic = await app.createTopic({ partitions: 1 });
    const record = { key: null, value: null, headers: [], partitionBy: Buffer.of(0) };
    await app.log.publisher.publish(topic.name, [record, record, record]);
    const [unread, watched] = [subscribe(app, topic), subscribe(app, topic)];
    await app.client.must('POST', `/v1/streams/${watched.id}/tokens`, { json: {} });
    const streams = app.app.get<DataSource>(getDataSourceToken('streams'));
    await eventually(
      () => streams.query<unknown[]>(`TABLE watched`),
      ({ length }) => length > 0,
    );
    const losses = async (state: SubscriptionState) => {
      // Like two processes.
      await Promise.allSettled([1, 2].map(() => app.app.get(CheckHealth).execute()));
      return (await about(state)).flatMap(
        ({ event }) => /has lost up to \d/.exec(event.data.text) ?? [],
      );
    };
    await expire(topic.name, 2);
    await eventually(
      () => losses(unread),
      ({ length }) => length > 0,
    );
    await expire(topic.name, 3);
    const texts = await eventually(
      () => losses(unread),
      (all) => all.includes('has lost up to 1'),
    );
    expect([[...new Set(texts)], await losses(watched)]).toEqual([
      ['has lost up to 2', 'has lost up to 1'],
      [],
    ]);
    expect(
      warnings.mock.calls
        .map(String)
        .filter((text) => text.includes(`${unread.id} (topic ${topic.name}) has lost`)),
    ).toHaveLength(2);
    const metrics = await app.app.get(MetricsRegistry).metrics();
    expect(metrics).toContain(
      `gap_events_total{kind="stream",topic="${topic.name}",reason="expired"} 3`,
    );
    expect(metrics).toContain('millrace_subscriptions{kind="stream",health="paused"} 0');
  });

  it('announce a truncated log before a reader finds it, and not again when one does', async () => {
    jest.replaceProperty(healthLimits, 'lostAfterMs', 0);
    const topic = await app.createTopic({ partitions: 1 });
    const record = { key: null, value: null, headers: [], partitionBy: Buffer.of(0) };
    await app.log.publisher.publish(topic.name, [record]);
    const { leaderEpoch } = (await app.log.admin.describeTopic(topic.name))!.partitions[0]!;
    const state = subscribe(app, topic, { start: { 0: 5 }, startEpochs: { 0: leaderEpoch } });
    const [first] = await eventually(
      () => Promise.allSettled([app.app.get(CheckHealth).execute()]).then(() => about(state)),
      ({ length }) => length > 0,
    );
    expect(first!.event.data.text).toContain("has lost up to 4 events: Kafka's log was truncated.");
    const { manager } = app.app.get<DataSource>(getDataSourceToken('streams'));
    const gap = { reason: 'truncated', topicId: topic.kafkaTopicId, from: 1, to: 5 } as const;
    const gaps = [{ subscriptionUid: state.uid, gap }];
    await recordGaps(manager, [{ topic: topic.name, partition: 0, gaps }]);
    expect(
      await manager.query(`SELECT FROM new_gaps WHERE subscription_uid = $1`, [state.uid]),
    ).toEqual([]);
  });

  it('end with the newest state, in whichever order the change arrives', async () => {
    const state = subscribe(app, orders);
    await raise(recovered(state, 1), failing(state, 1), failing(state, 1));
    await raise(recovered(state, 3));
    await raise(failing(state, 2));
    expect(await typesAbout(state)).toEqual(['failing', 'recovered', 'recovered']);
  });

  it("are repeated with the same message id if Kafka's answer is lost", async () => {
    const state = subscribe(app, orders);
    const publish = app.log.publisher.publish.bind(app.log.publisher);
    let losses = 1;
    jest.spyOn(app.log.publisher, 'publish').mockImplementation(async (topic, records) => {
      const outcomes = await publish(topic, records);
      // The process also publishes requests and replies, at the start of each minute.
      const isLost = topic === alerts.name && losses-- > 0;
      return isLost ? outcomes.map(() => new LogUnavailable('No answer.')) : outcomes;
    });
    await raise(failing(state, 1));
    const ids = (await about(state)).map(({ messageId }) => messageId);
    expect(ids).toEqual([expect.stringMatching(/^msg_/), ids[0]]);
  });

  it('are not repeated while Kafka rejects those of another subscription', async () => {
    const [stuck, other] = [subscribe(app, orders), subscribe(app, orders)];
    const publish = app.log.publisher.publish.bind(app.log.publisher);
    let rejections = 3;
    jest
      .spyOn(app.log.publisher, 'publish')
      .mockImplementation(async (topic, records) =>
        topic === alerts.name && rejections-- > 0
          ? [new LogUnavailable('No leader.'), ...(await publish(topic, records.slice(1)))]
          : publish(topic, records),
      );
    await raise(failing(stuck, 1), failing(other, 2), recovered(stuck, 3));
    expect(await typesAbout(other)).toEqual(['failing']);
    expect((await typesAbout(stuck)).slice(-2)).toEqual(['failing', 'recovered']);
  });

  it("are not raised by the topic's own subscriptions, nor held up by an odd tenant", async () => {
    const [own, odd, other] = [
      subscribe(app, alerts),
      subscribe(app, orders, { tenant: '\n' }),
      subscribe(app, orders),
    ];
    await raise(failing(own, 1), failing(odd, 1), recovered(other, 2));
    expect([await typesAbout(own), await typesAbout(other)]).toEqual([[], ['recovered']]);
  });

  it('have the catalog create their topic, and wait until it has', async () => {
    const state = subscribe(app, orders);
    app.apply(topicsState, alerts.uid, null);
    const request = jest.spyOn(app.app.get(SendNotifications)['requests'], 'request');
    request.mockRejectedValueOnce(new Error('The catalog is down.'));
    request.mockImplementation(async (_, { name }) => {
      alerts = topicState(name, alerts.kafkaTopicId);
      app.apply(topicsState, alerts.uid, alerts);
    });
    await raise(failing(state, 1));
    expect(await typesAbout(state)).toEqual(['failing']);
  });
});
