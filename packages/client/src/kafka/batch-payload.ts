/** What both clients need to call a service's `eachBatch`. */
import { nameOf, type KafkaMessage, type Session, type TopicPartition } from './session.js';

/** The `batch` of `eachBatch`, as both clients have it. */
export interface Batch extends TopicPartition {
  readonly highWatermark: string;
  readonly messages: KafkaMessage[];
  isEmpty(): boolean;
  firstOffset(): string;
  lastOffset(): string;
  offsetLag(): string;
  offsetLagLow(): string;
}

/** @param end the log's end, as far as it is known */
export function batchOf(name: TopicPartition, messages: KafkaMessage[], end: number): Batch {
  const [first, last] = [messages[0]!.offset, messages.at(-1)!.offset];
  const highest = Math.max(end - 1, Number(last));
  return {
    ...name,
    highWatermark: String(highest + 1),
    messages,
    isEmpty: () => false,
    firstOffset: () => first,
    lastOffset: () => last,
    offsetLag: () => String(highest - Number(last)),
    offsetLagLow: () => String(highest - Number(first)),
  };
}

/** Where the partitions of a session end, for the lags that a service is told. */
export class LogEnds {
  readonly #fetched = new Map<string, number>();
  readonly #asked = new Map<string, { at: number; read: Promise<ReadonlyMap<number, number>> }>();

  constructor(private readonly offsetsOf: Session['offsetsOf']) {}

  noteFetched(batch: TopicPartition & { readonly highWatermark: string }): void {
    this.#fetched.set(nameOf(batch), Number(batch.highWatermark));
  }

  /** Nothing is fetched while records come from the queue, so it then asks Kafka once a second. */
  async of(name: TopicPartition, source: 'kafka' | 'queue'): Promise<number> {
    const [{ topic, partition }, at] = [name, performance.now()];
    if (source === 'kafka') return this.#fetched.get(nameOf(name)) ?? 0;
    const former = this.#asked.get(topic);
    if (!former || at - former.at > 1_000) {
      // These figures are not worth a job's failure, so the former ones stay.
      const read = this.offsetsOf(topic, 'end').catch(() => former?.read ?? new Map());
      this.#asked.set(topic, { at, read });
    }
    return (await this.#asked.get(topic)!.read).get(partition) ?? 0;
  }
}
