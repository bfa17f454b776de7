/**
 * A service with a plain consumer of kafkajs or of Confluent's client, with or without
 * `withMillrace`. Its argument is JSON (see `watched-group.ts`). It appends what it does to a file
 * at once, so that a kill loses no line. A record's value says what its handler does.
 */
import { appendFileSync, existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

import { jobOf, withMillrace } from '@millrace/client/kafka';
import kafkajs from 'kafkajs';

const { name, brokers, group, topic, file, millrace, ...options } = JSON.parse(process.argv[2]);
const { fromBeginning = true, commitEvery, hasOwnAssigner, takesBatches, confluent } = options;
const note = (what, more) =>
  appendFileSync(file, `${JSON.stringify({ what, by: name, ...more })}\n`);
const log = (level) => (text) => note('log', { level, text: String(text) });

const logger = { log: log('info'), warn: log('warn'), error: log('error') };
const moved = (plain) => (millrace ? withMillrace(plain, { ...millrace, logger }) : plain);

function onKafkaJs() {
  const logLevel = kafkajs.logLevel.NOTHING;
  const kafka = moved(new kafkajs.Kafka({ brokers, clientId: name, logLevel }));
  /** Under another name than kafkajs's own, so that a rolling deployment must keep it. */
  const ownAssigner = (parts) => ({ ...kafkajs.PartitionAssigners.roundRobin(parts), name: 'own' });
  const consumer = kafka.consumer({
    groupId: group,
    sessionTimeout: 10_000,
    heartbeatInterval: 300,
    maxWaitTimeInMs: 200,
    allowAutoTopicCreation: false,
    retry: { initialRetryTime: 100, maxRetryTime: 500 },
    ...(hasOwnAssigner && { partitionAssigners: [ownAssigner] }),
  });
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) =>
    note('joined', { partitions: payload.memberAssignment[topic] ?? [] }),
  );
  return { kafka, consumer, toSubscribe: { fromBeginning }, toRun: { autoCommit: !commitEvery } };
}

function onConfluent() {
  const { KafkaJS, CODES } = createRequire(import.meta.url)(confluent.folder);
  const logLevel = KafkaJS.logLevel.NOTHING;
  const kafka = moved(new KafkaJS.Kafka({ kafkaJS: { brokers, clientId: name, logLevel } }));
  const assigned = new Set();
  const consumer = kafka.consumer({
    kafkaJS: {
      groupId: group,
      fromBeginning,
      autoCommit: !commitEvery,
      autoCommitInterval: 500,
      maxWaitTimeInMs: 200,
      allowAutoTopicCreation: false,
      ...(!confluent.config['group.protocol'] && {
        sessionTimeout: 10_000,
        heartbeatInterval: 300,
      }),
    },
    ...confluent.config,
    rebalance_cb({ code }, partitions) {
      const isAssign = code === CODES.ERRORS.ERR__ASSIGN_PARTITIONS;
      for (const { partition } of partitions) assigned[isAssign ? 'add' : 'delete'](partition);
      if (isAssign) note('joined', { partitions: [...assigned] });
    },
  });
  return { kafka, consumer };
}

const { kafka, consumer, toSubscribe, toRun } = confluent ? onConfluent() : onKafkaJs();

async function eachMessage(payload) {
  const { partition, message } = payload;
  const [offset, does] = [Number(message.offset), String(message.value)];
  const [isJob, isServed] = [jobOf(payload)?.source === 'queue', kafka.millrace?.status().ok];
  const record = { partition, offset, key: String(message.key), isJob, isServed };
  note('began', record);
  try {
    // Uneven times let later records overtake, unless something keeps their order.
    await sleep(offset % 3 === 0 ? 20 : 0);
    const isMended = existsSync(`${file}.mended`);
    if (does === 'kills') process.kill(process.pid, 'SIGKILL');
    if (does === 'pauses' && !isMended) void sleep(300).then(payload.pause());
    if (['fails', 'pauses'].includes(does) && !isMended) throw new Error('It is bad.');
    if (does === 'stumbles' && jobOf(payload).job.attempts <= 1 + (offset % 2))
      throw new Error('Not yet.');
    if (does === 'lasts') while (!existsSync(`${file}.mended`)) await sleep(50);
    if (does === 'hangs') await new Promise(() => {});
    if (commitEvery && (offset + 1) % commitEvery === 0)
      await consumer.commitOffsets([{ topic, partition, offset: String(offset + 1) }]);
    note('handled', record);
  } catch (error) {
    note('failed', record);
    throw error;
  }
}

/** Like a bulk insert, it stores all records of a batch or none. */
async function eachBatch({ batch: { partition, messages } }) {
  const has = (does) => messages.some(({ value }) => String(value) === does);
  note('batch', { partition, offset: Number(messages[0].offset), size: messages.length });
  await sleep(5);
  if (has('kills')) process.kill(process.pid, 'SIGKILL');
  if (existsSync(`${file}.down`)) throw new Error('The database is down.');
  if (has('fails') && !existsSync(`${file}.mended`)) throw new Error('It is bad.');
  const { ok: isServed } = kafka.millrace?.status() ?? {};
  for (const { offset, key } of messages)
    note('handled', { partition, offset: Number(offset), key: String(key), isServed });
}

process.once('SIGTERM', () => void consumer.disconnect().then(() => process.disconnect()));
process.once('disconnect', () => process.exit());
process.on('message', () => process.send(kafka.millrace.status()));
await consumer.connect();
await consumer.subscribe({ topics: [topic], ...toSubscribe });
const handler = takesBatches ? { eachBatch } : { eachMessage };
await consumer.run({ ...handler, ...toRun }).catch(async (error) => {
  note('log', { level: 'fatal', text: error.message });
  await consumer.disconnect();
  process.exit(1);
});

// With the new group protocol, a member that gets no partition gets no callback either.
if (confluent?.config['group.protocol']) {
  const admin = kafka.admin();
  await admin.connect();
  const isMember = async () => {
    const [{ members }] = (await admin.describeGroups([group])).groups;
    return members.some(({ clientId }) => clientId === name);
  };
  while (!(await isMember())) await sleep(100);
  note('joined', { partitions: [] });
  await admin.disconnect();
}
