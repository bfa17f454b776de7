import { errorClass } from '#common/errors/millrace-error.js';

/** A transform is invalid; `details.path` names the part. */
export class TransformInvalid extends errorClass('TRANSFORM.INVALID', 'invalid') {}

/** The extension of an event whose data was withheld. Its value is a `TransformFailure`. */
export const TRANSFORM_ERROR = 'millracetransformerror';

/** The reasons why an event cannot be shaped. No message quotes the event. */
export const failureMessages = {
  'not-json': "The transform needs a JSON object or array, and the event's data is neither.",
  'too-deep': "The event's data nests too many arrays on a path of the transform.",
  'too-large': "The transform's template gives a body of more than 1 MiB.",
} as const;
export type TransformFailure = keyof typeof failureMessages;

/** An event stays a dead letter, because it cannot be shaped. */
export class TransformFailed extends errorClass('TRANSFORM.FAILED', 'invalid') {
  constructor(failure: TransformFailure) {
    super(failureMessages[failure]);
  }
}
