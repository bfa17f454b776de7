import {
  errorClass,
  MillraceError,
  type ErrorDetails,
  type ErrorKind,
} from '#common/errors/millrace-error.js';

/** No reply came before the deadline. The request may have been executed. */
export class RequestTimedOut extends errorClass('TRANSPORT.REQUEST_TIMED_OUT', 'unavailable') {
  constructor(contract: string, timeoutMs: number) {
    super(
      `No reply to ${contract} came within ${timeoutMs} ms. If this continues, check that Kafka works, and that a running process has its module in MILLRACE_MODULES.`,
      { contract, timeoutMs },
    );
  }
}

/** Kafka does not respond, so the message was not sent. */
export class TransportUnavailable extends errorClass('TRANSPORT.UNAVAILABLE', 'unavailable') {}

/** Too many requests of one contract wait in a module, so it did not execute this one. */
export class ModuleOverloaded extends errorClass('TRANSPORT.OVERLOADED', 'unavailable') {
  constructor(module: string, contract: string) {
    super(`Too many requests of ${contract} wait in ${module}.`, { module, contract });
  }
}

/** A module got a request that it has no handler for, probably from a newer process. */
export class ContractUnknown extends errorClass('TRANSPORT.CONTRACT_UNKNOWN', 'unavailable') {
  constructor(module: string, contract: string) {
    super(
      `The module ${module} does not know the request "${contract}". All processes need the same version of Millrace.`,
      { module, contract },
    );
  }
}

/** The request arrived after its deadline and was not executed. */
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

/** A message does not fit its contract's schema, or is no JSON. */
export class ContractViolated extends errorClass('TRANSPORT.CONTRACT_VIOLATED', 'invalid') {}

/** A handler's result does not fit its contract's reply schema, which is a bug of the handler. */
export class ReplyInvalid extends errorClass('TRANSPORT.REPLY_INVALID', 'internal') {}

/** A request names no usable place for its reply, and was not executed. */
export class ReplyAddressInvalid extends errorClass('TRANSPORT.REPLY_ADDRESS_INVALID', 'invalid') {}

/** A reply does not fit one record of its topic. The request itself has had its effect. */
export class ReplyTooLarge extends errorClass('TRANSPORT.REPLY_TOO_LARGE', 'too-large') {
  constructor() {
    super(
      'The command was handled, but its reply does not fit a record. Raise max.message.bytes of the reply topic, or use REST.',
    );
  }
}

/** Kafka has returned a command that Millrace began before, so it was not executed again. */
export class CommandRepeated extends errorClass('TRANSPORT.COMMAND_REPEATED', 'conflict') {
  constructor() {
    super(
      'Millrace began this command before a restart, and does not repeat it. Read the present state, and send it again if needed.',
    );
  }
}

/** An event's handler did not end in time. The attempt counts as failed. */
export class HandlerTimedOut extends errorClass('TRANSPORT.HANDLER_TIMED_OUT', 'timeout') {}

/** Every attempt to handle an event ended with the process, or did not end at all. */
export class HandlingNeverEnded extends errorClass('TRANSPORT.HANDLING_NEVER_ENDED', 'internal') {}

/** Kafka has an event that is damaged or in an unknown format. */
export class MessageUnreadable extends errorClass('TRANSPORT.UNREADABLE', 'internal') {}

/** Somebody else created or changed an internal topic of Millrace, which is unusable now. */
export class InternalTopicMisshapen extends errorClass('TRANSPORT.TOPIC_MISSHAPEN', 'internal') {}

/** Kafka refuses to create an internal topic, even with only its required configs. */
export class InternalTopicRefused extends InternalTopicMisshapen {}

/** An internal message lacks the signature with the installation's key. */
export class MessageNotAuthentic extends errorClass('TRANSPORT.NOT_AUTHENTIC', 'unauthenticated') {
  constructor(fault: string) {
    super(`${fault} All processes need the same MILLRACE_ENCRYPTION_KEY.`);
  }
}

/** A state or event is too large for one Kafka record. */
export class OutboxRecordTooLarge extends errorClass('TRANSPORT.RECORD_TOO_LARGE', 'too-large') {}

/** No module of this name runs in this process, so it cannot serve its dead letters. */
export class ModuleNotHere extends errorClass('TRANSPORT.MODULE_NOT_HERE', 'not-found') {}

/** No waiting dead letter has this id. */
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
