import { errorClass } from '#common/errors/millrace-error.js';

/** Another key has this id. */
export class KeyExists extends errorClass('KEYS.ID_TAKEN', 'conflict') {
  constructor(id: string) {
    super(`The key "${id}" already exists.`, { id });
  }
}

/** No key has this id. */
export class KeyNotFound extends errorClass('KEYS.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`There is no key "${id}".`, { id });
  }
}

/** A key that expires tries to create one that expires later, or never. */
export class KeyOutlivesCreator extends errorClass('KEYS.OUTLIVES_CREATOR', 'forbidden') {
  constructor(latest: Date) {
    super(
      `Your key expires at ${latest.toISOString()}, so the new key needs an expiry that is not later.`,
      { latestExpiresAt: latest.toISOString() },
    );
  }
}

/** Not all processes write with the new encryption key yet. */
export class RotationNotReady extends errorClass('ENCRYPTION.ROTATION_NOT_READY', 'conflict') {}

/** No tenant with this id is registered, or the key belongs to another tenant. */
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

/** The id belongs to no deleted tenant. */
export class TenantNotDeleted extends errorClass('TENANTS.NOT_DELETED', 'not-found') {
  constructor(id: string) {
    super(`The tenant "${id}" is not deleted, or its id is released already.`, { id });
  }
}

/** Some modules may still have things of the tenant. */
export class DeletionUnfinished extends errorClass('TENANTS.DELETION_UNFINISHED', 'conflict') {
  constructor(modules: readonly string[]) {
    super(`The deletion still waits for ${modules.join(', ')}.`, { modules });
  }
}

/** The next owner of a tenant's id might read the events of the former one. */
export class TenantEventsRemain extends errorClass('TENANTS.EVENTS_REMAIN', 'conflict') {
  constructor(topic: string) {
    super(
      `The topic "${topic}" may still have events of this tenant, which the id's next owner could read. Wait until they expire, or use force.`,
      { topic },
    );
  }
}

/** The installation has no identity provider. */
export class SignInNotConfigured extends errorClass('SIGN_IN.NOT_CONFIGURED', 'not-found') {
  constructor() {
    super('This Millrace has no single sign-on. Sign in with a key.');
  }
}

/** The provider does not answer, or not as the configured issuer. Only operators see why. */
export class ProviderUnavailable extends errorClass('SIGN_IN.PROVIDER_UNAVAILABLE', 'unavailable') {
  override get publicMessage(): string {
    return 'Millrace cannot use the identity provider now. Try again, or sign in with a key. "millrace doctor" shows the reason.';
  }
}

/** The provider has refused, or its answer is not valid for this browser. */
export class SignInFailed extends errorClass('SIGN_IN.FAILED', 'forbidden') {}

/** The provider knows the person, but no rule matches. */
export class NoRole extends errorClass('SIGN_IN.NO_ROLE', 'forbidden') {}

/** Nobody with this id is signed in. */
export class PersonNotFound extends errorClass('SIGN_IN.PERSON_NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`Nobody with the id "${id}" is signed in.`, { id });
  }
}
