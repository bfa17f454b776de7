/** Records as programs other than Millrace write them; for the specs of what reads them. */
import type { CloudEvent } from '#model/events/cloud-event.js';
import {
  fromRecord,
  type KafkaHeader,
  type ReadRecord,
} from '#model/events/codec/kafka-binding.js';

/** Where the records lie. */
export const place = {
  topic: 'orders',
  topicId: 'c6d5a7e0-0000-4000-8000-000000000001',
  partition: 3,
  leaderEpoch: 5,
  offset: 42,
  timestamp: 1_700_000_000_000,
};

/** A header of a record. */
export const headerOf = (name: string, value: string | Buffer): KafkaHeader => ({
  name,
  value: Buffer.from(value),
});

/** The event that a record is read as; what is not given is empty. */
export const readForeign = (record: Partial<ReadRecord>): CloudEvent =>
  fromRecord({ ...place, key: null, value: null, headers: [], ...record });
