import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { ScheduleView } from '#modules/scheduler/http/schedule.dto.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { notificationsAbout, notificationsTopicOf } from '../../support/notifications.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

interface Stored {
  readonly event: { id: string; time: string; tenant?: string; data: unknown };
}

/** Waits until a topic has so many events. */
async function eventsIn(topic: string, count: number): Promise<Stored['event'][]> {
  const { data } = await eventually(
    () => millrace().must<{ data: Stored[] }>('GET', `/v1/topics/${topic}/events?from=earliest`),
    (page) => page.data.length >= count,
  );
  return data.map(({ event }) => event);
}

describe('scheduled events', () => {
  it('are published at their time as their tenant, unless they are cancelled', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const acme = millrace().as(await millrace().createKey({ scopes: ['publish'], tenant: 'acme' }));
    const path = `/v1/topics/${topic}/scheduled-events`;
    for (const id of ['cancelled', 'moved'])
      await acme.must('POST', `${path}?id=${id}&delaySeconds=86400`, { json: { id } });
    await acme.must('DELETE', `${path}/cancelled`);
    const { publishAt } = await acme.must<{ publishAt: string }>('PATCH', `${path}/moved`, {
      json: { delaySeconds: 0.3 },
    });

    const events = await eventsIn(topic, 1);
    expect(events).toMatchObject([{ scheduledid: 'moved', tenant: 'acme', data: { id: 'moved' } }]);
    expect(Date.parse(events[0]!.time)).toBeGreaterThanOrEqual(Date.parse(publishAt));
    expect((await acme.call('DELETE', `${path}/moved`)).body['code']).toBe('SCHEDULER.TOO_LATE');
  });
});

describe('a schedule', () => {
  const id = uniqueName('schedule');
  const path = `/v1/schedules/${id}`;
  afterAll(() => millrace().call('DELETE', path));

  it('publishes each run once, announces a run that fails, and is audited', async () => {
    const notifications = notificationsTopicOf(millrace().installation.kafka.prefix);
    await millrace().must('PUT', `/v1/topics/${notifications}`, { json: {} });
    const topic = await millrace().createTopic({ partitions: 1 });
    const keyId = uniqueName('key');
    const client = millrace().as(await millrace().createKey({ id: keyId, scopes: ['admin'] }));
    const event = { source: '/reports', data: 'tick' };
    const json = { cron: '* * * * * *', missed: 'all', topic, event };
    const { nextRuns } = await client.must<ScheduleView>('PUT', path, { json });

    expect((await eventsIn(topic, 2)).slice(0, 2)).toMatchObject(
      nextRuns.slice(0, 2).map((time) => ({
        id: `${id}-${time.replace(/[-:]|\.000/g, '')}`,
        time,
        data: 'tick',
      })),
    );

    await millrace().must('PUT', `/v1/topics/${topic}/schemas/*`, { json: { schema: false } });
    await millrace().must('PUT', `/v1/topics/${topic}`, { json: { enforceSchemas: true } });
    await untilMatches(
      async () => (await notificationsAbout(millrace(), notifications, id))[0]?.event,
      {
        type: 'millrace.schedule.failed',
        data: { schedule: id, reason: 'INGEST.SCHEMA_MISMATCH' },
      },
    );
    await client.must('POST', `${path}/pause`);
    await untilMatches(() => client.must('GET', path), { lastRun: { status: 'failed' } });
    await client.must('DELETE', path);

    const { data } = await eventually(
      () => millrace().must<{ data: AuditEntry[] }>('GET', `/v1/activity/audit?keyId=${keyId}`),
      (page) => page.data.length >= 3,
    );
    expect(data.toReversed()).toMatchObject(
      ['created', 'paused', 'deleted'].map((verb) => ({
        action: `schedule.${verb}`,
        subject: { type: 'schedule', id, topic },
      })),
    );
  });
});
