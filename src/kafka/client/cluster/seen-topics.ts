import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { TopicDescription } from '../event-log.js';
import { LogUnavailable } from '../log.errors.js';

/** See `Cluster`. */
interface Brokers {
  tryToCreate(
    name: string,
    timeoutMs: number,
  ): Promise<{ errorCode: number; errorMessage?: string | null }>;
  topics(names: null, timeoutMs: number): Promise<ReadonlyMap<string, unknown>>;
}

/** Only a restore removes partitions. A broker that is behind catches up sooner than this. */
const BELIEVE_FEWER_AFTER_MS = 30_000;
/** The controller returns these before it looks for the topic. */
const INCONCLUSIVE: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_REPLICATION_FACTOR,
]);

/** ZooKeeper keeps a deleted topic's name until its last replica is gone. Only the message shows that. */
export const isBeingDeleted = (refusalOfCreation?: string | null): boolean =>
  refusalOfCreation?.includes('marked for deletion') === true;

/**
 * Detects a broker whose metadata is behind, as after its start. Readers skip the events of a topic
 * that seems deleted, and keys move if a topic seems to have fewer partitions. See
 * docs/design/kafka-client.md#a-topic-that-seems-deleted.
 */
export class SeenTopics {
  private readonly seen = new Map<string, { id: string; count: number; fewerSince?: number }>();

  constructor(
    private readonly cluster: Brokers,
    witness?: string,
  ) {
    if (witness !== undefined) this.seen.set(witness, { id: '', count: 0 });
  }

  /** A topic that shows whether a broker is behind; undefined if one of `names` does, or none. */
  witnessFor(names: readonly string[]): string | undefined {
    return names.every((name) => !this.seen.has(name)) ? this.seen.keys().next().value : undefined;
  }

  /** Compares a broker's answer with the earlier ones. @throws LogUnavailable if it is behind */
  async check(name: string, topic: TopicDescription | undefined, timeoutMs: number): Promise<void> {
    const before = this.seen.get(name);
    const behind = () => new LogUnavailable(`A Kafka broker has not loaded topic ${name} yet.`);
    if (topic === undefined) {
      if (before !== undefined && !(await this.isDeleted(name, timeoutMs))) throw behind();
      this.seen.delete(name);
      return;
    }
    if (before?.id === topic.id && topic.partitions.length < before.count) {
      before.fewerSince ??= performance.now();
      if (performance.now() - before.fewerSince < BELIEVE_FEWER_AFTER_MS) throw behind();
    }
    this.seen.set(name, { id: topic.id, count: topic.partitions.length });
  }

  private async isDeleted(name: string, timeoutMs: number): Promise<boolean> {
    const { errorCode, errorMessage } = await this.cluster.tryToCreate(name, timeoutMs);
    if (errorCode === ErrorCode.REQUEST_TIMED_OUT) return false;
    if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return isBeingDeleted(errorMessage);
    if (!INCONCLUSIVE.has(errorCode)) return true;
    // A broker that has loaded its metadata lists at least Millrace's own topics.
    const all = await this.cluster.topics(null, timeoutMs);
    return all.size > 0 && !all.has(name);
  }
}
