import type { SystemMap } from '#modules/activity/map/domain/system-map.js';
import { uniqueName } from '../../support/client.js';
import { foreignKafka, stuckConsumer } from '../../support/kafka-groups.js';
import { produce } from '../../support/produce.js';
import { untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

describe('the map', () => {
  /** The arrows that a key for these topics sees, each as a line. */
  async function viewOf(...topics: string[]) {
    const client = millrace().as(await millrace().createKey({ scopes: ['inspect'], topics }));
    return async () => {
      const map = await client.must<SystemMap>('GET', '/v1/activity/map');
      const arrows = map.edges.map(({ from, to, learntFrom }) => `${from} ${to} ${learntFrom}`);
      return { ...map, arrows };
    };
  }

  const brokers = () => millrace().installation.kafka.brokers;

  it.concurrent('has each kind of publisher and reader, and a handler that emits straight to Kafka', async () => {
    const create = () => millrace().createTopic({ partitions: 1 });
    const [orders, paid, dead] = [await create(), await create(), await create()];
    const [id, group] = [uniqueName('in'), uniqueName('millrace.service')];
    await millrace().must('PUT', `/v1/sources/${id}`, {
      json: { topic: orders, provider: 'github', secrets: ['a secret of the map'] },
    });
    await millrace().must('PUT', `/v1/schedules/${id}`, {
      json: { topic: orders, everySeconds: 1_000_000, event: { type: 'tick' } },
    });
    const queue = await millrace().createQueue(orders, { queue: { deadLetterTopic: dead } });
    const stream = await millrace().createStream(paid);
    await millrace().must('POST', `/v1/subscriptions/${stream}/pause`);
    const consumer = await stuckConsumer(foreignKafka(brokers()), group, paid, [0]);
    await produce(brokers(), paid, [
      { value: '{}', headers: { 'millrace-causationsubscription': queue } },
      { value: '{}' },
    ]);
    const view = await viewOf(orders, paid, dead);
    const { nodes, edges } = await untilPasses(async () => {
      const map = await view();
      expect(map.arrows.toSorted()).toEqual(
        [
          `source:${id} topic:${orders} definition`,
          `schedule:${id} topic:${orders} definition`,
          `topic:${orders} queue:${queue} definition`,
          `queue:${queue} topic:${dead} definition`,
          `queue:${queue} topic:${paid} events`,
          `topic:${paid} stream:${stream} definition`,
          `topic:${paid} group:${group} kafka`,
        ].toSorted(),
      );
      expect(map.nodes.find(({ name }) => name === paid)!.perSecond).toBeGreaterThan(0);
      return map;
    }).finally(() => consumer.disconnect());
    const nodeOf = (wanted: string) => nodes.find((node) => node.id === wanted)!;
    expect(nodeOf(`stream:${stream}`).state).toBe('paused');
    expect(nodeOf(`schedule:${id}`)).toMatchObject({ state: 'healthy', perSecond: 1e-6 });
    // The other event is anonymous.
    const claimed = edges.find(({ learntFrom }) => learntFrom === 'events')!;
    expect(claimed.perSecond! / nodeOf(`topic:${paid}`).perSecond!).toBeCloseTo(0.5, 1);
    // A key for one topic learns nothing of the queue that publishes there.
    expect(JSON.stringify(await (await viewOf(paid))())).not.toMatch(
      new RegExp(`${queue}|${orders}|${id}`),
    );
  });

  it.concurrent("has one box for tenants' webhooks, and believes a claim only if it fits the tenant", async () => {
    const create = () => millrace().createTopic({ partitions: 1 });
    const [orders, fitting, forged] = [await create(), await create(), await create()];
    const webhooks: string[] = [];
    for (const tenant of ['acme', 'globex', 'initech']) {
      const json = {
        topic: orders,
        kind: 'webhook',
        tenant,
        webhook: { url: 'http://127.0.0.1:9/' },
      };
      webhooks.push(String((await millrace().must('POST', '/v1/subscriptions', { json }))['id']));
    }
    const witness = await millrace().createStream(orders);
    const event = (tenant: string, by: string) => ({
      value: '{}',
      headers: {
        ce_specversion: '1.0',
        ce_id: by,
        ce_source: '/',
        ce_type: 't',
        ce_tenant: tenant,
        ce_causationsubscription: by,
      },
    });
    await produce(brokers(), forged, [
      event('globex', webhooks[0]!),
      event('acme', 'nobody'),
      event('acme', witness),
    ]);
    await produce(brokers(), fitting, [event('acme', webhooks[0]!)]);
    const view = await viewOf(orders, fitting, forged);
    await untilPasses(async () => {
      const { arrows, nodes } = await view();
      expect(arrows.filter((arrow) => arrow.endsWith('events')).toSorted()).toEqual([
        `stream:${witness} topic:${forged} events`,
        `tenants:webhook topic:${fitting} events`,
      ]);
      expect(nodes.filter(({ kind }) => kind === 'webhook')).toMatchObject([
        { name: null, count: 3, forTenants: true },
      ]);
    });
    const ofTenant = millrace().as(
      await millrace().createKey({ scopes: ['manage'], tenant: 'acme' }),
    );
    expect((await ofTenant.call('GET', '/v1/activity/map')).status).toBe(403);
  });
});
