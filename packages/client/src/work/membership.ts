import type { Slots } from '../slots.js';
import type { BatchContext } from './batch-handler.js';
import type { QueueMessage, WorkHandler } from './handler.js';
import type { Isolation } from './isolation.js';
import type { Lease } from './lease.js';
import type { PartitionEpochs } from './options.js';
import type { Runner, Task, CallFailure } from './runner.js';
import type { Settlement } from './settler.js';

/** A member's call of its handler for one job. */
export interface MemberCall {
  readonly handler: WorkHandler;
  /** Called once, at the handler's end or timeout. @returns what to tell the queue */
  end(settlement: Settlement): Settlement;
}

/** One call of a handler with several jobs. */
export interface BatchCall {
  call(): unknown;
  /** Called once, at the handler's end or timeout. Jobs that it does not settle share the failure. */
  end(failure?: CallFailure): void;
}

/** What a member with `eachBatch` adds to a worker. */
export interface MemberBatches {
  /** The most jobs of one call. The worker leases more at once. */
  readonly maxSize: number;
  /** Shared with the batches from Kafka. */
  readonly isolation: Isolation;
  /** Lets the workers of a partition take turns. */
  turnsOf(partition: number): Slots;
  /** Whether a job has succeeded already. Ask in the order of the offsets. */
  skips(job: QueueMessage): boolean;
  /** Called in a free slot. @returns undefined if the jobs must go back */
  begin(
    jobs: readonly QueueMessage[],
    task: Task,
    context: Pick<BatchContext, 'signal'>,
    settle: (at: number, settlement: Settlement) => void,
  ): BatchCall | undefined;
}

/** What the member of a consumer group adds to a worker. It takes the place of the handlers. */
export interface Membership {
  readonly partitions: PartitionEpochs;
  /** Whether it asks for each partition's jobs by offset. */
  readonly inOrder: boolean;
  /** Shared with the consumer's other workers, and with its records from Kafka. */
  readonly runner: Runner;
  readonly batches: MemberBatches | undefined;
  /**
   * Called before a job waits for a slot.
   * @returns a promise if the record, or another one of its key, has begun on Kafka. It resolves
   *   with the job's result, or with undefined when the job may start.
   */
  takeOver(job: QueueMessage, lease: Lease): Promise<Settlement | undefined> | undefined;
  /** Called in a free slot. @returns the job's result if it must not run */
  begin(job: QueueMessage, task: Task): MemberCall | Settlement;
}
