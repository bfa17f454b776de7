import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * The text is not a receipt, is truncated, or belongs to another queue.
 * @remedy Send the `receipt` of a received message, unchanged.
 */
export class ReceiptInvalid extends errorClass('QUEUES.RECEIPT_INVALID', 'invalid') {
  constructor() {
    super(
      'The receipt is malformed or belongs to another queue. Send it exactly as you received it.',
    );
  }
}

/**
 * The topic has no event with this id, source and tenant, or the queue's filter excludes it. The
 * event may have expired, or still be scheduled.
 * @remedy Give the `source` and `tenant` that you published it with.
 */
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

/**
 * The search for an event's id needs more than one request, or waits for an open transaction of a
 * Kafka producer.
 * @remedy Repeat the request: the search continues. With `partition` and `offset`, nothing is
 * searched.
 */
export class SearchUnfinished extends errorClass('QUEUES.SEARCH_UNFINISHED', 'unavailable') {
  constructor() {
    super('The search for this id is not finished. Repeat the request to continue it.');
  }
}

/**
 * A Kafka producer has had a transaction open in the queue's topic for over 15 seconds. Nobody can
 * read the later records of its partition, and the job may be among them. A call that waits for a
 * job's end keeps waiting instead.
 * @remedy Commit or abort the transaction, or wait until it times out. With `partition` and
 * `offset`, you can still reach the jobs before it and those of other partitions.
 */
export class TransactionOpen extends errorClass('QUEUES.TRANSACTION_OPEN', 'conflict') {
  constructor(partition: number) {
    super(
      `The job may be behind a Kafka producer's open transaction in partition ${partition}. Try again when that has ended.`,
    );
  }
}

/**
 * A subscription's `delaySeconds`, `debounce.seconds` or a pause in a queue's
 * `retry.backoffSeconds` is more than the topic's `retentionSeconds`. Or the `delaySeconds` of a
 * `nack` ends after the event may have expired, `retentionSeconds` after its Kafka timestamp. The
 * lease goes on. As the error of a dead letter: the event's [delay](docs/jobs/delayed-jobs.md) or
 * [snooze](docs/jobs/delayed-jobs.md) cannot be obeyed, and the message says why.
 * @remedy Use a shorter delay, or raise the retention. A retry delivers the dead letter at once.
 */
export class DelayInvalid extends errorClass('QUEUES.DELAY_INVALID', 'invalid') {}

/**
 * The lease ran out, or an earlier request ended it, and it [cannot go on](docs/jobs/timeouts.md).
 * @remedy Drop the message. If its work is done, an ack may still count.
 */
export class LeaseEnded extends errorClass('QUEUES.LEASE_ENDED', 'conflict') {
  constructor() {
    super(
      'The lease has ended, so the job is either finished or will be delivered again. For long work, raise leaseSeconds.',
    );
  }
}

/**
 * The lease has ended, and the message was leased again or retried.
 * @remedy Raise `leaseSeconds`, or extend leases during long work.
 */
export class LeasedAgain extends errorClass('QUEUES.LEASED_AGAIN', 'conflict') {
  constructor() {
    super(
      'The lease has ended, and the job has since been leased again or retried. For long work, raise leaseSeconds.',
    );
  }
}

/**
 * The message became a dead letter before this ack.
 * @remedy Delete the dead letter if its work is done.
 */
export class JobDead extends errorClass('QUEUES.MESSAGE_DEAD', 'conflict') {
  constructor() {
    super('The job is already a dead letter. If its work is done, delete the dead letter.');
  }
}

/**
 * Since the lease, the queue was moved or purged, or its topic was created again or has lost the
 * event.
 * @remedy Drop the receipt, and receive again.
 */
export class ReceiptOutdated extends errorClass('QUEUES.RECEIPT_OUTDATED', 'conflict') {
  constructor() {
    super('The queue was moved or purged, or its topic was created again, after this lease.');
  }
}

/**
 * Postgres or Kafka does not respond. The result may count or not, and workers get no messages
 * meanwhile.
 * @remedy Send the request again.
 */
export class ResultsNotSaved extends errorClass('QUEUES.RESULTS_NOT_SAVED', 'unavailable') {
  constructor() {
    super('Millrace could not confirm that the results were saved. Send them again.');
  }
}

/**
 * Only in a dead letter's `moveError`. The queue's `deadLetterTopic` has `deduplicationSeconds` by
 * now, so it could drop the event. Or it would show a tenant [hidden
 * fields](docs/webhooks/tenants.md).
 * @remedy Change the setting that the message names, or choose another topic.
 */
export class DeadLetterTopicInvalid extends errorClass(
  'QUEUES.DEAD_LETTER_TOPIC_INVALID',
  'conflict',
) {}

/**
 * Only in a dead letter's `moveError`. The event was moved before, and the queue's
 * `deadLetterTopic` leads back to its topic.
 * @remedy Retry or delete the letter, or break the loop.
 */
export class DeadLetterLoop extends errorClass('QUEUES.DEAD_LETTER_LOOP', 'invalid') {
  constructor() {
    super(
      'The event was moved before, and the dead-letter topic leads back to this queue. Retry or delete it.',
    );
  }
}

/**
 * `queue.outcomeTopic` is the queue's own topic, is compacted, has `requireTenant`, or [would show
 * tenants too much](docs/jobs/outcomes.md). In a queue's health and in the log: the topic is
 * missing, is no longer fit, or leads back to the queue.
 * @remedy Follow the message. The outcomes wait meanwhile.
 */
export class OutcomeTopicInvalid extends errorClass('QUEUES.OUTCOME_TOPIC_INVALID', 'invalid') {}

/**
 * It is too late to [cancel or reject the message](docs/jobs/manage.md). `state` says how it has ended.
 * @remedy Undo its work in your application, if it has run.
 */
export class JobFinished extends errorClass('JOBS.FINISHED', 'conflict') {
  constructor(state: string, verb: 'cancel' | 'reject' = 'cancel') {
    super(`It is too late to ${verb} the job. Its state is "${state}".`, { state });
  }
}

/**
 * The job cannot be [rejected](docs/reference/queues.md#reject-a-job), because a worker has it.
 * @remedy Repeat the request when its attempt has ended, or cancel the job.
 */
export class JobRunning extends errorClass('JOBS.RUNNING', 'conflict') {
  constructor() {
    super('A worker has the job. Reject it when its attempt has ended, or cancel it.');
  }
}

/**
 * The job cannot be [rejected](docs/reference/queues.md#reject-a-job), because it still waits in the
 * topic: behind a backlog, or in a partition that its consumer group reads from Kafka.
 * @remedy Repeat the request when the queue has got to the job, or cancel it.
 */
export class JobUnread extends errorClass('JOBS.UNREAD', 'conflict') {
  constructor() {
    super('The queue has not read the job from its topic yet. Reject it later, or cancel it.');
  }
}

/**
 * A purge has cancelled 50,000 jobs of one partition that lie behind a job which it must keep. The
 * queue has to remember them until it gets there.
 * @remedy Let workers handle the earlier jobs, and then purge again. Or purge without `type`.
 */
export class PurgeTooFar extends errorClass('QUEUES.PURGE_TOO_FAR', 'conflict') {
  constructor() {
    super('The purge is too far ahead of the workers. Repeat it when they have caught up.');
  }
}

/**
 * A request does not fit the queue's [consumer group](docs/kafka/retries.md). Only its members get
 * jobs, and they must read the same Kafka as Millrace.
 * @remedy `detail` says what differs.
 */
export class GroupMismatch extends errorClass('QUEUES.GROUP_MISMATCH', 'conflict') {}
