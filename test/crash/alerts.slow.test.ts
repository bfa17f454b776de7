import { jest } from '@jest/globals';

import { healthLimits } from '#kits/subscriptions/domain/assess-health.js';
import { moduleNames } from '#model/module-names.js';
import { urlOf } from '#platform/application.js';
import { QueueWorker } from '../e2e/support/queue-worker.js';
import { publishLabels } from '../e2e/support/webhooks.js';
import { expire } from '../support/expire.js';
import { labels } from '../support/labelled-receiver.js';
import { ModuleApp, startModules, testBed, type TestBed } from '../support/module-app.js';
import {
  alertRules,
  dashboardQueries,
  isInstalled,
  Prometheus,
  variableQueries,
  type Rule,
} from '../support/prometheus.js';
import { untilPasses } from '../support/until-passes.js';
import { BrokerProcess } from './support/broker-process.js';
import { TcpProxy } from './support/tcp-proxy.js';

/** The rules of deploy/ without their waiting times, which promtool tests. */
const quickRules = (): readonly Rule[] =>
  alertRules().map(({ alert, expr, labels: { severity } }) => ({
    alert,
    expr: expr.replace('age_seconds > 120', 'age_seconds > 6'),
    labels: { severity },
  }));

const hostOf = ({ app }: ModuleApp): string => new URL(urlOf(app)).host;

