import type { LimitStats } from '#model/deliveries/limit-stats.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';
import { webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();
const subscribe = webhooksOf(millrace);
const tenant = uniqueName('acme');

const publish = (topic: string, count: number, fields: object) => {
  const client = millrace().library();
  return Promise.all(
    Array.from({ length: count }, () => client.publish(topic, { data: 'a1', ...fields })),
  );
};

const statsWith = (id: string, waiting: number) =>
  eventually(
    () => millrace().must<LimitStats>('GET', `/v1/subscriptions/${id}/stats`),
    ({ limitedGroups }) => limitedGroups?.[0]?.waiting === waiting,
  );

async function heldBy(topic: string, offset: number) {
  const path = `/v1/topics/${topic}/events/0/${offset}/deliveries`;
  return (
    (await millrace().must<{ data: { reason: string | null }[] }>('GET', path)).data[0]!.reason ??
    undefined
  );
}

describe('events that wait for a limit', () => {
  it('show in the stats and the deliveries of a queue, and are no backlog and no stall', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createQueue(topic, { queue: { perTenant: { concurrency: 2 } } });
    const worker = new QueueWorker(millrace(), id);
    await publish(topic, 1, {});
    await publish(topic, 1_000, { tenant });
    expect(await statsWith(id, 998)).toMatchObject({
      oneOwner: { subscription: id, setting: 'perTenant' },
      waiting: 1_001,
      limited: 998,
      backlog: 3,
      limitedGroups: [{ limit: 'perTenant.concurrency', tenant, key: null }],
      lastWithoutTenantAt: expect.any(String),
    });
    await worker.lease(3);
    expect(await worker.receive()).toEqual({
      messages: [],
      reason: 'limited',
      message: expect.any(String),
    });
    expect(await Promise.all([2, 3, 1_000].map((offset) => heldBy(topic, offset)))).toEqual([
      undefined,
      'perTenant.concurrency',
      'perTenant.concurrency',
    ]);

    await millrace().must('PATCH', `/v1/subscriptions/${id}`, {
      json: { queue: { perTenant: null } },
    });
    await eventually(
      () => heldBy(topic, 3),
      (limit) => limit !== 'perTenant.concurrency',
    );
    await millrace().must('DELETE', `/v1/subscriptions/${id}`);
  });

  it('show for a webhook, but the scope read sees no key', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const { id, path } = await subscribe(topic, { perKey: { maxPerSecond: 0.001 } });
    await publish(topic, 3, { tenant, key: 'ä"' });
    const group = { limit: 'perKey.maxPerSecond', tenant, key: 'ä"', waiting: 2 };
    const stats = await statsWith(id, 2);
    expect(stats).toMatchObject({ limited: 2, limitedGroups: [group] });
    expect(stats).not.toHaveProperty('lastWithoutKeyAt');
    expect(await heldBy(topic, 2)).toBe(group.limit);
    const reader = millrace().as(await millrace().createKey({ scopes: ['read'] }));
    expect(await reader.must('GET', `${path}/stats`)).toMatchObject({
      limitedGroups: [{ ...group, key: null }],
    });
  });
});
