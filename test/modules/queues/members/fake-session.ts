import type {
  GroupCommit,
  KafkaMessage,
  Session,
  TopicPartition,
} from '../../../../packages/client/src/kafka/session.js';

/** A topic with one partition, and its consumer group. */
export interface FakeKafka {
  readonly topic: string;
  readonly records: readonly KafkaMessage[];
  commit: Pick<GroupCommit, 'offset' | 'metadata'>;
  /** The group accepts the commits of this generation only. */
  generation: number;
}

/** What a fake session is connected to. */
export interface Surroundings {
  readonly handle: Session['handle'];
  readonly handleBatch?: Session['handleBatch'];
  /** See `Member.takeRecords`. */
  take(from: TopicPartition, records: readonly KafkaMessage[], until: number, start: number): void;
  /** Carries a request to Kafka, and its answer back. Either may get lost. */
  ask<Answer>(execute: () => Answer): Promise<Answer>;
}

/** A session in memory. test/e2e/broker/sessions.test.ts holds it to the rules of the real ones. */
export class FakeSession implements Session {
  readonly assigned: Session['assigned'];
  readonly clusterId = undefined;
  readonly handle: Session['handle'];
  readonly handleBatch: Session['handleBatch'];
  readonly generation: number;
  /** Whether the service has paused the partition. */
  paused = false;
  private next: number | undefined;

  constructor(
    private readonly kafka: FakeKafka,
    private readonly surroundings: Surroundings,
  ) {
    this.assigned = new Map([[kafka.topic, [0]]]);
    this.handle = surroundings.handle;
    this.handleBatch = surroundings.handleBatch!;
    this.generation = kafka.generation;
  }

  commit(commits: readonly GroupCommit[]): Promise<void> {
    return this.surroundings.ask(() => {
      if (this.generation !== this.kafka.generation) throw new Error('It is no member any more.');
      for (const { offset, metadata } of commits) this.kafka.commit = { offset, metadata };
    });
  }

  commitsOf(): Promise<GroupCommit[]> {
    const { kafka } = this;
    return this.surroundings.ask(() => [{ topic: kafka.topic, partition: 0, ...kafka.commit }]);
  }

  offsetsOf(...[, at]: Parameters<Session['offsetsOf']>): ReturnType<Session['offsetsOf']> {
    const { records } = this.kafka;
    return this.surroundings.ask(() => new Map([[0, at === 'start' ? 0 : records.length]]));
  }

  fetchFrom(_: TopicPartition, offset: number): void {
    this.next = offset;
  }

  stopFetching(): void {
    this.next = undefined;
  }

  isPaused(): boolean {
    return this.paused;
  }

  /** Makes one fetch of at most so many records, if the member wants one. */
  fetch(most: number): void {
    const { next: start, kafka } = this;
    if (start === undefined || this.paused || start >= kafka.records.length) return;
    const records = kafka.records.slice(start, start + most);
    this.next = start + records.length;
    this.surroundings.take({ topic: kafka.topic, partition: 0 }, records, this.next, start);
  }
}
