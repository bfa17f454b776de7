import { moduleNames } from '#model/module-names.js';
import { freshDatabase, type TestDatabase } from '../support/fresh-database.js';
import { withOverflow } from './support/floods.js';
import { RealMillrace } from './support/real-millrace.js';
import { faultsOfQueues } from './support/workers.js';

// kill-parts.test.ts kills the parts of one process.
describe('queues in two processes of their own', () => {
  let database: TestDatabase;
  let others: RealMillrace;
  let pair: RealMillrace[];

  const start = (modules: string) =>
    RealMillrace.create(undefined, {
      MILLRACE_MODULES: modules,
      DATABASE_URL: database.url,
      KAFKA_BROKERS: process.env['MILLRACE_TEST_KAFKA']!,
      MILLRACE_KAFKA_PREFIX: `millrace.${database.name}.`,
      MILLRACE_ENCRYPTION_KEY: Buffer.alloc(32, 7).toString('base64'),
    });

  beforeAll(async () => {
    database = await freshDatabase();
    const rest = moduleNames.filter((name) => name !== 'queues').join(',');
    [others, ...pair] = await Promise.all([start(rest), start('queues'), start('queues')]);
  });
  afterAll(async () => {
    await Promise.all([others, ...pair].map((each) => each.remove()));
    await database.drop();
  });

  // Each in turn, so that the topic's owner is among them.
  it.each(['SIGKILL', 'SIGTERM'] as const)(
    'keep their promises when each process gets %s',
    async (signal) => {
      const endEach = async (flow: () => Promise<unknown>) => {
        for (const each of pair) {
          expect(await each.stop(signal)).toBe(signal === 'SIGTERM' ? 0 : null);
          await flow();
          await each.start();
          await flow();
        }
      };
      const topic = `${signal.toLowerCase()}-${database.name}`;
      const disturb = () => faultsOfQueues(others, topic, endEach, pair);
      expect(await withOverflow(others, `flood-${topic}`, pair, disturb)).toEqual([]);
    },
    600_000,
  );
});
