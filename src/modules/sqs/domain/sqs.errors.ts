import type { ErrorKind, MillraceError } from '#lib/errors/millrace-error.js';

const OLD = 'AWS.SimpleQueueService.';

/** SQS's errors by their type in JSON, each with its status and its code in the Query protocol. */
const ERRORS = {
  AccessDeniedException: [403, 'AccessDenied'],
  BatchEntryIdsNotDistinct: [400, `${OLD}BatchEntryIdsNotDistinct`],
  BatchRequestTooLong: [400, `${OLD}BatchRequestTooLong`],
  EmptyBatchRequest: [400, `${OLD}EmptyBatchRequest`],
  IncompleteSignatureException: [400, 'IncompleteSignature'],
  InternalFailure: [500, 'InternalFailure'],
  InvalidAttributeName: [400, 'InvalidAttributeName'],
  InvalidAttributeValue: [400, 'InvalidAttributeValue'],
  InvalidBatchEntryId: [400, `${OLD}InvalidBatchEntryId`],
  InvalidMessageContents: [400, 'InvalidMessageContents'],
  InvalidParameterValueException: [400, 'InvalidParameterValue'],
  InvalidSignatureException: [403, 'SignatureDoesNotMatch'],
  MissingAuthenticationTokenException: [403, 'MissingAuthenticationToken'],
  MissingRequiredParameterException: [400, 'MissingParameter'],
  QueueDoesNotExist: [400, `${OLD}NonExistentQueue`],
  QueueNameExists: [400, 'QueueAlreadyExists'],
  ReceiptHandleIsInvalid: [404, 'ReceiptHandleIsInvalid'],
  RequestThrottled: [403, 'RequestThrottled'],
  RequestTimeoutException: [408, 'RequestTimeout'],
  ResourceNotFoundException: [404, 'ResourceNotFoundException'],
  SerializationException: [400, 'MalformedInput'],
  ServiceUnavailable: [503, 'ServiceUnavailable'],
  TooManyEntriesInBatchRequest: [400, `${OLD}TooManyEntriesInBatchRequest`],
  UnrecognizedClientException: [403, 'InvalidClientTokenId'],
  UnsupportedOperation: [400, `${OLD}UnsupportedOperation`],
} as const;

/** The name by which an SDK picks the class of an error. */
export type SqsErrorType = keyof typeof ERRORS;

/** An error as SQS reports it. Clients compare its `type`, or its older `code`. */
export class SqsError extends Error {
  override readonly name = 'SqsError';
  readonly status: number;
  readonly code: string;

  constructor(
    readonly type: SqsErrorType,
    message: string,
  ) {
    super(message);
    [this.status, this.code] = ERRORS[type];
  }

  /** Whether the same request would fail again. */
  get isSenderFault(): boolean {
    return this.status < 500 && this.type !== 'RequestThrottled';
  }
}

/** The error for input that breaks a rule. */
export const invalid = (message: string): SqsError =>
  new SqsError('InvalidParameterValueException', message);

/** The error for one parameter's value. */
export const invalidValue = (name: string, value: string | number, reason: string): SqsError =>
  invalid(
    `Value ${String(value).slice(0, 1_024)} for parameter ${name} is invalid. Reason: ${reason}`,
  );

/** A handle whose message is gone, or with another worker. SQS reports it differently in a batch. */
export class HandleOutdated extends SqsError {
  /** gocloud.dev compares its code, and AWS's messaging library for .NET also its text. */
  readonly inBatch: SqsError;

  /** @param reason a sentence without its full stop */
  constructor(handle: string, reason: string) {
    const { type, message } = invalidValue('ReceiptHandle', handle, `${reason}.`);
    super(type, message);
    this.inBatch = new SqsError('ReceiptHandleIsInvalid', reason);
  }
}

/** The error for a missing parameter. */
export const missing = (name: string): SqsError =>
  new SqsError(
    'MissingRequiredParameterException',
    `The request must contain the parameter ${name}.`,
  );

/** The error for a queue that is missing, or hidden from the caller. */
export const noSuchQueue = (): SqsError =>
  new SqsError('QueueDoesNotExist', 'The specified queue does not exist.');

const TYPE_OF_KIND: Readonly<Partial<Record<ErrorKind, SqsErrorType>>> = {
  unauthenticated: 'UnrecognizedClientException',
  forbidden: 'AccessDeniedException',
  'not-found': 'QueueDoesNotExist',
  overloaded: 'RequestThrottled',
  timeout: 'ServiceUnavailable',
  unavailable: 'ServiceUnavailable',
};

/** An error of Millrace in SQS's terms. Its message keeps Millrace's own code. */
export function translate({ kind, code, publicMessage }: MillraceError): SqsError {
  if (kind === 'internal') return new SqsError('InternalFailure', `See Millrace's log. (${code})`);
  // An error between the modules is never the caller's fault.
  const type = code.startsWith('TRANSPORT.') ? 'ServiceUnavailable' : TYPE_OF_KIND[kind];
  return new SqsError(type ?? 'InvalidParameterValueException', `${publicMessage} (${code})`);
}

/** The result of `work`, or the SqsError that it throws. */
export function orRefusal<Result>(work: () => Result): Result | SqsError {
  try {
    return work();
  } catch (error) {
    if (error instanceof SqsError) return error;
    throw error;
  }
}
