import type { Health } from '#model/subscriptions/health.js';
import { MillraceClient, uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type Installation } from '../support/installation.js';
import { labelsOf, QueueWorker } from './support/queue-worker.js';

const NOTIFICATIONS = uniqueName('topic');
const NAMES_SETTING = expect.stringContaining('MILLRACE_FAILURES_BYTES');

let installation: Installation;
beforeAll(async () => {
  installation = await startInstallation('together', {
    env: { MILLRACE_FAILURES_BYTES: '1000000', MILLRACE_NOTIFICATIONS_TOPIC: NOTIFICATIONS },
  });
});
afterAll(() => installation.stop());

describe('the bound of stored failures', () => {
  it('warns, then stops only the tenant that fills its share, until a deletion makes room', async () => {
    const millrace = new MillraceClient(installation);
    const notifications = await millrace.createTopic(
      { partitions: 1, openToTenants: false },
      NOTIFICATIONS,
    );
    const filter = { exact: { type: 'millrace.subscription.storage-low' } };
    const warnings = new QueueWorker(
      millrace,
      await millrace.createQueue(notifications, { filter }),
    );
    const topic = await millrace.createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace, await millrace.createQueue(topic));
    const path = `/v1/subscriptions/${worker.id}`;
    const publish = (tenant: string, data: string) =>
      millrace.library().publish(topic, { tenant, data });
    const healthWhen = (holds: (health: Health) => boolean) =>
      eventually(async () => (await millrace.must<{ health: Health }>('GET', path)).health, holds);
    const fail = async () => {
      await publish('acme', 'x'.repeat(300_000));
      await worker.settle('reject', await worker.lease(1));
    };

    await fail();
    expect(await healthWhen(({ storageWarning }) => !!storageWarning)).toMatchObject({
      state: 'healthy',
      storageWarning: NAMES_SETTING,
    });
    expect(await warnings.lease(1)).toMatchObject([{ event: { data: { text: NAMES_SETTING } } }]);

    await fail();
    const stopped = { reason: 'storage-full', message: NAMES_SETTING };
    await eventually(
      () => worker.receive(),
      (response) => 'reason' in response,
    );
    await publish('acme', 'waits');
    await publish('other', 'passes');
    expect(labelsOf(await worker.lease(1))).toEqual(['passes']);
    const told = [await worker.receive(), await healthWhen(({ state }) => state === 'stalled')];
    expect(told).toMatchObject([stopped, stopped]);
    expect(JSON.stringify(told)).not.toContain('acme');
    expect(await millrace.must('GET', `${path}/stats`)).toMatchObject({
      waiting: 1,
      waitingInOrder: 1,
      backlog: 1,
      dead: 2,
    });
    expect((await millrace.call('GET', '/metrics')).body['text']).toMatch(
      /^millrace_failures_bytes{kind="queue"} 60\d{4}$/m,
    );

    const { data } = await millrace.must<{ data: { id: string }[] }>('GET', `${path}/dead-letters`);
    for (const { id } of data) await millrace.must('DELETE', `${path}/dead-letters/${id}`);
    expect(labelsOf(await worker.lease(1))).toEqual(['waits']);
    await healthWhen(({ state, storageWarning }) => state === 'healthy' && !storageWarning);
  });
});
