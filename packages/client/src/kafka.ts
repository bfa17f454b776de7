/** `@millrace/client/kafka`: retries and dead letters for a Kafka consumer, in one line. */
export { withCauseHeaders } from './kafka/cause-headers.js';
export type { TopicStatus } from './kafka/member.js';
export type { HandlerOptions, WithMillraceOptions } from './kafka/options.js';
export { checkHandlerOptions, checkOptions } from './kafka/options.js';
export { jobOf, type QueuedRecord } from './kafka/payload.js';
export type { WithoutQueue } from './kafka/queued-consumer.js';
export { messageIdOf } from './kafka/record-event.js';
export { withMillrace, type MillraceControl, type MillraceStatus } from './kafka/with-millrace.js';
