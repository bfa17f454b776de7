import { Kafka, logLevel, Partitioners, type Message } from 'kafkajs';

/** Writes records with kafkajs, as a program does that knows nothing of Millrace. */
export async function produce(
  brokers: readonly string[],
  topic: string,
  messages: readonly Message[],
): Promise<void> {
  const kafka = new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  try {
    await producer.send({ topic, messages: [...messages] });
  } finally {
    await producer.disconnect();
  }
}