// One installation has all faults side by side. Millrace runs in the test's process, so that its
// rule of health can use seconds too.
(isInstalled('prometheus') ? describe : describe.skip)('alerts (needs prometheus)', () => {
  const stops: (() => Promise<unknown>)[] = [];
  let kafka: BrokerProcess;
  let postgres: TcpProxy;
  let bed: TestBed;
  let first: ModuleApp;
  let second: ModuleApp;
  let prometheus: Prometheus;

  async function start(...options: Parameters<typeof startModules>): Promise<ModuleApp> {
    const app = new ModuleApp(await startModules(...options), bed);
    stops.push(() => app.stop());
    return app;
  }

  beforeAll(async () => {
    for (const limit of ['failsAfterMs', 'behindAfterMs', 'alertEveryMs'] as const)
      jest.replaceProperty(healthLimits, limit, 2_000);
    jest.replaceProperty(healthLimits, 'stallsAfterMs', 4_000);
    kafka = await BrokerProcess.start();
    stops.push(() => kafka.remove());
    const direct = await testBed(kafka.address);
    stops.push(() => direct.database.drop());
    const url = new URL(direct.database.url);
    postgres = await TcpProxy.start(url.hostname, Number(url.port));
    stops.push(() => postgres.stop());
    url.port = String(postgres.ownPort);
    bed = { ...direct, database: { ...direct.database, url: url.href } };
    first = await start(bed, moduleNames, {
      webhooks: { allowCidrs: ['127.0.0.0/8'], tenantAllowCidrs: ['127.0.0.0/8'] },
    });
    const key = await untilPasses(() => first.client.createKey({ scopes: ['read'] }));
    prometheus = await Prometheus.start(quickRules(), key);
    stops.push(() => prometheus.stop());
    // Its disk has less room than its reserve.
    const storage = { dataDir: import.meta.dirname, reserveBytes: Number.MAX_SAFE_INTEGER };
    second = await start(bed, ['streams'], { storage });
    await prometheus.scrape([first, second].map(hostOf));
  });

  afterAll(async () => {
    for (const stop of stops.toReversed()) await stop();
    jest.restoreAllMocks();
  });

  /** The firing alerts as `name subscription reason`, without the labels that they lack. */
  async function firing(selector: string): Promise<readonly string[]> {
    const alerts = await prometheus.query(`ALERTS{alertstate="firing",${selector}}`);
    return alerts
      .map(({ metric }) => [metric['alertname'], metric['subscription'], metric['reason']])
      .map((parts) => parts.join(' ').trim().replace('Millrace', ''))
      .sort();
  }
  const ofSubscriptions = () => firing('subscription!=""');
  const fires = (name: string, count: number) =>
    untilPasses(async () =>
      expect(await firing(`alertname="Millrace${name}"`)).toHaveLength(count),
    );

  /** @returns the alerts that these faults must raise */
  async function breakSubscriptions(): Promise<readonly string[]> {
    const { client } = first;
    const orders = await client.createTopic({ partitions: 1 }, 'orders');
    const brief = await client.createTopic({ partitions: 1, retentionSeconds: 590 }, 'brief');
    const cut = await client.createTopic({ partitions: 1 }, 'cut');
    const webhook = { url: 'http://127.0.0.1:9/' };
    await client.must('PUT', '/v1/subscriptions/mail', {
      json: { topic: orders, kind: 'webhook', webhook },
    });
    await client.createQueue(orders, { id: 'jobs' });
    await client.createStream(orders, { id: 'audit' });
    for (const topic of [brief, cut]) {
      await client.createStream(topic, { id: topic });
      await client.must('POST', `/v1/subscriptions/${topic}/pause`);
      await publishLabels(client, topic, 'a1');
    }
    await publishLabels(client, orders, ...labels('k', 500));
    await expire(cut, 1, kafka.address);
    return [
      'DeadLetters picky',
      'EventsExpireSoon brief',
      'EventsLost cut',
      'SubscriptionFailing mail',
      'SubscriptionStalled audit no-reader',
      'SubscriptionStalled jobs no-progress',
    ];
  }

  it('fire for their faults, outlast outages, and end with their cause', async () => {
    const { client } = first;
    const work = await client.createTopic({ partitions: 1 }, 'work');
    const worker = new QueueWorker(client, await client.createQueue(work, { id: 'picky' }));
    const answer = async (verb: string, more?: object) => {
      await publishLabels(client, work, `${verb}1`);
      await worker.settle(verb, await worker.lease(1), more);
    };
    await untilPasses(async () => {
      expect(await prometheus.query('millrace_subscription_dead_letters == 0')).toHaveLength(1);
      // The machine's own disk may be low.
      expect(await firing('alertname!~".*DiskLow"')).toEqual(['DiskFull']);
    });

    await answer('ack');
    await answer('reject', { reason: 'No such order.' });
    const expected = await breakSubscriptions();
    await untilPasses(async () => expect(await ofSubscriptions()).toEqual(expected));
    const backlogs = 'max by (subscription) (millrace_subscription_backlog_events{topic="orders"})';
    await untilPasses(async () =>
      expect(await prometheus.query(`${backlogs} >= 500`)).toHaveLength(3),
    );

    const source = { topic: 'orders', provider: 'token', secrets: ['a-long-secret-token'] };
    await client.must('PUT', '/v1/sources/shop', { json: source });
    await untilPasses(() => client.must('POST', '/in/shop', { key: source.secrets[0], json: {} }));
    for (const query of [...variableQueries(), ...dashboardQueries()]) {
      const filled = query.replaceAll('$__rate_interval', '5m').replaceAll(/\$\w+/g, '.*');
      await untilPasses(async () => {
        const values = (await prometheus.query(filled)).map(({ value }) => Number(value[1]));
        expect([query, values.some(Number.isFinite)]).toEqual([query, true]);
      });
    }

    await postgres.goAway('is silent');
    await fires('PostgresUnreachable', 2);
    await untilPasses(async () =>
      expect(await firing('alertname="MillraceHealthOutdated",kind="queue"')).toHaveLength(1),
    );
    await untilPasses(async () => expect(await ofSubscriptions()).toEqual(expected));
    await postgres.comeBack('is silent');
    await fires('PostgresUnreachable', 0);

    await kafka.goAway('refuses');
    await fires('KafkaUnreachable', 2);
    await untilPasses(async () => expect(await ofSubscriptions()).toEqual(expected));
    await kafka.comeBack('refuses');
    await fires('KafkaUnreachable', 0);

    await untilPasses(() => client.call('DELETE', '/v1/subscriptions/audit').then(isGone));
    await untilPasses(async () =>
      expect(await ofSubscriptions()).toEqual(expected.filter((one) => !one.includes('audit'))),
    );
    const instance = hostOf(second);
    await stops.pop()!();
    await untilPasses(async () => expect(await firing(`instance="${instance}"`)).toEqual(['Down']));
  });
});

const isGone = ({ status }: { readonly status: number }): void => expect(status).toBe(404);
