import type { AttributeRules } from '#model/topics/record-attributes.generated.js';
import type { HeaderMode } from '#model/topics/topic-state.js';
/** A partition, identified by the topic's id: a recreated topic has others. */
export interface PartitionAddress {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** Whether records that are fetched now lose the attributes in their headers. */
  readonly headerMode?: () => HeaderMode;
  /** Where the plain records that are fetched now have their tenant and their type. */
  readonly attributeRules?: () => AttributeRules | undefined;
}
