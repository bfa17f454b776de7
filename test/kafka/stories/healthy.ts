import { ModuleApp, startModules, testBed } from '../../support/module-app.js';
import { untilPasses } from '../../support/until-passes.js';
import { grantDocumentedPermissions, grantOptionalPermissions } from '../permissions.mjs';
import type { Stage } from './stage.js';

const CONSUMER = 'org.apache.kafka.tools.consumer.ConsoleConsumer';
const sasl = { mechanism: 'plain', username: 'alice', password: 'alice-secret' } as const;

/** While all three brokers run. */
export function healthyStory(stage: Stage): void {
  const { world, nodes, expectAt } = stage;

  describe('while all run', () => {
    it('shows the brokers with their disks, and the quorum', async () => {
      const disks = [{ isOnline: true, freeBytes: expect.any(Number) }];
      await expectAt('/v1/cluster', {
        brokers: nodes.addresses.map((address, at) => ({
          state: 'up',
          address,
          rack: `rack-${at + 1}`,
          disks,
        })),
        quorum: { nodes: [1, 2, 3].map((id) => ({ id, isBehind: false })) },
        partitions: { underReplicated: 0, offline: 0 },
        warnings: [],
        omissions: [],
      });
      await expectAt('/readyz', {
        checks: expect.arrayContaining([{ name: 'replication', ok: true }]),
      });
    });

    it('stays ready, but warns of topics that depend on one broker', async () => {
      await stage.createTopic([[1]], 1);
      await stage.createTopic([[1, 2, 3]], 1);
      await expectAt('/v1/cluster', { warnings: [expect.any(String), expect.any(String)] });
      const detail = expect.stringMatching(/has replication factor 1.*has min.insync.replicas 1/);
      await expectAt('/readyz', {
        checks: expect.arrayContaining([{ name: 'replication', ok: true, detail }]),
      });
    });

    it('shows a group of the new consumer protocol', async () => {
      const topic = await stage.createTopic([[1, 2, 3]]);
      const options = `--bootstrap-server ${nodes.addresses.join()} --topic ${topic} --group modern --consumer-property group.protocol=consumer`;
      const consumer = nodes.java(CONSUMER, ...options.split(' '));
      await expectAt('/v1/cluster/groups/modern', {
        type: 'consumer',
        members: [{ clientId: 'console-consumer', partitionCount: 1 }],
        lag: 0,
      });
      consumer.kill();
    });

    it('names forbidden parts, until the user has the optional permissions', async () => {
      const topic = await stage.createTopic([[1, 2, 3]]);
      const [address = ''] = nodes.addresses;
      await untilPasses(() => grantDocumentedPermissions(address, sasl.username));
      const bed = await testBed();
      const { prefix } = world.millrace.installation.kafka;
      const kafka = { brokers: nodes.saslAddresses, ssl: false, prefix, sasl };
      // The module needs no database.
      await bed.database.drop();
      const app = new ModuleApp(
        await untilPasses(() => startModules(bed, ['cluster'], { kafka })),
        bed,
      );
      try {
        const omissions = ['quorum', 'disks'].map((part) => ({ part, reason: 'forbidden' }));
        const brokers = [1, 2, 3].map((id) => ({ id, state: 'up', disks: null }));
        await expectAt('/v1/cluster', { brokers, quorum: null, omissions }, app.client);
        await expectAt(`/v1/cluster/groups/${prefix}ingest`, { memberCount: 1 }, app.client);
        await expectAt(`/v1/cluster/topics?q=${topic}`, { total: 0 }, app.client);
        await untilPasses(() => grantOptionalPermissions(address, sasl.username));
        await expectAt(`/v1/cluster/topics?q=${topic}`, { total: 1 }, app.client);
        await expectAt('/v1/cluster', { omissions: [] }, app.client);
        await expectAt('/v1/cluster/groups', { omissions: [] }, app.client);
      } finally {
        await app.stop();
      }
    });
  });
}
