import type { LogPublisher, OutgoingRecord } from '#kafka/client/event-log.js';
import { LogError } from '#kafka/client/log.errors.js';
import { within } from '#lib/async/wait.js';
import { TransportUnavailable } from '../transport.errors.js';

const SEND_WITHIN_MS = 6_000;

/** Records of one topic, in order. */
export interface TopicRecords {
  readonly topic: string;
  readonly records: readonly OutgoingRecord[];
}

/** Builds a record whose key also chooses its partition. A null value deletes the key. */
export function keyedRecord(
  name: string,
  value: string | null,
  headers: OutgoingRecord['headers'] = [],
): OutgoingRecord {
  const key = Buffer.from(name);
  return { key, value: value === null ? null : Buffer.from(value), headers, partitionBy: key };
}

/** Sends the messages between modules that pass no outbox, through the log's client. */
export class RecordSender {
  constructor(private readonly publisher: LogPublisher) {}

  /**
   * Resolves when Kafka has stored all records, and rejects after 6 s at the latest. After a
   * failure, any of them may be stored.
   * @throws LogError the first error of a record
   * @throws TransportUnavailable if Kafka did not respond in time
   */
  async send(topics: readonly TopicRecords[]): Promise<void> {
    const sent = topics.map(({ topic, records }) => this.publisher.publish(topic, records));
    const outcomes = await within(SEND_WITHIN_MS, Promise.all(sent), () => {
      return new TransportUnavailable(`Kafka did not acknowledge within ${SEND_WITHIN_MS} ms.`);
    });
    const failure = outcomes.flat().find((outcome) => outcome instanceof LogError);
    if (failure !== undefined) throw failure;
  }
}
