import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * No source has this id, or the key may not see it.
 * @remedy Check the id. A tenant's key creates a source with `POST /v1/sources`, not with PUT.
 */
export class SourceNotFound extends errorClass('SOURCES.NOT_FOUND', 'not-found') {
  constructor() {
    super('No source has this id.');
  }
}

/**
 * Another source has this id.
 * @remedy Choose another id, or replace that source with PUT.
 */
export class SourceIdTaken extends errorClass('SOURCES.ID_TAKEN', 'conflict') {
  constructor(id: string) {
    super(`The source ${id} exists already. Use PUT to replace it.`, { id });
  }
}

/**
 * The request names another tenant than the source has; `tenant` is the current one.
 * @remedy Name that tenant, or delete the source and create it again.
 */
export class TenantImmutable extends errorClass('SOURCES.TENANT_IMMUTABLE', 'conflict') {
  constructor(tenant: string | null) {
    super('The tenant of a source cannot change. Name the one that it has.', { tenant });
  }
}

/**
 * The tenant has `limit` sources.
 * @remedy Delete one, or let the operator create the source.
 */
export class TooManySources extends errorClass('SOURCES.TOO_MANY', 'conflict') {
  constructor(limit: number) {
    super(`A tenant can create at most ${limit} sources. Delete one first.`, { limit });
  }
}

/**
 * The signature or token of a request to a source is missing, wrong or too old.
 * @remedy Read the source's [refusals](docs/events/sources.md), which tell the reason.
 * @privateRemarks Only the source's owner learns why.
 */
export class NotVerified extends errorClass('SOURCES.NOT_VERIFIED', 'unauthenticated') {
  /** @param authScheme Amazon SNS and others send a password only after the challenge `Basic` */
  constructor(override readonly authScheme: 'Basic' | 'Bearer') {
    super("The signature or token is missing, wrong or too old. See the source's refusals.");
  }
}

/**
 * The provider sends more than the source's `maxRequestsPerSecond`, or forged requests have used up
 * its budget for large bodies.
 * @remedy Read the source's [refusals](docs/events/sources.md). Raise the limit, or block the flood
 * at your proxy.
 */
export class BudgetUsedUp extends errorClass('SOURCES.BUDGET_USED_UP', 'overloaded') {
  constructor() {
    super('This source gets too many requests. Try again later.');
  }
}

/**
 * The request is verified, but its event may not be in the topic: storing took too long or failed,
 * the topic is gone, or it has rejected the event.
 * @remedy Read the source's [refusals](docs/events/sources.md), remove the cause, and let the
 * provider send the event again.
 */
export class NotStored extends errorClass('SOURCES.NOT_STORED', 'unavailable') {
  constructor() {
    super("The event may not be stored. Send it again, and see the source's refusals.");
  }
}
