/** Definitions, starts and backups. */
import { rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { consume } from './bad-days.mjs';
import { inChunks, listAll } from './loops.mjs';

/** A tenth of the definitions are topics, a tenth are schedules, and the others are queues. */
async function apply(site, count) {
  const [prefix, topics] = [site.name(), Math.ceil(count / 10)];
  const section = (length, bodyOf) =>
    Object.fromEntries(Array.from({ length }, (_, n) => [`${prefix}-${n}`, bodyOf(n)]));
  const topicOf = (n) => `${prefix}-${n % topics}`;
  const owned = [`${prefix}-*`];
  const fileOf = (share) =>
    JSON.stringify({
      topics: section(Math.max(1, share * topics), () => ({ partitions: 1 })),
      subscriptions: section(share * 8 * topics, (n) => ({ topic: topicOf(n), kind: 'queue' })),
      schedules: section(share * topics, (n) => ({
        topic: topicOf(n),
        cron: '0 0 1 1 *',
        event: {},
      })),
      owns: { topics: owned, subscriptions: owned, schedules: owned },
    });
  const LIST = 'CLI: list them';
  await site.time('create', () => site.cli('apply -f -', fileOf(1)), LIST);
  await site.time(LIST, () => site.cli('subscriptions list'));
  await site.time('unchanged', () => site.cli('apply -f -', fileOf(1)), LIST);
  await site.time('prune', () => site.cli('apply -f - --prune --with-events', fileOf(0)), LIST);
}

async function serviceStart(site, count) {
  const topics = await inChunks(count, () => site.topic(), 1);
  for (const topic of topics) await site.write(topic, 1, () => ({ value: '{}' }));
  for (const [side, isPlain] of Object.entries({ kafkajs: true, withMillrace: false })) {
    const time = (step, work) => site.time(`${side}: ${step}`, work, `kafkajs: ${step}`);
    const consumer = await time('start', () => consume(site, { topics, count, isPlain }));
    await time('the next 10 s', () => pause(10_000));
    await consumer.disconnect();
  }
}

async function scheduledEvents(site, count) {
  const { client, platform, time } = site;
  const topic = await site.topic();
  const eventOf = (n) => ({ id: `event-${n}`, type: 'row', data: { n } });
  const each = (call) => () => inChunks(count, call, 500);
  const [FLOOR, path] = ['publish', `/v1/topics/${topic}/scheduled-events`];
  const publish = (n) => client.publish(topic, eventOf(n));
  await time(FLOOR, each(publish));
  const schedule = (n) => client.schedule(topic, eventOf(n), { delaySeconds: 3_600 + n });
  await time('schedule', each(schedule), FLOOR);
  await time('list', () => listAll(platform, path, count), FLOOR);
  const cancel = (n) => client.scheduledEvents.cancel(topic, `event-${n}`);
  await time('cancel', () => inChunks(count, cancel, 50), FLOOR);
}

async function backup(site, count) {
  const { dataDir } = site.platform;
  await site.add(await site.queue(), count);
  const [archive, copy] = [`${dataDir}.tar.gz`, `${dataDir}.copy`];
  const [PACK, UNPACK] = ['tar and gzip -1', 'tar unpacks'];
  const clear = (path) => rm(path, { recursive: true, force: true });
  try {
    // tar ends with 1 if a file changes meanwhile, which the pipe hides.
    const pack = ['-c', 'tar -c "$0" | gzip -1 > "$1"', dataDir, archive];
    await site.time(PACK, () => site.run('sh', pack));
    await clear(archive);
    await site.time('backup', () => site.cli(`backup ${archive} --data-dir ${dataDir}`), PACK);
    const unpack = ['-c', 'mkdir "$0" && tar -xzf "$1" -C "$0"', copy, archive];
    await site.time(UNPACK, () => site.run('sh', unpack));
    await clear(copy);
    await site.time('restore', () => site.cli(`restore ${archive} --data-dir ${copy}`), UNPACK);
  } finally {
    await Promise.all([archive, copy].map(clear));
  }
}

export const operations = {
  apply: { size: 1_000, run: apply },
  'start with many topics': { size: 60, run: serviceStart },
  'scheduled events': { size: 20_000, run: scheduledEvents },
  backup: { size: 1_000_000, run: backup, isAlone: true },
};
