import type { HeaderMode } from '#model/topics/topic-state.js';
/** A partition, identified by the topic's id: a recreated topic has others. */
export interface PartitionAddress {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** Whether records that are fetched now lose the attributes in their headers. */
  readonly headerMode?: () => HeaderMode;
}
