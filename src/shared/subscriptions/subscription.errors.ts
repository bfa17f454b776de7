import { errorClass } from '#common/errors/millrace-error.js';
import { FieldInvalid } from '#common/http/request-errors.js';

/** No subscription has this id, or none that the caller may see. */
export class SubscriptionNotFound extends errorClass('SUBSCRIPTIONS.NOT_FOUND', 'not-found') {
  /** @param kind the kind that the request needs, if it needs one */
  constructor(id: string, kind?: string) {
    super(`There is no ${kind === undefined ? '' : `${kind} `}subscription ${id}.`, { id });
  }
}

/** The subscription's topic no longer exists. */
export class SubscriptionBroken extends errorClass('SUBSCRIPTIONS.BROKEN', 'conflict') {
  constructor(id: string, reason: string | null) {
    super(`The subscription ${id} is broken: ${reason ?? 'its topic was deleted'}.`, { id });
  }
}

/** A request with offsets does not name one of the subscription's topics. */
export class TopicRequired extends errorClass('SUBSCRIPTIONS.TOPIC_REQUIRED', 'invalid') {
  constructor() {
    super("Offsets belong to one topic. Set `topic` to one of the subscription's topics.");
  }
}

/** No operation has this id, or none that the caller may see. */
export class OperationNotFound extends errorClass(
  'SUBSCRIPTIONS.OPERATION_NOT_FOUND',
  'not-found',
) {
  constructor(id: string) {
    super(`There is no operation ${id}.`, { id });
  }
}

/** An empty list would claim that nothing has expired. */
export class ExpiredNotListed extends FieldInvalid {
  constructor(id: string) {
    super(
      'state',
      `Expired events are gone, so Millrace cannot list them. GET /v1/subscriptions/${id}/gaps has their offsets.`,
    );
  }
}
