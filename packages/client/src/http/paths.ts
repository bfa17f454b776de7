/** The paths of the resources whose routes several files call. */
export const TOPIC = '/v1/topics/{topic}';
export const SUBSCRIPTION = '/v1/subscriptions/{id}';
export const QUEUE = '/v1/queues/{id}';
export const STREAM = '/v1/streams/{id}';
export const BATCH_JOB = '/v1/batch-jobs/{id}';
