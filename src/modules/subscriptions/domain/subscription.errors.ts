import { errorClass } from '#lib/errors/millrace-error.js';
import { FieldInvalid, RequestInvalid } from '#lib/http/request-errors.js';
import { CONFIRM_RESTORE } from '#model/access/restore.js';

/**
 * Another subscription has this id.
 * @remedy Choose another id.
 */
export class SubscriptionIdTaken extends errorClass('SUBSCRIPTIONS.ID_TAKEN', 'conflict') {
  constructor(id: string) {
    super(`Another subscription already has the id ${id}. Choose a different id.`, { id });
  }
}

/**
 * This installation does not support the kind; `known` lists the supported ones.
 * @remedy Use one of them.
 */
export class UnknownKind extends errorClass('SUBSCRIPTIONS.UNKNOWN_KIND', 'invalid') {
  constructor(kind: string, known: readonly string[]) {
    super(`${kind} is not a kind of subscription. Use one of: ${known.join(', ')}.`, {
      kind,
      known,
    });
  }
}

/**
 * The request changes a field that is fixed for the subscription's lifetime. A PUT without `tenant`
 * gets it if the subscription belongs to a tenant.
 * @remedy Keep its value, or create another subscription.
 */
export class FieldImmutable extends errorClass('SUBSCRIPTIONS.FIELD_IMMUTABLE', 'conflict') {
  constructor(field: string) {
    const advice =
      field === 'tenant'
        ? 'Pass its current tenant to replace it, or choose another id.'
        : 'Create another subscription.';
    super(`A subscription cannot change its ${field}. ${advice}`, { field });
  }
}

/**
 * The subscription's status does not allow this action.
 * @remedy Read its `status` and `reason`.
 */
export class TransitionRefused extends errorClass('SUBSCRIPTIONS.TRANSITION_REFUSED', 'conflict') {
  constructor(verb: string, status: string) {
    super(`Cannot ${verb} a subscription that is ${status}.`, { status });
  }
}

/**
 * Subscriptions of this kind do not have the requested resource: a stream has no dead letters and
 * no secret.
 * @remedy Use a subscription of a kind that has it.
 */
export class UnsupportedByKind extends errorClass('SUBSCRIPTIONS.KIND_LACKS', 'conflict') {
  /** @param what for example "dead letters" */
  constructor(subscriptionKind: string, what: string) {
    super(`A subscription of kind ${subscriptionKind} has no ${what}.`, { kind: subscriptionKind });
  }
}

/** A deletion or a retry does not say clearly which events it means. */
export class ChoiceInvalid extends RequestInvalid {
  constructor(fields: string) {
    super(`Select the events in one way: with ${fields}.`);
  }
}

/** A request has a confirmation, and also a field that the dry run has already decided. */
export class ConfirmationNotAlone extends FieldInvalid {
  constructor() {
    super(
      'confirmation',
      'Send `confirmation` without other fields. Its dry run has decided what happens.',
    );
  }
}

/**
 * The [dry run](docs/events/replay.md) of a retry or seek no longer applies; the message says why.
 * This request changed nothing.
 * @remedy Repeat the dry run, check its result, and confirm that one.
 */
export class ConfirmationOutdated extends errorClass(
  'SUBSCRIPTIONS.CONFIRMATION_OUTDATED',
  'conflict',
) {
  constructor(why: string, options?: ErrorOptions) {
    super(`The dry run no longer applies: ${why}. Repeat the dry run.`, {}, options);
  }
}

/**
 * The event of a test delivery is larger than `limit` bytes as JSON.
 * @remedy Test with a smaller one.
 */
export class TestEventTooLarge extends errorClass(
  'SUBSCRIPTIONS.TEST_EVENT_TOO_LARGE',
  'too-large',
) {
  constructor(bytes: number, limit: number) {
    super(`The event has ${bytes} bytes as JSON. A test event may have at most ${limit}.`, {
      bytes,
      limit,
    });
  }
}

/**
 * A tenant's key tried to add a record header that the subscription does not forward yet.
 * @remedy Ask the operator to add it to `recordHeaders`.
 */
export class RecordHeadersForbidden extends errorClass(
  'SUBSCRIPTIONS.RECORD_HEADERS_FORBIDDEN',
  'forbidden',
) {
  constructor(header: string) {
    super(`Only the operator can add the record header ${header}.`, { header });
  }
}

/**
 * `queue.payload: record` is set on a queue with a tenant or a transform, whose workers would then
 * see what those hide. Or `queue.consumerGroup` is set together with `payload: event` or
 * `priorities`, which a Kafka consumer cannot use.
 * @remedy Remove one of the two.
 */
export class QueueSettingForbidden extends errorClass(
  'SUBSCRIPTIONS.SETTING_FORBIDDEN',
  'invalid',
) {
  constructor(field: string, other: string) {
    super(`A queue with ${other} cannot set \`${field}\`.`, { field });
  }
}

/** The subscription lacks the settings that its kind needs. */
export class SettingsMissing extends FieldInvalid {
  /** @param field the path of the one setting without a default */
  constructor(kind: string, field: string) {
    super(field, `A subscription of kind ${kind} needs at least \`${field}\`.`);
  }
}

/** The subscription has the settings of another kind. */
export class SettingsUnexpected extends FieldInvalid {
  constructor(kind: string, field: string) {
    super(field, `A subscription of kind ${kind} cannot have a field \`${field}\`. Remove it.`);
  }
}

