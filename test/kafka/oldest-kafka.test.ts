import { MillraceProcess, withDataDir } from '../crash/millrace-process.js';
import { readPages } from '../docs/support/blocks.js';
import { runPage } from '../docs/support/run-page.js';
import { ZooKeeperCluster } from './zookeeper-cluster.mjs';

const LIMIT_MS = 600_000;

describe('The oldest Kafka', () => {
  let cluster: ZooKeeperCluster;

  beforeEach(() => {
    cluster = new ZooKeeperCluster();
  });
  afterEach(() => cluster.stop());

  it(
    "is 3.1, which runs the README's quick start",
    async () => {
      await cluster.start('3.1.2', 2);
      const { blocks } = readPages().find(({ path }) => path === 'README.md')!;
      const end = blocks.findIndex((block) => block.code.includes('expect_no_untracked_files'));
      const first = blocks.findIndex((block) => block.notes['file']?.endsWith('/app.mjs'));
      const [start] = blocks;
      const steps = blocks.slice(first, end);
      // `npm run dev` would use the embedded broker.
      const code = 'start_millrace orders; export MILLRACE_API_KEY=$(< .millrace/admin.key)';
      const instead = { ...start!, code, notes: {} };
      const variables = {
        KAFKA_BROKERS: cluster.addresses.join(),
        MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
        MILLRACE_FILES_DIR: '.millrace/files',
      };
      await expect(runPage([instead, ...steps], variables)).resolves.toBeUndefined();
    },
    LIMIT_MS,
  );

  it.each([
    ['2.8.2', [], 'Metadata 12 (it has 0 to 11)'],
    ['3.1.2', ['inter.broker.protocol.version=2.7'], '2.7 or older. Millrace needs Kafka 3.1'],
  ])(
    'is named when the start refuses %s with %j',
    async (version, settings, sentence) => {
      await cluster.start(version, 1, settings);
      await withDataDir(async (dataDir) => {
        const millrace = MillraceProcess.spawn(dataDir, {
          KAFKA_BROKERS: cluster.addresses.join(),
        });
        expect(await millrace.exitCode()).toBe(1);
        expect(millrace.text).toContain(sentence);
        expect(millrace.text).not.toContain('did not serve');
      });
    },
    LIMIT_MS,
  );
});
