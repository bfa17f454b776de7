import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { MillraceClient, uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type Installation } from '../support/installation.js';
import { QueueWorker } from './support/queue-worker.js';

const NOTIFICATIONS = uniqueName('topic');

let installation: Installation;
beforeAll(async () => {
  installation = await startInstallation('together', {
    env: { MILLRACE_FAILURES_SECONDS: '1', MILLRACE_NOTIFICATIONS_TOPIC: NOTIFICATIONS },
  });
});
afterAll(() => installation.stop());

describe("the installation's limit for failures", () => {
  it('deletes dead letters and failed scheduled events, and announces both', async () => {
    const millrace = new MillraceClient(installation);
    const client = millrace.library();
    await millrace.createTopic({ partitions: 1, openToTenants: false }, NOTIFICATIONS);
    const filter = { suffix: { type: '.expired' } };
    const notices = new QueueWorker(
      millrace,
      await millrace.createQueue(NOTIFICATIONS, { filter }),
    );
    const topic = await millrace.createTopic({ partitions: 1 });
    const worker = new QueueWorker(
      millrace,
      await millrace.createQueue(topic, { deadLetterRetentionSeconds: 86_400 }),
    );
    await client.publish(topic, { data: 'dies' });
    await worker.settle('reject', await worker.lease(1));
    for (const id of ['fails', 'waits'])
      await client.schedule(topic, { id, data: 'x'.repeat(5_000) }, { delaySeconds: 600 });
    await client.topics.put(topic, { partitions: 1, maxEventBytes: 2_000 });
    await client.scheduledEvents.move(topic, 'fails', { delaySeconds: 0 });

    const events = (await notices.lease(2)).map(({ event }) => [Reflect.get(event, 'type'), event]);
    expect(Object.fromEntries(events)).toMatchObject({
      'millrace.dead-letters.expired': { subject: worker.id, data: { count: 1 } },
      'millrace.scheduled-events.expired': { subject: topic, data: { count: 1 } },
    });
    const list = async <Item>(path: string) =>
      (await millrace.must<{ data: Item[] }>('GET', `/v1/${path}`)).data;
    expect(await list(`subscriptions/${worker.id}/dead-letters`)).toEqual([]);
    expect(await list(`topics/${topic}/scheduled-events`)).toMatchObject([{ id: 'waits' }]);
    const entries = await eventually(
      () => list<AuditEntry>('activity/audit?keyId=(retention)'),
      ({ length }) => length === 2,
    );
    expect(entries.map(({ details }) => details.count)).toEqual([1, 1]);
    const { unbounded } = await client.request('GET', '/v1/activity/retention');
    expect(unbounded.join()).not.toMatch(/dead letters|failed scheduled/);
  });
});
