import type { Overview } from '#modules/activity/counters/use-cases/get-overview.js';
import { uniqueName } from '../../support/client.js';
import { expire } from '../../support/expire.js';
import { scrape } from '../../support/metrics.js';
import { S3StandIn } from '../../support/s3-stand-in.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { finished } from '../support/operations.js';
import { openPortal } from '../support/portal.js';

const millrace = useMillrace();
const kinds = ['webhook', 'queue', 'stream', 'batch'] as const;
type Kind = (typeof kinds)[number];

interface Stats {
  readonly partitions?: readonly { readonly lag: number }[];
  readonly waiting?: number;
  readonly unread?: number;
  readonly undelivered: object;
}

describe("the figures of a subscription's progress", () => {
  const tenant = uniqueName('cus');
  const topic = uniqueName('topic');
  const idOf = (kind: Kind) => `${topic}-${kind}`;
  const pathOf = (kind: Kind) => `/v1/subscriptions/${idOf(kind)}`;
  let s3: S3StandIn;
  let portal: Awaited<ReturnType<typeof openPortal>>;
  let key: string;

  beforeAll(async () => {
    s3 = await S3StandIn.start();
    await millrace().createTopic({ partitions: 1, portal: true }, topic);
    portal = await openPortal(millrace(), tenant);
    key = await millrace().createKey({ scopes: ['read'], topics: [topic] });
    const settings: Partial<Record<Kind, object>> = {
      webhook: { tenant, webhook: { url: 'http://127.0.0.1:9/' } },
      batch: { batch: { files: { url: 's3://lake/events', format: 'ndjson', s3: s3.settings } } },
    };
    for (const kind of kinds)
      await millrace().must('PUT', pathOf(kind), { json: { topic, kind, ...settings[kind] } });
  });

  afterAll(async () => {
    await s3.stop();
    for (const kind of kinds) await millrace().must('DELETE', `${pathOf(kind)}?force=true`);
    await millrace().must('PUT', `/v1/topics/${topic}`, { json: { portal: false } });
  });

  async function figuresOf(kind: Kind) {
    const id = idOf(kind);
    const stats = await millrace().must<Stats>('GET', `${pathOf(kind)}/stats`);
    const overview = await millrace().must<Overview>('GET', '/v1/activity/overview', { key });
    const listed = overview.unhealthy.data.find((each) => each.id === id);
    const metric = await scrape(millrace().installation, kind);
    const gauge = (name: string) => metric(`millrace_subscription_${name}`, { subscription: id });
    return {
      kind,
      stats: {
        lag: stats.partitions?.[0]!.lag ?? stats.waiting!,
        undelivered: stats.undelivered,
      },
      overview: { lag: listed?.lag, undelivered: listed?.undelivered },
      // A gauge names only the worst subscriptions, so it may leave out a 0.
      metrics: { backlog: gauge('backlog_events') ?? 0, lost: gauge('lost_events') ?? 0 },
      health: {
        state: listed?.health.state,
        lost: listed?.health.lastGap?.events,
        mayLose: Boolean(listed?.health.losesAt),
      },
    };
  }

  /** @param inMemory expired events that the queue has read, and can still hand out */
  async function expectEverywhere(events: number, expired?: number, inMemory = 0): Promise<void> {
    const undelivered = { events, isExact: true };
    const expectedOf = (kind: Kind) => {
      // The webhook has a tenant, which must not learn a number of offsets.
      const lost = expired && (kind === 'webhook' ? 0 : expired);
      return {
        kind,
        stats: { lag: events + (kind === 'queue' ? inMemory : 0), undelivered },
        overview: { lag: events, undelivered },
        metrics: { backlog: events, lost: lost ?? 0 },
        health: { state: 'paused', lost, mayLose: events > 0 },
      };
    };
    await untilPasses(async () => {
      const figures = await Promise.all(kinds.map(figuresOf));
      expect(figures).toEqual(kinds.map(expectedOf));
    });
    await untilMatches(() => portal.call('GET', `endpoints/${idOf('webhook')}/progress`), {
      body: { waiting: undelivered },
    });
  }

  const seek = (to: unknown) =>
    Promise.all(
      kinds.map(async (kind) =>
        finished(
          millrace(),
          await millrace().call('POST', `${pathOf(kind)}/seek`, { json: { to } }),
        ),
      ),
    );

  it('agree everywhere after a pause, an expiry and a seek', async () => {
    for (const kind of kinds) await millrace().must('POST', `${pathOf(kind)}/pause`);
    await expectEverywhere(0);
    for (let count = 0; count < 10; count += 1) await millrace().publish(topic, count, { tenant });
    await expectEverywhere(10);
    await untilMatches(() => millrace().must('GET', `${pathOf('queue')}/stats`), {
      waiting: 10,
      unread: 0,
    });
    await expire(topic, 4);
    await expectEverywhere(6, 4, 4);
    await seek('latest');
    await expectEverywhere(0, 4);
    await seek('earliest');
    await expectEverywhere(6, 4);
  });
});
