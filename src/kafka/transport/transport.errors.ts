import {
  errorClass,
  MillraceError,
  type ErrorDetails,
  type ErrorKind,
} from '#lib/errors/millrace-error.js';

/**
 * Another module did not respond in time. The request was _possibly_ executed.
 * @remedy Check whether it was, and try again after `Retry-After`.
 */
export class RequestTimedOut extends errorClass('TRANSPORT.REQUEST_TIMED_OUT', 'unavailable') {
  constructor(contract: string, timeoutMs: number) {
    super(
      `No reply to ${contract} came within ${timeoutMs} ms. If this continues, check that Kafka works, and that a running process has its module in MILLRACE_MODULES.`,
      { contract, timeoutMs },
    );
  }
}

/**
 * Kafka does not respond, so Millrace cannot reach another module, or cannot find out whether a
 * topic, key or subscription exists.
 * @remedy Try again after `Retry-After`.
 */
export class TransportUnavailable extends errorClass('TRANSPORT.UNAVAILABLE', 'unavailable') {}

/**
 * Too many requests of this kind wait in another module, or it was handing them over to another
 * process. It refused this one.
 * @remedy Try again after `Retry-After`, with fewer requests at once.
 */
export class ModuleOverloaded extends errorClass('TRANSPORT.OVERLOADED', 'unavailable') {
  constructor(module: string, contract: string) {
    super(`Too many requests of ${contract} wait in ${module}.`, { module, contract });
  }
}

/**
 * A module does not know a request of another module, which probably runs a newer version.
 * @remedy Finish the upgrade of all processes, and try again.
 */
export class ContractUnknown extends errorClass('TRANSPORT.CONTRACT_UNKNOWN', 'unavailable') {
  constructor(module: string, contract: string) {
    super(
      `The module ${module} does not know the request "${contract}". All processes need the same version of Millrace.`,
      { module, contract },
    );
  }
}

/**
 * A Kafka request arrived after its deadline and was not executed.
 * @remedy Send it again, with a later deadline.
 */
export class DeadlinePassed extends errorClass('TRANSPORT.DEADLINE_PASSED', 'timeout') {}

/**
 * Call it after a wait that can outlast a request, and before the request has any effect. Its
 * sender may have given up, and sent newer requests since then.
 * @param deadline in Unix milliseconds; undefined if there is none
 * @throws DeadlinePassed
 */
export function requireInTime(deadline: number | undefined): void {
  if (deadline !== undefined && Date.now() >= deadline)
    throw new DeadlinePassed('A lookup ended after the deadline of the request.', { deadline });
}

/**
 * A message between modules does not match its contract's schema, or the deadline header of a
 * command is not a time.
 * @remedy See `/asyncapi.json`.
 */
export class ContractViolated extends errorClass('TRANSPORT.CONTRACT_VIOLATED', 'invalid') {}

/**
 * A module's reply does not match its contract: a bug in Millrace.
 * @remedy Report it with the log entry.
 */
export class ReplyInvalid extends errorClass('TRANSPORT.REPLY_INVALID', 'internal') {}

/**
 * A command names no [usable place for its reply](docs/reference/kafka-commands.md), and was not
 * executed. The log says so too.
 * @remedy Create the reply topic, and set both `kafka_replyTopic` and `kafka_correlationId`.
 */
export class ReplyAddressInvalid extends errorClass('TRANSPORT.REPLY_ADDRESS_INVALID', 'invalid') {}

/**
 * A command was handled, but its reply does not fit a record of the reply topic.
 * @remedy Raise the topic's `max.message.bytes`, or use REST.
 */
export class ReplyTooLarge extends errorClass('TRANSPORT.REPLY_TOO_LARGE', 'too-large') {
  constructor() {
    super(
      'The command was handled, but its reply does not fit a record. Raise max.message.bytes of the reply topic, or use REST.',
    );
  }
}

/**
 * Kafka returned a command that Millrace began before a crash or a rebalance. It was _possibly_
 * executed then, and is [not executed again](docs/reference/kafka-commands.md).
 * @remedy Read the current state, and send the command again if needed.
 */
export class CommandRepeated extends errorClass('TRANSPORT.COMMAND_REPEATED', 'conflict') {
  constructor() {
    super(
      'Millrace began this command before a restart, and does not repeat it. Read the present state, and send it again if needed.',
    );
  }
}

/**
 * A domain event's handler did not finish in time. The event is retried, then becomes a dead
 * letter.
 * @remedy Fix the cause, then retry the dead letter.
 */
export class HandlerTimedOut extends errorClass('TRANSPORT.HANDLER_TIMED_OUT', 'timeout') {}

/**
 * In every attempt to handle a domain event, the process ended or the attempt was interrupted. The
 * event became a dead letter.
 * @remedy Find out from the log why the process ended. Fix the cause, then retry the dead letter.
 */
export class HandlingNeverEnded extends errorClass('TRANSPORT.HANDLING_NEVER_ENDED', 'internal') {}

/**
 * Kafka has a message between modules that is damaged or in an unknown format. The module's dead
 * letters contain only its position.
 * @remedy Find the cause with the partition and offset in the dead letter. If another program wrote
 * the message, nothing was lost.
 */
export class MessageUnreadable extends errorClass('TRANSPORT.UNREADABLE', 'internal') {}

/**
 * One of Millrace's internal topics in Kafka has several partitions, or is not compacted, so
 * Millrace did not create it. Or [Kafka's policy or quota](docs/kafka/own-cluster.md) refuses the
 * topic. The process does not start.
 * @remedy Change the topic, the policy or the quota as the message says, or set another
 * `MILLRACE_KAFKA_PREFIX`.
 */
export class InternalTopicMisshapen extends errorClass('TRANSPORT.TOPIC_MISSHAPEN', 'internal') {}

/** Kafka refuses to create an internal topic, even with only its required configs. */
export class InternalTopicRefused extends InternalTopicMisshapen {}

/**
 * An internal message has no valid signature made with the installation's encryption key.
 * @remedy Give all processes the same `MILLRACE_ENCRYPTION_KEY`.
 */
export class MessageNotAuthentic extends errorClass('TRANSPORT.NOT_AUTHENTIC', 'unauthenticated') {
  constructor(fault: string) {
    super(`${fault} All processes need the same MILLRACE_ENCRYPTION_KEY.`);
  }
}

/**
 * The definition is too large for one Kafka record.
 * @remedy Make it smaller.
 */
export class OutboxRecordTooLarge extends errorClass('TRANSPORT.RECORD_TOO_LARGE', 'too-large') {}

/**
 * This process does not run the module.
 * @remedy Send the request to the process that runs it.
 */
export class ModuleNotHere extends errorClass('TRANSPORT.MODULE_NOT_HERE', 'not-found') {}

/**
 * The module has no dead letter with this id.
 * @remedy List them.
 */
export class ModuleDeadLetterNotFound extends errorClass(
  'TRANSPORT.DEAD_LETTER_NOT_FOUND',
  'not-found',
) {}

/** An error as Kafka transports it. */
export interface ErrorOnWire {
  readonly code: string;
  readonly kind: ErrorKind;
  readonly message: string;
  readonly details: ErrorDetails;
}

/** The other side's error: same code, kind, message and details. */
export class RemoteError extends MillraceError {
  readonly code: string;
  readonly kind: ErrorKind;
  constructor(error: ErrorOnWire) {
    super(error.message, error.details);
    this.code = error.code;
    this.kind = error.kind;
  }
}
