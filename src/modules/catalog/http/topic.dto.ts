import {
  ADOPT_DESCRIPTION,
  FORCE_DELETION,
  deleteData,
  topicSchema,
  topicSearch,
  type TopicView,
} from '#kafka/contracts/catalog.contracts.js';
import { DryRunQuery } from '#lib/http/dry-run-query.js';
import { bodyOf, OptionalField, OptionalText, QueryFlag } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import { topicInputSchema } from '#model/topics/topic-state.js';
import type { Topic } from '../domain/topic.js';

/** Body of PUT /v1/topics/{topic}. */
export class TopicBody extends bodyOf(topicInputSchema.properties) {}

/** Query of PUT /v1/topics/{topic}. */
export class PutTopicQuery extends DryRunQuery {
  @QueryFlag(ADOPT_DESCRIPTION)
  readonly adopt?: boolean;

  @QueryFlag(
    "A new topic without `partitions` gets the broker's default, as if a producer had created it.",
  )
  readonly brokerPartitions?: boolean;
}

/** Query of DELETE /v1/topics/{topic}. */
export class DeleteTopicQuery {
  @OptionalField(deleteData)
  readonly data?: 'delete';

  @QueryFlag(FORCE_DELETION)
  readonly force?: boolean;
}

/** Query of GET /v1/topics. */
export class TopicListQuery extends PageQuery {
  @OptionalText(topicSearch.maxLength, topicSearch.description)
  readonly q?: string;
}

/** The response of GET /v1/topics/{topic}/offsets. */
export const offsetsSchema = s.object({
  partitions: s.array(
    s.object({
      partition: s.integer(),
      fromOffset: s.integer('The first offset that Kafka still has.'),
      toOffset: s.integer('The offset after the last one that can be read.'),
    }),
  ),
  offlinePartitions: s.optional(
    s.array(s.integer(), 'Partitions without a leader. `partitions` lacks them.'),
  ),
});

/** Shows a topic. Only one that is still being created lacks Kafka's facts, and no route shows it. */
export const topicView = (topic: Topic): TopicView =>
  s.pick(topicSchema, {
    ...topic,
    status: topic.missing ? 'missing' : 'active',
    kafkaTopicId: topic.kafkaTopicId ?? '',
    createdAt: topic.createdAt.toISOString(),
  } as TopicView);
