import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * Another key has this id.
 * @remedy Choose another id, or revoke that key first.
 */
export class KeyExists extends errorClass('KEYS.ID_TAKEN', 'conflict') {
  constructor(id: string) {
    super(`The key "${id}" already exists.`, { id });
  }
}

/**
 * No key has this id; it may already be revoked.
 * @remedy List the keys with `GET /v1/keys`.
 */
export class KeyNotFound extends errorClass('KEYS.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`There is no key "${id}".`, { id });
  }
}

/**
 * A key that expires tried to create a key that expires later, or never.
 * @remedy Set `expiresAt` to `latestExpiresAt` or earlier, or use a key that lives longer.
 */
export class KeyOutlivesCreator extends errorClass('KEYS.OUTLIVES_CREATOR', 'forbidden') {
  constructor(latest: Date) {
    super(
      `Your key expires at ${latest.toISOString()}, so the new key needs an expiry that is not later.`,
      { latestExpiresAt: latest.toISOString() },
    );
  }
}

/**
 * Millrace re-encrypts only when all processes write with the new key.
 * @remedy Restart the process that the message names: see [the
 * rotation](docs/operations/encryption-key.md).
 */
export class RotationNotReady extends errorClass('ENCRYPTION.ROTATION_NOT_READY', 'conflict') {}

/**
 * No tenant with this id is registered, or your key belongs to another tenant. Its events, keys and
 * subscriptions may exist all the same.
 * @remedy Check the id, or [register the tenant](docs/webhooks/tenants.md).
 */
export class TenantNotFound extends errorClass('TENANTS.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(
      `No tenant "${id}" is registered. Its events, keys and subscriptions work without that.`,
      {
        id,
      },
    );
  }
}

/**
 * Nobody has deleted this tenant, or its id is released already.
 * @remedy Check the id.
 */
export class TenantNotDeleted extends errorClass('TENANTS.NOT_DELETED', 'not-found') {
  constructor(id: string) {
    super(`The tenant "${id}" is not deleted, or its id is released already.`, { id });
  }
}

/**
 * The id cannot be released, because the [tenant's deletion](docs/webhooks/tenants.md) still waits
 * for `modules`.
 * @remedy Read `GET /v1/tenants/{id}/deletion`, and start any module that is down.
 */
export class DeletionUnfinished extends errorClass('TENANTS.DELETION_UNFINISHED', 'conflict') {
  constructor(modules: readonly string[]) {
    super(`The deletion still waits for ${modules.join(', ')}.`, { modules });
  }
}

/**
 * `topic` still has events from before the end of the tenant's deletion, and the id's next owner
 * could read the tenant's.
 * @remedy Use another id, wait until they expire, or [release it with
 * `force`](docs/webhooks/tenants.md).
 */
export class TenantEventsRemain extends errorClass('TENANTS.EVENTS_REMAIN', 'conflict') {
  constructor(topic: string) {
    super(
      `The topic "${topic}" may still have events of this tenant, which the id's next owner could read. Wait until they expire, or use force.`,
      { topic },
    );
  }
}

/**
 * The installation has no identity provider.
 * @remedy Use a key, or [set one up](docs/operations/single-sign-on.md).
 */
export class SignInNotConfigured extends errorClass('SIGN_IN.NOT_CONFIGURED', 'not-found') {
  constructor() {
    super('This Millrace has no single sign-on. Sign in with a key.');
  }
}

/**
 * The identity provider does not answer, or names another issuer.
 * @remedy Try again, or use a key. `millrace doctor` shows the reason.
 * @privateRemarks Only operators see why.
 */
export class ProviderUnavailable extends errorClass('SIGN_IN.PROVIDER_UNAVAILABLE', 'unavailable') {
  override get publicMessage(): string {
    return 'Millrace cannot use the identity provider now. Try again, or sign in with a key. "millrace doctor" shows the reason.';
  }
}

/**
 * The identity provider has refused, its token is not valid, or this browser has not started the
 * [sign-in](docs/operations/single-sign-on.md) in the last 15 minutes.
 * @remedy Sign in again. If that fails too, run `millrace doctor`.
 */
export class SignInFailed extends errorClass('SIGN_IN.FAILED', 'forbidden') {}

/**
 * No rule matches the person. `arrived` has the values of the rules' claims, and `claimNames` names
 * all claims.
 * @remedy Compare them with [the rules](docs/operations/single-sign-on.md).
 */
export class NoRole extends errorClass('SIGN_IN.NO_ROLE', 'forbidden') {}

/**
 * Nobody with this id is signed in.
 * @remedy List the people with `GET /v1/people`.
 */
export class PersonNotFound extends errorClass('SIGN_IN.PERSON_NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`Nobody with the id "${id}" is signed in.`, { id });
  }
}
