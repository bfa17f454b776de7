import { errorClass } from '#common/errors/millrace-error.js';
import type { RecordPosition } from '#kafka/client/read-record.js';

/** The subscription has no dead letter with this id. */
export class DeliveryDeadLetterNotFound extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_NOT_FOUND',
  'not-found',
) {
  constructor(id: string) {
    super(`There is no dead letter ${id}.`, { id });
  }
}

/** A deletion cannot be undone, so it does not guess which of several duplicates is meant. */
export class DeadLetterAmbiguous extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_AMBIGUOUS',
  'conflict',
) {
  constructor(id: string) {
    const message = `Several dead letters have the id ${id}. Delete each by itself, with its \`partition\` and \`offset\`.`;
    super(message, { id });
  }
}

/** The event does not fit into a reply over Kafka. The topic may still have it. */
export class DeadLetterTooLarge extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_TOO_LARGE',
  'too-large',
) {
  constructor(id: string, { topic, partition, offset }: RecordPosition) {
    const message = `The event of dead letter ${id} is too large to be shown here.`;
    super(message, { id, topic, partition, offset });
  }
}

/** The events to resend are too large for one request. */
export class ChosenEventsTooLarge extends errorClass(
  'SUBSCRIPTIONS.RESEND_TOO_LARGE',
  'too-large',
) {
  constructor(index: number, maxBytes: number) {
    const message = `The chosen events exceed ${maxBytes} bytes. Resend them in several requests.`;
    super(message, { index, maxBytes });
  }
}
