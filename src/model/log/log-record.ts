/** Records, and where they are in Kafka's log. */

/** Kafka's protocol has 32 bits, with a sign, for a partition's number. */
export const MAX_PARTITION = 2 ** 31 - 1;

/** A record header. Names may repeat, and their order is kept. */
export interface RecordHeader {
  readonly name: string;
  readonly value: Buffer;
  /** Set if the producer has sent null. `value` is then empty. */
  readonly isNull?: true;
}

/** A record of the log. Each access to `key`, `value` or `headers` decodes it again. */
export interface LogRecord {
  readonly topic: string;
  /** Kafka's id of the topic. */
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  /** Unix milliseconds; negative for none. */
  readonly timestamp: number;
  /** Epoch of the leader that accepted the record; -1: unknown. */
  readonly leaderEpoch: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
  /** Set while its topic does not trust CloudEvents headers: see `isWithheld`. */
  readonly checksKey?: boolean;
  /** Approximate size of key, value and headers. */
  readonly bytes: number;
  /**
   * Copies the record out of Kafka's response, which otherwise stays in memory as a whole. Call it
   * if you keep the record for longer than its neighbours.
   */
  detach(): void;
}

/** An offset for each partition of one incarnation of a topic. */
export interface TopicOffsets {
  readonly topicId: string;
  readonly offsets: ReadonlyMap<number, number>;
}

/** A partition of a topic. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}
