/** What the SQS interface keeps about a queue. */
import * as s from '#lib/json/schema.js';

/** The facts about an SQS queue that neither its subscription nor its topic has. */
export const queueMetadataSchema = s.object({
  uid: s.string(),
  id: s.string("The subscription's id."),
  name: s.string('The name in SQS.'),
  subscriptionUid: s.nullable(s.string(), 'Null: CreateQueue has not finished.'),
  topicUid: s.nullable(s.string(), 'The topic that CreateQueue has made, if any.'),
  attributes: s.record(s.string()),
  tags: s.record(s.string()),
  purges: s.integer('Of a FIFO queue. Each makes it forget its deduplication ids.'),
  modifiedAt: s.time(),
});
export type QueueMetadata = s.Infer<typeof queueMetadataSchema>;
