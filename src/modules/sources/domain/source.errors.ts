import { errorClass } from '#common/errors/millrace-error.js';

/** No source has this id, or the key may not see it. */
export class SourceNotFound extends errorClass('SOURCES.NOT_FOUND', 'not-found') {
  constructor() {
    super('No source has this id.');
  }
}

/** Another source has this id. */
export class SourceIdTaken extends errorClass('SOURCES.ID_TAKEN', 'conflict') {
  constructor(id: string) {
    super(`The source ${id} exists already. Use PUT to replace it.`, { id });
  }
}

/** A PUT names another tenant than the source has. */
export class TenantImmutable extends errorClass('SOURCES.TENANT_IMMUTABLE', 'conflict') {
  constructor(tenant: string | null) {
    super('The tenant of a source cannot change. Name the one that it has.', { tenant });
  }
}

/** A tenant's key has created as many sources as it may. */
export class TooManySources extends errorClass('SOURCES.TOO_MANY', 'conflict') {
  constructor(limit: number) {
    super(`A tenant can create at most ${limit} sources. Delete one first.`, { limit });
  }
}

/** The request is not shown to come from the provider. Only the source's owner learns why. */
export class NotVerified extends errorClass('SOURCES.NOT_VERIFIED', 'unauthenticated') {
  /** @param authScheme Amazon SNS and others send a password only after the challenge `Basic` */
  constructor(override readonly authScheme: 'Basic' | 'Bearer') {
    super("The signature or token is missing, wrong or too old. See the source's refusals.");
  }
}

/** The source gets more requests than its budget allows. */
export class BudgetUsedUp extends errorClass('SOURCES.BUDGET_USED_UP', 'overloaded') {
  constructor() {
    super('This source gets too many requests. Try again later.');
  }
}

/** The request is verified, but its event is not surely in the topic. */
export class NotStored extends errorClass('SOURCES.NOT_STORED', 'unavailable') {
  constructor() {
    super("The event may not be stored. Send it again, and see the source's refusals.");
  }
}
