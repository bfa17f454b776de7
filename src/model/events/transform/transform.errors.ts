import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * The [transform](docs/events/transforms.md) is not valid, or has [a near
 * miss](docs/events/transforms.md); `path` names the part.
 * @remedy Correct that part.
 */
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

/**
 * A transform [could not shape the event](docs/events/transforms.md), so Millrace did not send it.
 * This is the error of a dead letter or a test.
 * @remedy Change the transform and retry the event, or delete the dead letter.
 */
export class TransformFailed extends errorClass('TRANSFORM.FAILED', 'invalid') {
  constructor(failure: TransformFailure) {
    super(failureMessages[failure]);
  }
}
