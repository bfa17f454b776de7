export type { Night, Nightly, NightlySettings, NightlyWorkOptions } from './batch-jobs/nightly.js';
export type { BatchJobDefinition, BatchJobOptions } from './batch-jobs/run-batch-job.js';
export type { PageHandler } from './batch-jobs/slice-worker.js';
export { currentCause, withCause, withChain } from './events/cause.js';
export type { Retry } from './http/connection.js';
export type { ReadOptions } from './streams/control.js';
export { findDevServer, type DevServer } from './http/dev-server.js';
export { MillraceError, type Logger } from './errors.js';
export type { AnyEvents, EventOf, MessageOf, NewEventOf } from './events/event-map.js';
export type { HandlersOf, QueueMessageOf } from './work/typed-handlers.js';
export type {
  Cause,
  CloudEvent,
  Gap,
  Message,
  MessageKey,
  NewEvent,
  Published,
} from './events/events.js';
export type {
  Attempt,
  CallOptions,
  Counts,
  ListOptions,
  Operation,
  Page,
  Ref,
  State,
} from './http/handle.js';
export { parse, stringify } from './json.js';
export { Millrace, type MillraceOptions, type PortalLinkOptions } from './millrace.js';
export type { components, paths } from './openapi.generated.js';
export type { JobOutcome, QueueOutcome, SkippedRange } from './events/outcomes.js';
export {
  PublishError,
  type PublishOptions,
  type Scheduled,
  type ScheduleOptions,
} from './publish/publisher.js';
export type { Priority } from './events/job-options.js';
export { exponentialBackoff, type BackoffOptions } from './queue/backoff.js';
export type { QueueSettings } from './queue/ensure-queue.js';
export type { FollowOptions } from './queue/follow-job.js';
export type { Job, JobOptions, JobType } from './queue/job.js';
export type { FinishedJob } from './queue/job-result.js';
export { Queue, type AddedJob, type PurgeOptions } from './queue/queue.js';
export type { Method, PathOf, RequestOptions, ResponseOf } from './http/request.js';
export type { StreamHandler } from './streams/subscribe.js';
export type { PartitionRange, StoredMessage, TailOptions } from './streams/tail.js';
export type {
  Timeline,
  TimelineEvent,
  TimelineOptions,
  TimelineRef,
  TimelineWaitOptions,
} from './waits/timeline.js';
export type { Finished, Outcome, WaitOptions } from './waits/wait-for.js';
export type { WatchOptions } from './streams/watch.js';
export type { Delivery, Webhook } from './management/webhook.js';
export type {
  BatchContext,
  BatchHandler,
  BatchLimits,
  BatchOptions,
} from './work/batch-handler.js';
export { causedByAbort, verdictOf } from './work/failure.js';
export {
  RejectMessage,
  RetryMessage,
  SnoozeMessage,
  type QueueMessage,
  type RunningWorker,
  type WorkContext,
  type WorkHandler,
} from './work/handler.js';
export type { Middleware } from './work/middleware.js';
export type { QueueStall, WorkOptions } from './work/options.js';
export type { WorkQueues } from './work/queue-list.js';
