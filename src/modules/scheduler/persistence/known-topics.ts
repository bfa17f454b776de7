import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** The topic to which a row belongs. */
export interface OfTopic {
  readonly topic: string;
  readonly topicUid: string;
}

/** Tells the rows of a deleted topic from those of a new topic with its name. */
@Injectable()
export class KnownTopics {
  private readonly byName: StateIndex<TopicState>;

  constructor(@InjectStateTable(topicsState) private readonly table: StateTable<TopicState>) {
    this.byName = table.indexBy(({ name }) => name);
  }

  /** The uid of the topic that has this name now. */
  uidOf(name: string): string | null {
    return this.byName.get(name)?.uid ?? null;
  }

  /** Whether this process has read the topic's deletion. */
  sawDeletion({ topicUid: uid }: OfTopic): boolean {
    return !this.table.get(uid) && this.table.versionOf(uid) !== undefined;
  }

  /**
   * Whether the topic was deleted, or another one has its name. A topic that is merely unknown does
   * not count: on a new Kafka, all are unknown until the catalog has published them.
   */
  isDeleted(row: OfTopic): boolean {
    if (this.table.get(row.topicUid)) return false;
    return this.sawDeletion(row) || this.uidOf(row.topic) !== null;
  }

  /** Waits until this process knows every topic that exists now. @returns false in an outage */
  caughtUp(): Promise<boolean> {
    return this.table.caughtUp();
  }
}
