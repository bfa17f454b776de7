export { currentCause, withCause, withChain } from './cause.js';
export type { Retry } from './connection.js';
export type { ReadOptions } from './control.js';
export { findDevServer, type DevServer } from './dev-server.js';
export { MillraceError, type Logger } from './errors.js';
export type {
  AnyEvents,
  EventOf,
  HandlersOf,
  MessageOf,
  NewEventOf,
  QueueMessageOf,
} from './event-map.js';
export type { Cause, CloudEvent, Gap, Message, MessageKey, NewEvent, Published } from './events.js';
export type {
  Attempt,
  CallOptions,
  Counts,
  ListOptions,
  Operation,
  Page,
  Ref,
  State,
} from './handle.js';
export { Millrace, type MillraceOptions, type PortalLinkOptions } from './millrace.js';
export type { components, paths } from './openapi.generated.js';
export type { JobOutcome, QueueOutcome, SkippedRange } from './outcomes.js';
export {
  PublishError,
  type PublishOptions,
  type Scheduled,
  type ScheduleOptions,
} from './publisher.js';
export type { QueueSettings } from './queue/ensure-queue.js';
export type { FollowOptions } from './queue/follow-job.js';
export type { Job, JobOptions, JobType } from './queue/job.js';
export { Queue, type AddedJob } from './queue/queue.js';
export type { Method, PathOf, RequestOptions, ResponseOf } from './request.js';
export type { StreamHandler } from './subscribe.js';
export type { PartitionRange, StoredMessage, TailOptions } from './tail.js';
export type {
  Timeline,
  TimelineEvent,
  TimelineOptions,
  TimelineRef,
  TimelineWaitOptions,
} from './timeline.js';
export type { Finished, Outcome, WaitOptions } from './wait-for.js';
export type { WatchOptions } from './watch.js';
export type { Delivery, Webhook } from './webhook.js';
export { causedByAbort } from './work/failure.js';
export {
  RejectMessage,
  RetryMessage,
  SnoozeMessage,
  type QueueMessage,
  type RunningWorker,
  type WorkContext,
  type WorkHandler,
} from './work/handler.js';
export type { QueueStall, WorkOptions } from './work/options.js';
export type { WorkQueues } from './work/queue-list.js';
