import type { TopicDescription } from '../event-log.js';
import type { Cluster } from './cluster.js';

interface Known {
  readonly topic: TopicDescription;
  readonly at: number;
  /** Whether one of its leaders has failed since. */
  isDoubted?: boolean;
}

const ASK_TIMEOUT_MS = 2_000;
/** New partitions and recreated topics are detected after this time at the latest. */
const FRESH_MS = 3_000;

/** Caches descriptions of the topics in use. */
export class TopicDirectory {
  private readonly known = new Map<string, Known>();
  private readonly due = new Set<string>();
  private readonly asking = new Map<string, Promise<TopicDescription | undefined>>();

  constructor(private readonly cluster: Cluster) {}

  /** The cached description. If it is old, refreshes it in the background. */
  cached(name: string): TopicDescription | undefined {
    const known = this.known.get(name);
    if (known === undefined) return undefined;
    if (performance.now() - known.at > FRESH_MS) this.renew(name, known);
    return known.topic;
  }

  /** Refreshes all old descriptions in the background, which removes those of deleted topics. */
  renewAll(): void {
    for (const name of this.known.keys()) this.cached(name);
  }

  /** The cached description, however old. */
  peek(name: string): TopicDescription | undefined {
    return this.known.get(name)?.topic;
  }

  /** Like `peek`, but undefined if a leader of the topic has failed since. */
  trusted(name: string): TopicDescription | undefined {
    const known = this.known.get(name);
    return known?.isDoubted ? undefined : known?.topic;
  }

  /** A request to this broker has failed. A frozen one never reports that it has lost a partition. */
  doubt(broker: number): void {
    for (const known of this.known.values())
      known.isDoubted ||= known.topic.partitions.some(({ leader }) => leader === broker);
  }

  /** Asks Kafka. Concurrent callers share the request. @throws LogUnavailable */
  async refresh(name: string): Promise<TopicDescription | undefined> {
    return this.asking.getOrInsertComputed(name, () =>
      this.ask(name).finally(() => this.asking.delete(name)),
    );
  }

  /** Topics that are due in the same turn of the event loop share one request. */
  private renew(name: string, known: Known): void {
    this.known.set(name, { ...known, at: performance.now() });
    if (this.due.size === 0) setImmediate(() => void this.renewDue());
    this.due.add(name);
  }

  private async renewDue(): Promise<void> {
    const names = [...this.due];
    this.due.clear();
    try {
      const topics = await this.cluster.topics(names, ASK_TIMEOUT_MS);
      for (const name of names) this.keep(name, topics.get(name));
    } catch {
      // The old descriptions stay until they are due again.
    }
  }

  private keep(name: string, topic: TopicDescription | undefined): void {
    if (topic === undefined) this.known.delete(name);
    else this.known.set(name, { topic, at: performance.now() });
  }

  private async ask(name: string): Promise<TopicDescription | undefined> {
    const topic = (await this.cluster.topics([name], ASK_TIMEOUT_MS)).get(name);
    this.keep(name, topic);
    return topic;
  }
}
