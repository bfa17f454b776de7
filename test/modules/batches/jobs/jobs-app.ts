import { Kafka, logLevel, type Message } from 'kafkajs';
import { Client } from 'pg';

import { BatchJob } from '../../../support/batch-job.js';
import { ModuleApp } from '../../../support/module-app.js';

/** The ids that `topicWith` gives to the events from one index to another, sorted as text. */
export const idsOf = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => String(from + index)).sort();

/** A process with the module batches. */
export class JobsApp extends ModuleApp {
  private readonly kafka = new Kafka({ brokers: [this.bed.broker], logLevel: logLevel.NOTHING });

  /** A topic with events whose id is their index. Partitions take turns. */
  async topicWith(
    count: number,
    more: (index: number) => Partial<Message> = () => ({}),
    partitions = 1,
  ): Promise<string> {
    const { name: topic } = await this.createTopic({ partitions });
    const producer = this.kafka.producer();
    await producer.connect();
    let messages: Message[] = [];
    for (let index = 0; index < count; index += 1) {
      const { headers, value = 'x', ...rest } = more(index);
      const attributes = { ce_specversion: '1.0', ce_id: `${index}`, ce_source: '/', ce_type: 'a' };
      messages.push({
        value,
        partition: index % partitions,
        headers: { ...attributes, ...headers },
        ...rest,
      });
      if (index < count - 1 && messages.length < 500 && value!.length < 1000) continue;
      await producer.send({ topic, messages });
      messages = [];
    }
    await producer.disconnect();
    return topic;
  }

  createJob(json: object): Promise<BatchJob> {
    return BatchJob.create(this.client, json);
  }

  /** Removes the events before an offset of partition 0, like retention. */
  async expireEvents(topic: string, before: number): Promise<void> {
    const admin = this.kafka.admin();
    await admin.connect();
    await admin.fetchTopicOffsets(topic);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: `${before}` }] });
    await admin.disconnect();
  }

  /** Lets a job's leases run out now. */
  expireLeases({ id }: BatchJob): Promise<void> {
    return this.sql(
      `UPDATE batches.job_slices s SET lease_expires_at = now() FROM batches.jobs
       WHERE job_uid = uid AND id = $1 AND s.status = 'leased'`,
      [id],
    );
  }

  async sql(text: string, values: unknown[]): Promise<void> {
    const database = new Client({ connectionString: this.bed.database.url });
    await database.connect();
    await database.query(text, values).finally(() => database.end());
  }
}
