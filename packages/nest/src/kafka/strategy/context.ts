import type { WorkContext } from '@millrace/client';
import type { QueuedRecord } from '@millrace/client/kafka';
import { KafkaContext } from '@nestjs/microservices';

/**
 * The `KafkaContext` of a record whose topic has a queue. It also offers the job, whether the record
 * comes from Kafka or from that queue.
 */
export class MillraceContext extends KafkaContext {
  // A private name, so that a logger which prints the context leaves out the lease's receipt.
  readonly #queued: QueuedRecord;

  /** @internal */
  constructor(context: KafkaContext, queued: QueuedRecord) {
    super(context.getArgs());
    this.#queued = queued;
  }

  /** The job, with its `id`, its `attempts` and `lastDelivery`. */
  getJob(): QueuedRecord['job'] {
    return this.#queued.job;
  }

  /** The job's `signal`, `stopping` and `progress`. */
  getWorkContext(): WorkContext {
    return this.#queued.work;
  }
}
