import type { Isolation } from '../work/isolation.js';
import type { Runner } from '../work/runner.js';
import type { FetchBudget } from './fetch-budget.js';
import type { BatchSize } from './fetched-records.js';
import type { PartitionRules } from './partition.js';
import type { TopicQueue } from './topic-queue.js';

/** A topic with a queue, as it is the same in all sessions of a consumer. */
export interface QueuedTopic {
  readonly queue: TopicQueue;
  readonly runner: Runner;
  readonly budget: FetchBudget;
  readonly rules: Omit<PartitionRules, 'mustWait' | 'ordering' | 'onPassed'>;
  /** Set if the service has `eachBatch`. */
  readonly batches?: (BatchRules & { readonly isolation: Isolation }) | undefined;
}

/** How a service wants its batches. */
export interface BatchRules extends BatchSize {
  /** Its `eachBatchAutoResolve`. */
  readonly autoResolves: boolean;
}
