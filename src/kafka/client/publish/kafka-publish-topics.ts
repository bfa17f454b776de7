import { fetchTopicConfigs } from '../admin/topic-configs.js';
import type { Cluster } from '../cluster/cluster.js';
import type { TopicDirectory } from '../cluster/topic-directory.js';
import type { TopicDescription } from '../event-log.js';
import type { PublishTopic, PublishTopics } from './ports.js';

/** Kafka's default max.message.bytes. Larger batches would not be faster. */
const DEFAULT_MAX_BATCH_BYTES = 1_048_588;
const LIMIT_FRESH_MS = 30_000;
const ASK_TIMEOUT_MS = 2_000;

interface KnownLimit {
  readonly maxBatchBytes: number;
  readonly at: number;
}

/** Caches ids, leaders and batch limits of topics. */
export class KafkaPublishTopics implements PublishTopics {
  private readonly views = new WeakMap<TopicDescription, PublishTopic>();
  private readonly limits = new Map<string, KnownLimit>();

  constructor(
    private readonly cluster: Cluster,
    private readonly directory: TopicDirectory,
  ) {}

  cached(name: string): PublishTopic | undefined {
    const topic = this.directory.cached(name);
    return topic === undefined ? undefined : this.viewOf(topic);
  }

  async load(name: string): Promise<PublishTopic | undefined> {
    const topic = await this.directory.refresh(name);
    if (topic === undefined) return undefined;
    if (!this.limits.has(name)) await this.learnLimit(topic);
    return this.viewOf(topic);
  }

  /** Frees the limits of topics that Kafka no longer describes. */
  forgetDeletedTopics(): void {
    for (const name of this.limits.keys()) if (!this.directory.peek(name)) this.limits.delete(name);
  }

  private viewOf(topic: TopicDescription): PublishTopic {
    return this.views.getOrInsertComputed(topic, () => {
      this.renewLimit(topic);
      return {
        id: topic.id,
        leaders: topic.partitions.map(({ leader }) => leader),
        maxBatchBytes: this.limits.get(topic.name)?.maxBatchBytes ?? DEFAULT_MAX_BATCH_BYTES,
      };
    });
  }

  /** Refreshes an old limit in the background. */
  private renewLimit(topic: TopicDescription): void {
    const known = this.limits.get(topic.name);
    if (known === undefined || performance.now() - known.at < LIMIT_FRESH_MS) return;
    this.limits.set(topic.name, { ...known, at: performance.now() });
    this.learnLimit(topic).catch(() => this.limits.set(topic.name, known));
  }

  /** Without an answer, assumes Kafka's default: if Kafka rejects a batch, it is split. */
  private async learnLimit(topic: TopicDescription): Promise<void> {
    const { configs } = await fetchTopicConfigs(this.cluster, topic.name, ASK_TIMEOUT_MS);
    const limit = Number(configs['max.message.bytes'] ?? DEFAULT_MAX_BATCH_BYTES);
    const maxBatchBytes = Math.min(limit, DEFAULT_MAX_BATCH_BYTES);
    this.limits.set(topic.name, { maxBatchBytes, at: performance.now() });
    this.views.delete(topic);
  }
}
