/** Moves an installation with unfinished work in every module, and checks every event afterwards. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { startBroker } from 'millrace-broker';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { moduleNames } from '#model/module-names.js';
import { withDataDir } from '../crash/millrace-process.js';
import { eventually } from './eventually.js';
import { newDatabaseName, privateDatabase } from './fresh-database.js';
import { produce } from './produce.js';
import { untilMatches, untilPasses } from './until-passes.js';
import { expectEvents, idsOf, Site, without, type Address } from './work-under-way/site.js';
import { whileRunning } from './work-under-way/while-running.js';
import { checkWork, leaveWorkUnderWay } from './work-under-way/work-under-way.js';

const CLI = join(import.meta.dirname, '../../packages/cli/bin/millrace.mjs');
/** Its reports and domain events stay unread until after the move. */
const WITHOUT_ACTIVITY = {
  MILLRACE_MODULES: moduleNames.filter((name) => name !== 'activity').join(),
};

/** Adds a record whose id holds the leader epoch of this start. @returns all `count` of them */
async function addPlain(address: Address, count: number) {
  const site = new Site(address);
  await site.putTopic('plain');
  await produce(address.kafka.split(','), 'plain', [{ value: `{"number":${count}}` }]);
  return site.events('plain', count);
}

/** Leaves holes in the state topics, as a quarter of an hour does. */
async function compact(dataDir: string): Promise<void> {
  const broker = await startBroker({ dataDir: join(dataDir, 'kafka'), cleanIntervalMs: 100 });
  const log = new KafkaEventLog({ brokers: [`127.0.0.1:${broker.port}`], ssl: false });
  const isCompacted = async (topic: string) => {
    const reader = log.read({ topic, partition: 0, offset: 0 });
    const keys: string[] = [];
    for (let isAtEnd = false; !isAtEnd;) {
      const { records, nextOffset, endOffset } = await reader.next({ maxWaitMs: 0 });
      keys.push(...records.map(({ key }) => String(key)));
      isAtEnd = nextOffset >= endOffset;
    }
    await reader.close();
    return new Set(keys).size === keys.length;
  };
  const compactTopic = async (topic: string) => {
    const configs = await log.admin.ownTopicConfigs(topic);
    if (configs['cleanup.policy'] !== 'compact') return;
    await log.admin.setTopicConfigs(topic, { 'max.compaction.lag.ms': '1' });
    await eventually(() => isCompacted(topic), Boolean);
    await log.admin.setTopicConfigs(topic, { 'max.compaction.lag.ms': '900000' });
  };
  try {
    await Promise.all((await log.admin.listTopics()).map(compactTopic));
  } finally {
    await log.close();
    await broker.stop();
  }
}

/** Fills an installation over two starts. @returns the check for a later start */
async function fill(dataDir: string) {
  const acked = await whileRunning(dataDir, async (address) => {
    const site = new Site(address);
    await addPlain(address, 1);
    await site.subscribe('plain', 'queue', { topic: 'plain' });
    const leased = await site.receive('plain', 1);
    await site.call('POST', 'queues/plain/ack', { receipts: [leased[0]!.receipt] });
    return idsOf(leased);
  });
  const [plain, work] = await whileRunning(
    dataDir,
    (address) => Promise.all([addPlain(address, 2), leaveWorkUnderWay(address, ['mutedGroup'])]),
    WITHOUT_ACTIVITY,
  );
  await compact(dataDir);
  return async (address: Address) => {
    const site = new Site(address);
    await checkWork(address, work);
    const rejected = await site.list('subscriptions/work/attempts?status=dead', 1);
    expect(rejected).toMatchObject([{ error: { code: 'QUEUES.REJECTED' } }]);
    const audited = async () => JSON.stringify(await site.list('activity/audit?limit=100'));
    await eventually(audited, (entries) => entries.includes('github'));
    await untilMatches(() => site.call('GET', 'topics/orders'), { managed: true });
    const grown = await addPlain(address, 3);
    expectEvents(grown.slice(0, 2), plain);
    expectEvents(await site.receive('plain', 2), without(grown, acked));
    // A new topic of that name inherits nothing.
    await site.call('DELETE', 'subscriptions/plain');
    await untilPasses(() => site.call('DELETE', 'topics/plain?data=delete'));
    const again = await addPlain(address, 1);
    expect(without(again, idsOf(grown))).toMatchObject([{ offset: 0 }]);
  };
}

/**
 * @param kafka the address of an empty Kafka
 * @param how `in turn`: one command for each server, with no start between them
 */
export async function expectWorkToMove(kafka: string, how: 'together' | 'in turn'): Promise<void> {
  const database = await privateDatabase(newDatabaseName());
  await withDataDir(async (dataDir) => {
    const check = await fill(dataDir);
    const migrate = (options: readonly string[], env = {}) =>
      promisify(execFile)(process.execPath, [CLI, 'migrate', ...options, '--data-dir', dataDir], {
        env: { ...process.env, ...env },
      });
    if (how === 'together') await migrate(['--kafka', kafka, '--database', database.url]);
    else {
      await migrate(['--kafka', kafka]);
      await migrate(['--database', database.url], { KAFKA_BROKERS: kafka });
    }
    await whileRunning(dataDir, check, { KAFKA_BROKERS: kafka, DATABASE_URL: database.url });
  }).finally(() => database.drop());
}
