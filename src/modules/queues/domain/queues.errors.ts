import { errorClass } from '#common/errors/millrace-error.js';

/** The text is no receipt, or belongs to another queue. */
export class ReceiptInvalid extends errorClass('QUEUES.RECEIPT_INVALID', 'invalid') {
  constructor() {
    super(
      'The receipt is malformed or belongs to another queue. Send it exactly as you received it.',
    );
  }
}

/** The queue's topic has no such event, or the queue does not get it. */
export class JobNotFound extends errorClass('JOBS.NOT_FOUND', 'not-found') {
  constructor(searched?: { readonly source?: string; readonly tenant?: string }) {
    const tenant = searched?.tenant ? `the tenant ${searched.tenant}` : 'no tenant';
    super(
      searched
        ? `The queue has no job with this id, the source ${searched.source} and ${tenant}. Pass the source and tenant that you published it with. A scheduled event only becomes a job when it is due.`
        : 'The queue has no such job. Its event may have left the topic. A scheduled event only becomes a job when it is due.',
    );
  }
}

/** One request was too short to search the whole topic. */
export class SearchUnfinished extends errorClass('QUEUES.SEARCH_UNFINISHED', 'unavailable') {
  constructor() {
    super('The search for this id is not finished. Repeat the request to continue it.');
  }
}

/** A nack asks for a pause that outlasts the topic's retention. */
export class DelayInvalid extends errorClass('QUEUES.DELAY_INVALID', 'invalid') {}

/** The message's lease has ended, and the settlement needs one. */
export class LeaseEnded extends errorClass('QUEUES.LEASE_ENDED', 'conflict') {
  constructor() {
    super(
      'The lease has ended, so the job is either finished or will be delivered again. For long work, raise leaseSeconds.',
    );
  }
}

/** Another worker has received the message since. */
export class LeasedAgain extends errorClass('QUEUES.LEASED_AGAIN', 'conflict') {
  constructor() {
    super(
      'The lease has ended, and the job has since been leased again or retried. For long work, raise leaseSeconds.',
    );
  }
}

/** The message became a dead letter since. */
export class MessageDead extends errorClass('QUEUES.MESSAGE_DEAD', 'conflict') {
  constructor() {
    super('The job is already a dead letter. If its work is done, delete the dead letter.');
  }
}

/** A seek, a purge or a new topic of the same name came after the lease. */
export class ReceiptOutdated extends errorClass('QUEUES.RECEIPT_OUTDATED', 'conflict') {
  constructor() {
    super('The queue was moved or purged, or its topic was created again, after this lease.');
  }
}

/** Postgres does not respond, so no result can be saved. */
export class ResultsNotSaved extends errorClass('QUEUES.RESULTS_NOT_SAVED', 'unavailable') {
  constructor() {
    super('Millrace could not confirm that the results were saved. Send them again.');
  }
}

/** The dead-letter topic could drop the event. */
export class DeadLetterTopicInvalid extends errorClass(
  'QUEUES.DEAD_LETTER_TOPIC_INVALID',
  'conflict',
) {}

/** A dead letter would go round in a circle of queues. */
export class DeadLetterLoop extends errorClass('QUEUES.DEAD_LETTER_LOOP', 'invalid') {
  constructor() {
    super(
      'The event was moved before, and the dead-letter topic leads back to this queue. Retry or delete it.',
    );
  }
}

/** The outcome topic is missing, would disclose an outcome, or leads back to the queue. */
export class OutcomeTopicInvalid extends errorClass('QUEUES.OUTCOME_TOPIC_INVALID', 'invalid') {}

/** A job has ended before the request to cancel it. */
export class JobFinished extends errorClass('JOBS.FINISHED', 'conflict') {
  constructor(state: string) {
    super(`It is too late to cancel the job. Its state is "${state}".`, { state });
  }
}