/** A queue's delay, or a pause of its backoff, outlasts the topic's retention. */
export class QueueDelayInvalid extends errorClass('QUEUES.DELAY_INVALID', 'invalid') {}

/**
 * `perTenant`, `perKey`, `debounce` or `priorities` is incomplete, or contradicts another setting. `field` names
 * it, and `detail` has the reason.
 * @remedy Correct it, or set it to null.
 */
export class FlowControlInvalid extends errorClass(
  'SUBSCRIPTIONS.FLOW_CONTROL_INVALID',
  'invalid',
) {
  constructor(field: string, problem: string) {
    super(`\`${field}\` ${problem}`, { field });
  }
}

/**
 * The change would alter which events wait for each other, while some are retrying, delayed, blocked
 * or running for long. New events would overtake those.
 * @remedy Let them finish, or cancel them, and repeat the change. A backlog that has not begun does not matter.
 */
export class OrderInUse extends errorClass('SUBSCRIPTIONS.ORDER_IN_USE', 'conflict') {
  constructor(field: string) {
    super(
      `This change of \`${field}\` would let new events overtake those that are retrying, delayed or running. Repeat it when they have finished.`,
      { field },
    );
  }
}

/**
 * `queue.deadLetterTopic` is the queue's own topic, or has `deduplicationSeconds`, which would drop
 * an event that fails a second time.
 * @remedy Choose another topic.
 */
export class DeadLetterTopicUnfit extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_INVALID',
  'invalid',
) {}

/**
 * `queue.deadLetterTopic` names no topic.
 * @remedy Create the topic first.
 */
export class DeadLetterTopicMissing extends errorClass(
  'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_MISSING',
  'invalid',
) {
  constructor(topic: string) {
    super(`The dead-letter topic "${topic}" does not exist. Create it first.`, { topic });
  }
}

/** A queue's outcome topic is its own, could refuse outcomes, or would disclose them. */
export class OutcomeTopicUnfit extends errorClass('QUEUES.OUTCOME_TOPIC_INVALID', 'invalid') {}

/**
 * `queue.outcomeTopic` names no topic.
 * @remedy Create the topic first.
 */
export class OutcomeTopicMissing extends errorClass(
  'SUBSCRIPTIONS.OUTCOME_TOPIC_MISSING',
  'invalid',
) {
  constructor(topic: string) {
    super(`The outcome topic "${topic}" does not exist. Create it first.`, { topic });
  }
}

/**
 * The tenant has as many webhook subscriptions as its [limit](docs/webhooks/tenants.md) allows,
 * which `limit` shows.
 * @remedy Delete one, or have the operator raise the limit.
 */
export class TooManyEndpoints extends errorClass('SUBSCRIPTIONS.TOO_MANY_ENDPOINTS', 'conflict') {
  constructor(limit: number) {
    super(`The tenant has reached its limit of ${limit} endpoints.`, { limit });
  }
}

/**
 * A definition has both `topic` and `topics`, or neither, or its `topics` break [a
 * rule](docs/webhooks/quick-start.md).
 * @remedy Follow the message.
 */
export class TopicsInvalid extends errorClass('SUBSCRIPTIONS.TOPICS_INVALID', 'invalid') {}

/**
 * A webhook asks for the topics of the portal, and there are none.
 * @remedy Give a topic `"portal": true` first.
 */
export class PortalEmpty extends errorClass('SUBSCRIPTIONS.PORTAL_EMPTY', 'conflict') {
  constructor() {
    super('The portal has no topic yet. Give a topic `"portal": true` first.');
  }
}

/**
 * A [restore](docs/operations/backup.md#restore) has brought the subscription back, although it may
 * have been deleted since. Only an admin can resume it.
 * @remedy Run `millrace confirm-restore`.
 */
export class RestoreUnconfirmed extends errorClass(
  'SUBSCRIPTIONS.RESTORE_UNCONFIRMED',
  'conflict',
) {
  constructor() {
    super(`The subscription comes from a backup. ${CONFIRM_RESTORE}`);
  }
}

/**
 * A subscription remembers its last 32 filters, or fewer if it has hundreds of partitions. This
 * change would make it forget one that still applies to waiting events.
 * @remedy Let it catch up, or seek past those events. Then repeat the change.
 */
export class FilterStillNeeded extends errorClass('SUBSCRIPTIONS.FILTER_STILL_NEEDED', 'conflict') {
  constructor() {
    super(
      'The filter has changed too often while events wait, and another change would apply the wrong one to them. Let the subscription catch up first, or seek past those events.',
    );
  }
}

/**
 * The batch subscription has events that are in no file, and Millrace could not write them now.
 * @remedy Resume it or repair its destination, and delete it again. `force` deletes it without them.
 */
export class EventsUnwritten extends errorClass('SUBSCRIPTIONS.EVENTS_UNWRITTEN', 'conflict') {
  constructor(why: string) {
    super(
      `The subscription has events that are in no file yet, and ${why}. Delete it when they are written, or confirm with force that they never will be.`,
    );
  }
}

/**
 * A queue with this id was deleted, and Millrace does not know which of its jobs were finished. It
 * had another tenant or over 5,000 jobs in progress, or the module `queues` did not answer.
 * @remedy Give the new queue a `start`.
 */
export class ResumeUnknown extends errorClass('SUBSCRIPTIONS.RESUME_UNKNOWN', 'conflict') {
  constructor(id: string) {
    super(
      `A queue "${id}" was deleted, and it is not known which of its jobs were finished. Set start: "earliest" runs all jobs of the topic again, and "latest" none.`,
    );
  }
}
