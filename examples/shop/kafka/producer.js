import { createRequire } from 'node:module';
import { promisify } from 'node:util';

const require = createRequire(import.meta.url);

function isInstalled(name) {
  try {
    return Boolean(require.resolve(name));
  } catch (error) {
    if (error.code === 'MODULE_NOT_FOUND') return false;
    throw error;
  }
}

async function connectRdkafka(brokers) {
  const { HighLevelProducer } = require('node-rdkafka');
  const producer = new HighLevelProducer(
    { 'bootstrap.servers': brokers, 'enable.idempotence': true },
    // The default would put a key into another partition than Millrace does.
    { partitioner: 'murmur2_random' },
  );
  producer.on('event.error', console.error);
  await promisify(producer.connect).call(producer, {});
  const produce = promisify(producer.produce).bind(producer);
  const send = (topic, { key, value, headers }) => {
    const list = Object.entries(headers).map(([name, text]) => ({ [name]: text }));
    return produce(topic, null, Buffer.from(value), key, Date.now(), list);
  };
  return { name: 'node-rdkafka', send };
}

async function connectKafkajs(brokers) {
  const { Kafka, Partitioners } = require('kafkajs');
  const kafka = new Kafka({ brokers: brokers.split(',') });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  return { name: 'kafkajs', send: (topic, record) => producer.send({ topic, messages: [record] }) };
}

/**
 * Connects with node-rdkafka if it is installed, or else with kafkajs.
 * `send(topic, { key, value, headers })` resolves when Kafka has stored the record.
 */
export const connectProducer = (brokers) =>
  isInstalled('node-rdkafka') ? connectRdkafka(brokers) : connectKafkajs(brokers);
