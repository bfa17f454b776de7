import type { TopicPartition } from '#model/log/log-record.js';

/** The partitions of one topic in a share. */
interface TopicShare {
  /** The member already owns them. Moving one costs a hand-over. */
  readonly held: number[];
  readonly fresh: number[];
}

const countOf = (share: TopicShare | undefined): number =>
  share === undefined ? 0 : share.held.length + share.fresh.length;

/** The planned partitions of one member. */
export class Share {
  size = 0;
  private readonly topics = new Map<string, TopicShare>();

  constructor(
    readonly memberId: string,
    private readonly subscribed: ReadonlySet<string>,
  ) {}

  mayHave(topic: string): boolean {
    return this.subscribed.has(topic);
  }

  count(topic: string): number {
    return countOf(this.topics.get(topic));
  }

  add({ topic, partition }: TopicPartition, held: boolean): void {
    const share = this.topics.getOrInsert(topic, { held: [], fresh: [] });
    (held ? share.held : share.fresh).push(partition);
    this.size += 1;
  }

  /**
   * A topic of which another member can take a partition, so that the topic stays evenly spread.
   * @param kind whether to look among the partitions that this member owns already, or the others
   */
  surplusFor(other: Share, kind: keyof TopicShare): string | undefined {
    for (const [topic, share] of this.topics)
      if (share[kind].length > 0 && other.mayHave(topic) && countOf(share) > other.count(topic))
        return topic;
    return undefined;
  }

  /** Moves one of its partitions of a topic. Prefers one that the member does not own yet. */
  passTo(other: Share, topic: string): void {
    const { fresh, held } = this.topics.get(topic)!;
    this.size -= 1;
    other.add({ topic, partition: (fresh.pop() ?? held.pop())! }, false);
  }

  partitions(): readonly TopicPartition[] {
    return [...this.topics].flatMap(([topic, { held, fresh }]) =>
      [...held, ...fresh].map((partition) => ({ topic, partition })),
    );
  }
}
