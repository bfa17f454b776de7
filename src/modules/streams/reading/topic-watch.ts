import { Inject, Injectable, Logger } from '@nestjs/common';

import { EVENT_LOG, type EventLog, type TopicDescription } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';

const FRESH_MS = 1_000;

interface Known {
  readonly at: number;
  readonly description: Promise<TopicDescription | undefined>;
}

/** Descriptions of topics, queried once a second or after a change, however many readers ask. */
@Injectable()
export class TopicWatch {
  private readonly logger = new Logger('TopicWatch');
  private readonly known = new Map<string, Known>();

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(topicsState) table: StateTable<TopicState>,
  ) {
    // A topic may be deleted, created again and read within a second.
    table.onChange((_, state, previous) => {
      const changed = state ?? previous;
      if (changed !== undefined) this.known.delete(changed.name);
    });
  }

  /**
   * The topic, at most a second old; undefined: Kafka has no topic with this name. @throws
   * LogUnavailable
   */
  describe(topic: string): Promise<TopicDescription | undefined> {
    const now = this.clock.monotonicMs();
    const known = this.known.get(topic);
    if (known !== undefined && now - known.at < FRESH_MS) return known.description;
    this.dropStale(now);
    const description = this.log.admin.describeTopic(topic);
    this.known.set(topic, { at: now, description });
    description.catch(() => this.known.delete(topic));
    return description;
  }

  /** Like `describe`, but logs an error and returns undefined while Kafka does not respond. */
  async describeIfKnown(topic: string): Promise<TopicDescription | undefined> {
    try {
      return await this.describe(topic);
    } catch (error) {
      this.logger.warn(`The partitions of ${topic} cannot be read: ${String(error)}`);
      return undefined;
    }
  }

  private dropStale(now: number): void {
    for (const [topic, { at }] of this.known) if (now - at >= FRESH_MS) this.known.delete(topic);
  }
}
