/**
 * Two kafkajs services with `withMillrace`: one with `eachMessage`, and one with `eachBatch`. One of
 * each one's two replicas is replaced every few minutes.
 */
import { withMillrace } from '@millrace/client/kafka';
import kafkajs from 'kafkajs';
import { RETENTION_SECONDS } from '../installation.mjs';

const PER_SECOND = 5;
const DEPLOY_SECONDS = 180;
/** One record in so many fails once. */
const RETRIED = 20;
/** Left out of the output, where its stack traces would bury real errors. */
const PLANNED_FAILURE = 'a planned failure';

export async function start(run) {
  await startService(
    run,
    'payments',
    'eachMessage',
    (handle) => (payload) => handle(payload.message),
  );
  await startService(run, 'readings', 'eachBatch', (handle) => ({ batch, resolveOffset }) => {
    for (const message of batch.messages) {
      handle(message);
      resolveOffset(message.offset);
    }
  });
}

/** @param handlerOf makes the consumer's handler of this `kind` from one for a single record */
async function startService(run, topic, kind, handlerOf) {
  const { installation, ledger, sending, receiving } = run;
  const { call, broker, origin: url, apiKey } = installation;
  await call('PUT', `/v1/topics/${topic}`, { partitions: 4, retentionSeconds: RETENTION_SECONDS });
  const newKafka = () =>
    new kafkajs.Kafka({ brokers: [broker], logLevel: kafkajs.logLevel.NOTHING });

  const failed = new Set();
  function handle(message) {
    const { number } = JSON.parse(message.value);
    if (number % RETRIED === 0 && !failed.has(number)) {
      failed.add(number);
      throw new Error(PLANNED_FAILURE);
    }
    ledger.arrive(kind, number);
  }

  async function startReplica() {
    const error = (line) => String(line).includes(PLANNED_FAILURE) || console.error(line);
    const logger = { log() {}, warn() {}, error };
    const kafka = withMillrace(newKafka(), { url, apiKey, logger, concurrency: 4 });
    const consumer = kafka.consumer({ groupId: `${topic}-service` });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({ [kind]: async (payload) => handlerOf(handle)(payload) });
    return { kafka, consumer };
  }

  const replicas = await Promise.all([startReplica(), startReplica()]);
  const producer = newKafka().producer({
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  receiving.signal.addEventListener('abort', () => {
    for (const client of [producer, ...replicas.map(({ consumer }) => consumer)])
      receiving.add(client.disconnect());
  });
  let isOk = false;
  // A service that has lost Millrace would get every record too.
  sending.signal.addEventListener('abort', () => {
    ledger.expect(kind, 'its status at the end');
    receiving.every(1, async () => {
      if (!replicas.every(({ kafka }) => kafka.millrace.status().ok) || isOk) return;
      isOk = true;
      ledger.arrive(kind, 'its status at the end');
    });
  });

  sending.every(1 / PER_SECOND, async (number) => {
    ledger.expect(kind, number);
    const value = JSON.stringify({ number });
    await producer.send({ topic, messages: [{ key: `account-${number}`, value }] });
  });
  sending.every(DEPLOY_SECONDS, async (round) => {
    if (round === 0) return;
    replicas.push(await startReplica());
    await replicas.shift().consumer.disconnect();
  });
}
