/** Where a subscription stands, as the module that delivers it tells the one that defines it. */
import * as s from '#lib/json/schema.js';
import { finishedSchema } from './subscription-state.js';

/** The offsets of a partition from a subscription's position to the end. */
export interface UnreadRange {
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/** Which jobs of its topic a queue has finished. A dead letter counts as finished. */
export const queuePositionSchema = s.object({
  kafkaTopicId: s.string(),
  start: s.record(s.integer(), 'The first unfinished offset of each partition.'),
  finished: finishedSchema,
});
export type QueuePosition = s.Infer<typeof queuePositionSchema>;
