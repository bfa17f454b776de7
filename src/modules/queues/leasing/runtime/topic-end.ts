import type { DeliveryLog } from '#engine/runtime/ports.js';
import type { LogAdmin } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { GroupCommit } from '#lib/async/group-commit.js';
import { within } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { TopicOffsets } from '#model/log/log-record.js';

/** The services that finding a topic's end needs. */
export interface TopicEndServices {
  readonly admin: Pick<LogAdmin, 'offsetsOfTopics'>;
  readonly log: DeliveryLog;
}

/**
 * Asks Kafka where a topic ends. Concurrent callers share a lookup, so as not to overload Kafka.
 */
export class TopicEnd {
  private readonly lookups = new GroupCommit(() =>
    this.services.admin.offsetsOfTopics([this.topic], 'latest'),
  );
  private isFailing = false;

  constructor(
    private readonly topic: string,
    private readonly services: TopicEndServices,
  ) {}

  /**
   * The topic's readable end, from a lookup that starts no earlier than this call. Returns
   * undefined if Kafka fails or does not answer in time. Never rejects.
   */
  async find(withinMs: number): Promise<TopicOffsets | undefined> {
    // While Kafka fails, only one caller waits for it. Otherwise every short poll would be delayed.
    if (this.isFailing && !this.lookups.isIdle) return undefined;
    try {
      const late = (): Error => new LogUnavailable('Kafka is slow to say where the topic ends.');
      const ends = await within(withinMs, this.lookups.run(null, 1), late);
      this.isFailing = false;
      return ends.get(this.topic);
    } catch (error) {
      if (!this.isFailing)
        this.services.log.warn(
          `Short polls may miss new events of ${this.topic}: ${messageOf(error)}`,
        );
      this.isFailing = true;
      return undefined;
    }
  }
}
