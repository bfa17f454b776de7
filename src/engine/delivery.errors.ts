import type { RecordPosition } from '#kafka/client/read-record.js';
import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * The subscription has no dead letter with this id; it may have been retried or deleted.
 * @remedy List the dead letters.
 */
export class DeliveryDeadLetterNotFound extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_NOT_FOUND',
  'not-found',
) {
  constructor(id: string) {
    super(`There is no dead letter ${id}.`, { id });
  }
}

/**
 * Several dead letters share this message id, because their event was published more than once.
 * Nothing was deleted.
 * @remedy Delete each by itself, with the `partition` and `offset` that the list shows.
 * @privateRemarks A deletion cannot be undone, so it does not guess which is meant.
 */
export class DeadLetterAmbiguous extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_AMBIGUOUS',
  'conflict',
) {
  constructor(id: string) {
    const message = `Several dead letters have the id ${id}. Delete each by itself, with its \`partition\` and \`offset\`.`;
    super(message, { id });
  }
}

/**
 * The event does not fit into the response, or its data is nested thousands of levels deep. It is
 * still stored, and can be retried.
 * @remedy Read it from its topic, at the `partition` and `offset` in the error.
 */
export class DeadLetterTooLarge extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_TOO_LARGE',
  'too-large',
) {
  constructor(id: string, { topic, partition, offset }: RecordPosition) {
    const message = `The event of dead letter ${id} is too large to be shown here.`;
    super(message, { id, topic, partition, offset });
  }
}

/**
 * The events to resend are larger than 32 MiB together; `index` is the first one over the limit.
 * None of them is sent.
 * @remedy Send the list in parts.
 */
export class ChosenEventsTooLarge extends errorClass(
  'SUBSCRIPTIONS.RESEND_TOO_LARGE',
  'too-large',
) {
  constructor(index: number, maxBytes: number) {
    const message = `The chosen events exceed ${maxBytes} bytes. Resend them in several requests.`;
    super(message, { index, maxBytes });
  }
}
