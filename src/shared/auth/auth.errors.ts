import { errorClass } from '#common/errors/millrace-error.js';

/** The request carries no `Authorization: Bearer …`. */
export class KeyMissing extends errorClass('AUTH.KEY_MISSING', 'unauthenticated') {
  constructor() {
    super('The API key is missing. Send it in the header: Authorization: Bearer mr_…');
  }
}

/** The key is malformed, unknown or revoked; the response does not reveal which. */
export class KeyInvalid extends errorClass('AUTH.KEY_INVALID', 'unauthenticated') {
  constructor() {
    super('The API key is not valid. Check that it is complete and has not been revoked.');
  }
}

/** The key has reached its `expiresAt`. Only a caller who has the key learns this. */
export class KeyExpired extends errorClass('AUTH.KEY_EXPIRED', 'unauthenticated') {
  constructor(expiresAt: Date) {
    super(`The API key expired at ${expiresAt.toISOString()}. Use a new one.`, {
      expiresAt: expiresAt.toISOString(),
    });
  }
}

/** A read token is malformed, expired or revoked; the response does not reveal which. */
export class TokenInvalid extends errorClass('AUTH.TOKEN_INVALID', 'unauthenticated') {
  constructor() {
    super('The read token is invalid or has expired. Get a new one.');
  }
}

/** The code of a portal link is malformed, used, expired or revoked. The text is for customers. */
export class PortalLinkInvalid extends errorClass('AUTH.PORTAL_LINK_INVALID', 'unauthenticated') {
  constructor() {
    super('This link has been used, or has expired. Open a new one.');
  }
}

/** A portal token is missing, malformed, expired or revoked. */
export class PortalTokenInvalid extends errorClass('AUTH.PORTAL_TOKEN_INVALID', 'unauthenticated') {
  constructor() {
    super('Your session has ended. Open a new link.');
  }
}

/** A read-only portal token was used for something other than reading. */
export class PortalReadOnly extends errorClass('AUTH.PORTAL_READ_ONLY', 'forbidden') {
  constructor() {
    super('You may only view this page.');
  }
}

/** The portal tokens of a tenant have sent too many requests. */
export class PortalRateExceeded extends errorClass('AUTH.PORTAL_RATE_EXCEEDED', 'overloaded') {
  constructor(private readonly waitMs: number) {
    super('You have sent too many requests. Try again in a moment.');
  }

  override get retryAfterSeconds(): number {
    return this.waitMs / 1_000;
  }
}

/** A session is malformed, expired or revoked; the response does not reveal which. */
export class SessionInvalid extends errorClass('AUTH.SESSION_INVALID', 'unauthenticated') {
  constructor() {
    super('The session has ended. Sign in again.');
  }
}

/** A request has a session's cookie, but does not come from a page of Millrace's own origin. */
export class SessionOriginForbidden extends errorClass(
  'AUTH.SESSION_ORIGIN_FORBIDDEN',
  'forbidden',
) {
  constructor() {
    super(
      "Only pages of Millrace's own origin may use a session. Send an API key instead. If this is the console behind a proxy, let the proxy keep the Host header.",
    );
  }
}

/** The limit of concurrent lookups of unknown keys is reached. */
export class TooManyUnknownKeys extends errorClass('AUTH.TOO_MANY_UNKNOWN_KEYS', 'overloaded') {
  constructor() {
    super('The server is checking too many unknown API keys. Try again in a second.');
  }
}

/** The key is valid, but does not have the scope that the route needs. */
export class ScopeMissing extends errorClass('AUTH.SCOPE_MISSING', 'forbidden') {
  constructor(scope: string) {
    super(`This request needs a key with the scope "${scope}".`, { scope });
  }
}

/** The route shows the whole installation, and the key may see only a part of it. */
export class KeyLimited extends errorClass('AUTH.KEY_LIMITED', 'forbidden') {
  constructor() {
    super('This request needs a key that is not limited to topics, subscriptions or a tenant.');
  }
}

/** The key is limited to other topics, or to those that are open to tenants. */
export class TopicForbidden extends errorClass('AUTH.TOPIC_FORBIDDEN', 'forbidden') {
  /** @param needsOpening whether `openToTenants` would give the key this topic */
  constructor(topic: string, needsOpening = false) {
    const advice = needsOpening
      ? ' The key belongs to a tenant. The operator must set "openToTenants" on the topic, or create a key that names it in "topics".'
      : ' Use a key that includes it in "topics".';
    super(`This key has no access to the topic "${topic}".${advice}`, { topic });
  }
}

/** The key is limited to other subscriptions. */
export class SubscriptionForbidden extends errorClass('AUTH.SUBSCRIPTION_FORBIDDEN', 'forbidden') {
  constructor(subscription: string) {
    super(
      `This key has no access to the subscription "${subscription}". Use a key that includes it.`,
      { subscription },
    );
  }
}

/** A tenant's key names another tenant. */
export class TenantForbidden extends errorClass('AUTH.TENANT_FORBIDDEN', 'forbidden') {
  constructor() {
    super('This key can only act for its own tenant. Leave the tenant out, or use another key.');
  }
}

/** A tenant's key chose the id of a new subscription or batch job. */
export class IdForbidden extends errorClass('AUTH.ID_FORBIDDEN', 'forbidden') {
  constructor() {
    super("Millrace generates the ids for a tenant's key. Send `name` in place of `id`.");
  }
}
