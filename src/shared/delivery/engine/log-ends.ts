import { GroupCommit } from '#common/async/group-commit.js';
import type { LogAdmin, TopicOffsets } from '#kafka/client/event-log.js';
import type { DeliveryLog } from './ports.js';

/** Asks Kafka where topics end. All callers share one lookup at a time, so they cannot flood it. */
export class LogEnds {
  private readonly lookups = new GroupCommit((topics: readonly string[]) =>
    this.admin.offsetsOfTopics([...new Set(topics)], 'latest'),
  );
  private isFailing = false;

  constructor(
    private readonly admin: Pick<LogAdmin, 'offsetsOfTopics'>,
    private readonly log: DeliveryLog,
  ) {}

  /** The readable ends at some moment after the call; undefined: Kafka does not say. Never rejects. */
  async of(topic: string): Promise<TopicOffsets | undefined> {
    try {
      const ends = await this.lookups.run(topic, 1);
      this.isFailing = false;
      return ends.get(topic);
    } catch (error) {
      if (!this.isFailing) this.log.warn(`Short polls may miss new messages: ${String(error)}`);
      this.isFailing = true;
      return undefined;
    }
  }
}
