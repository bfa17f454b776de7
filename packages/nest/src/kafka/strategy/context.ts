import { RejectMessage, type QueueMessage, type WorkContext } from '@millrace/client';
import { KafkaContext } from '@nestjs/microservices';

type Consumer = ReturnType<KafkaContext['getConsumer']>;

/** These methods of kafkajs would act on a topic that the consumer does not read. */
const REFUSED: Readonly<Record<string, string>> = {
  commitOffsets: 'Return from the handler to acknowledge the record',
  seek: 'Throw to get the record again',
  pause: 'Throw SnoozeMessage, or pause the queue',
  resume: 'Resume the queue',
};

/** The `KafkaContext` of a record that comes from a queue. It also offers the job. */
export class MillraceContext extends KafkaContext {
  // Private names, so that a logger which prints the context leaves out the lease's receipt.
  readonly #job: QueueMessage;
  readonly #work: WorkContext;

  /** @internal */
  constructor(context: KafkaContext, job: QueueMessage, work: WorkContext) {
    super(context.getArgs());
    this.#job = job;
    this.#work = work;
  }

  /** The job, with its `id`, its `attempts` and `lastDelivery`. */
  getJob(): QueueMessage {
    return this.#job;
  }

  /** The job's `signal`, `stopping` and `progress`. */
  getWorkContext(): WorkContext {
    return this.#work;
  }

  /**
   * The server's consumer. `commitOffsets`, `seek`, `pause` and `resume` throw RejectMessage: a retry
   * would only repeat the handler's work.
   */
  override getConsumer(): Consumer {
    const refuse = (name: string) => () => {
      const reason = `${this.getTopic()} comes from a queue, so consumer.${name} cannot work.`;
      throw new RejectMessage(`${reason} ${REFUSED[name]}, or set { millrace: false }.`);
    };
    const refusals = Object.keys(REFUSED).map((name) => [name, refuse(name)]);
    return { ...super.getConsumer(), ...Object.fromEntries(refusals) };
  }
}
