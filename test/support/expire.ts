import { Kafka, logLevel } from 'kafkajs';

/** Removes the events of partition 0 before an offset, as retention does. */
export async function expire(
  topic: string,
  offset: number,
  broker = process.env['MILLRACE_TEST_KAFKA']!,
): Promise<void> {
  const brokers = [broker];
  const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  await admin.fetchTopicOffsets(topic);
  await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: String(offset) }] });
  await admin.disconnect();
}
