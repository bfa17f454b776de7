import { queueMetadataSchema } from '#model/subscriptions/sqs-metadata.js';
import { defineState } from './contract.js';

/** It is signed, because a record decides whether DeleteQueue deletes a topic. */
export const sqsQueuesState = defineState({
  name: 'sqs.queues.v1',
  owner: 'sqs',
  description: 'The names, attributes and tags of SQS queues, by uid.',
  authenticated: true,
  schema: queueMetadataSchema,
});
