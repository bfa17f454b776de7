import {
  expectGoodLooks,
  expectText,
  githubEvents,
  publishAll,
} from '../../console/support/index.js';
import { foreignKafka, stuckConsumer } from '../../support/kafka-groups.js';
import { untilPasses } from '../../support/until-passes.js';
import type { Stage } from './stage.js';

const UNAVAILABLE = { allowErrors: /status of 50[34]/ };
/** The keys of partitions 0 and 1. */
const KEYS = ['2', '1'];
const SUBSCRIPTIONS = {
  audit: { kind: 'stream' },
  payments: { kind: 'queue' },
  mail: { kind: 'webhook', webhook: { url: 'http://127.0.0.1:9/' } },
};

/** Broker 1, which Millrace asks first, freezes, dies and returns. Each test continues the last. */
export function stoppedBrokerStory(stage: Stage): void {
  const { world, nodes, expectAt, expectOutput } = stage;

  describe('when one stops', () => {
    /** Has three replicas. */
    let safe: string;
    /** Only broker 1 has its partition 1. */
    let frail: string;

    beforeAll(async () => {
      safe = await stage.createTopic([[1, 2, 3]]);
      frail = await stage.createTopic([[2], [1]], 1);
      for (const [id, settings] of Object.entries(SUBSCRIPTIONS)) {
        const json = { topic: frail, start: 'earliest', ...settings };
        await untilPasses(() => world.millrace.must('PUT', `/v1/subscriptions/${id}`, { json }));
      }
      const [event] = githubEvents('issues.opened');
      await publishAll(
        world.millrace,
        frail,
        KEYS.map((key) => ({ ...event, key })),
      );
      const consumer = await stuckConsumer(foreignKafka(nodes.addresses), 'billing', frail, [0, 0]);
      await consumer.disconnect();
      await expectAt('/v1/cluster/groups/billing', { isLagComplete: true });
      await expectAt('/v1/cluster', { partitions: { underReplicated: 0 }, omissions: [] });
    });

    it('shows new leaders, fewer in-sync replicas and a lagging controller', async () => {
      const page = await world.open(`/cluster/partitions?topic=${safe}`, UNAVAILABLE);
      await expectText(page, '3 of 3');
      nodes.signal(1, 'SIGSTOP');
      await expectAt(`/v1/cluster/partitions?topic=${safe}`, {
        data: [
          {
            state: 'under-replicated',
            followers: [1, expect.any(Number)],
            inSyncReplicas: expect.arrayContaining([2, 3]),
            offlineReplicas: [1],
          },
        ],
      });
      await expectAt('/v1/cluster', {
        brokers: [{ state: 'down', leaders: 0, disks: null }, { state: 'up' }, { state: 'up' }],
        quorum: { nodes: [{ isBehind: true }, { isBehind: false }, { isBehind: false }] },
      });
      await expectText(page, '2 of 3');
      nodes.signal(1, 'SIGKILL');
      await world.millrace.library().publish(safe, { data: 'still accepted' });
    });

    it('shows a leaderless partition in REST, metrics and the command line', async () => {
      await expectAt(`/v1/cluster/partitions?topic=${frail}&sort=state`, {
        data: [{ partition: 1, state: 'offline', leader: null, sizeBytes: null }, { leader: 2 }],
      });
      await expectAt('/v1/cluster/groups/billing/partitions', {
        data: [{ lag: expect.any(Number) }, { committedOffset: 0, endOffset: null, lag: null }],
        omissions: [{ part: 'lag', reason: 'unavailable' }],
      });
      await expectAt('/metrics', {
        text: expect.stringMatching(/partitions\{state="offline"\} [1-9]/),
      });
      await expectAt('/readyz', { status: 'ready' });
      await expectOutput('cluster', /^1 +down .*^1 +follower +(-|[1-9]\d*) +behind/ms);
      await expectOutput('cluster topics --state offline', new RegExp(frail));
      await expectOutput(`cluster partitions ${frail}`, / 1 +offline +- +1 /);
      await expectOutput('cluster groups', /^billing .* at least [1-9]/m);
      await expectOutput('cluster group billing', / 1 +0 +- +- /);
    });

    it('serves the other partition, and names the one that is missing', async () => {
      const events = `/v1/topics/${frail}/events`;
      await expectAt(`${events}?order=newest&limit=1`, {
        data: [{ partition: 0 }],
        offlinePartitions: [1],
      });
      await expectAt(`${events}/0/0`, { offset: 0 });
      await expectAt(`${events}/0/0/fate`, {});
      await expectAt(`${events}?partition=0&limit=1`, { data: [{ offset: 0 }] });
      await expectOutput(
        `tail ${frail} --partition 0 --from earliest --to latest`,
        /issues.opened/,
      );
      for (const path of ['audit/stats', 'mail/stats', 'mail/waiting'])
        await expectAt(`/v1/subscriptions/${path}`, { offlinePartitions: [1] });
      await expectOutput('subscriptions show audit', /offlinePartitions +\[1\]/);
      for (const path of [events, '/v1/subscriptions/payments/stats'])
        await untilPasses(() =>
          expect(world.millrace.must('GET', path)).rejects.toThrow(
            /: 503 .*Partition 1 .* no leader/,
          ),
        );
    });

    it.each([
      ['/cluster', '2 of 3'],
      ['/cluster/topics?sort=state', 'FRAIL'],
      ['/cluster/partitions', '1 offline'],
      ['/cluster/groups/billing', 'has no known end'],
      ['/', 'FRAIL'],
      ['/', '1 broker is down'],
      ['/topics', 'FRAIL'],
      ['/topics/FRAIL', 'issues.opened'],
      ['/topics/FRAIL/search', 'has no leader'],
      ['/topics/FRAIL', 'has no leader'],
      ['/topics/FRAIL/events/0/0', 'payments'],
      ['/subscriptions/mail', 'has no leader'],
      ['/subscriptions/payments', 'has no leader'],
    ])('keeps the page %s working: it shows "%s"', async (path, text) => {
      const page = await world.open(path.replace('FRAIL', frail), UNAVAILABLE);
      await expectText(page, text.replace('FRAIL', frail));
      await expectGoodLooks(page, `stopped${path}`);
    });

    it('lacks only the quorum and one disk while a second one is frozen', async () => {
      nodes.signal(2, 'SIGSTOP');
      await expectAt('/v1/cluster', {
        brokers: [{ state: 'down' }, { disks: null }, { state: 'up', disks: [{ isOnline: true }] }],
        quorum: null,
        omissions: expect.arrayContaining([expect.objectContaining({ part: 'quorum' })]),
      });
      await expectAt('/metrics', { text: expect.stringContaining('brokers{state="up"} 1') });
    });

    it('is healthy again when both are back', async () => {
      nodes.signal(2, 'SIGCONT');
      nodes.startNode(1);
      const partitions = { underReplicated: 0, belowMinimum: 0, offline: 0 };
      await expectAt('/v1/cluster', { partitions, omissions: [] });
      await expectAt('/v1/subscriptions/mail/stats', { partitions: [{}, {}] });
    });
  });
}
