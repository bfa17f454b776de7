import type { TopicPartition } from '#model/log/log-record.js';

const NONE: readonly number[] = [];

/** The partitions assigned to this process, whether it owns them or still has to acquire them. */
export class Assignment {
  private readonly topics = new Map<string, readonly number[]>();

  /** The assigned partitions of a topic, in ascending order. Each change creates a new array. */
  of(topic: string): readonly number[] {
    return this.topics.get(topic) ?? NONE;
  }

  has({ topic, partition }: TopicPartition): boolean {
    return this.of(topic).includes(partition);
  }

  add({ topic, partition }: TopicPartition): void {
    const all = [...new Set(this.of(topic)).add(partition)].sort((one, other) => one - other);
    this.topics.set(topic, all);
  }

  delete({ topic, partition }: TopicPartition): void {
    const left = this.of(topic).filter((each) => each !== partition);
    if (left.length > 0) this.topics.set(topic, left);
    else this.topics.delete(topic);
  }
}
