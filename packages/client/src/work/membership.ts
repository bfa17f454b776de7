import type { QueueMessage, WorkHandler } from './handler.js';
import type { Lease } from './lease.js';
import type { PartitionEpochs } from './options.js';
import type { Runner, Task } from './runner.js';
import type { Settlement } from './settler.js';

/** A member's call of its handler for one job. */
export interface MemberCall {
  readonly handler: WorkHandler;
  /** Called once, at the handler's end or timeout. @returns what to tell the queue */
  end(settlement: Settlement): Settlement;
}

/** What the member of a consumer group adds to a worker. It takes the place of the handlers. */
export interface Membership {
  readonly partitions: PartitionEpochs;
  /** Whether it asks for each partition's jobs by offset. */
  readonly inOrder: boolean;
  /** Shared with the consumer's other workers, and with its records from Kafka. */
  readonly runner: Runner;
  /**
   * Called before a job waits for a slot.
   * @returns a promise if the record, or another one of its key, has begun on Kafka. It resolves
   *   with the job's result, or with undefined when the job may start.
   */
  takeOver(job: QueueMessage, lease: Lease): Promise<Settlement | undefined> | undefined;
  /** Called in a free slot. @returns the job's result if it must not run */
  begin(job: QueueMessage, task: Task): MemberCall | Settlement;
}
