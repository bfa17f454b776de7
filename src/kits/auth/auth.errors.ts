import { errorClass } from '#lib/errors/millrace-error.js';
import { CONFIRM_RESTORE } from '#model/access/restore.js';

/**
 * The request has no `Authorization: Bearer …`; over Kafka, no header `authorization`.
 * @remedy Send an API key.
 */
export class KeyMissing extends errorClass('AUTH.KEY_MISSING', 'unauthenticated') {
  constructor() {
    super('The API key is missing. Send it in the header: Authorization: Bearer mr_…');
  }
}

/**
 * The API key is malformed, unknown or revoked; the response does not say which.
 * @remedy Use a valid key.
 */
export class KeyInvalid extends errorClass('AUTH.KEY_INVALID', 'unauthenticated') {
  constructor() {
    super('The API key is not valid. Check that it is complete and has not been revoked.');
  }
}

/**
 * The API key has [expired](docs/operations/api-keys.md), at `expiresAt`.
 * @remedy Use a new key.
 * @privateRemarks Only a caller who has the key learns this.
 */
export class KeyExpired extends errorClass('AUTH.KEY_EXPIRED', 'unauthenticated') {
  constructor(expiresAt: Date) {
    super(`The API key expired at ${expiresAt.toISOString()}. Use a new one.`, {
      expiresAt: expiresAt.toISOString(),
    });
  }
}

/**
 * A [restore](docs/operations/backup.md#restore) has brought the API key back, although it may have
 * been revoked since. So it may only publish.
 * @remedy Run `millrace confirm-restore` with the admin key.
 */
export class KeySuspended extends errorClass('AUTH.KEY_SUSPENDED', 'forbidden') {
  constructor() {
    super(`The API key comes from a backup, so it may only publish. ${CONFIRM_RESTORE}`);
  }
}

/**
 * The read token in `?access_token=` is malformed or expired, or its key was revoked.
 * @remedy Get a new token and resume from your cursor; see [streams in a
 * browser](docs/streams/browsers.md).
 */
export class TokenInvalid extends errorClass('AUTH.TOKEN_INVALID', 'unauthenticated') {
  constructor() {
    super('The read token is invalid or has expired. Get a new one.');
  }
}

/**
 * The code of a [portal link](docs/webhooks/portal.md) is used, expired or malformed, its key was
 * revoked, or its tenant was deleted.
 * @remedy Create a new link for each view of your page.
 * @privateRemarks The message is for customers.
 */
export class PortalLinkInvalid extends errorClass('AUTH.PORTAL_LINK_INVALID', 'unauthenticated') {
  constructor() {
    super('This link has been used, or has expired. Open a new one.');
  }
}

/**
 * A route below `/v1/portal/` got no valid portal token: it is missing or expired, its key was
 * revoked, or its tenant was deleted. An API key does not work there.
 * @remedy Open a new link.
 */
export class PortalTokenInvalid extends errorClass('AUTH.PORTAL_TOKEN_INVALID', 'unauthenticated') {
  constructor() {
    super('Your session has ended. Open a new link.');
  }
}

/**
 * The token comes from a read-only link, and the request is not a GET.
 * @remedy Create a link without `readOnly`.
 */
export class PortalReadOnly extends errorClass('AUTH.PORTAL_READ_ONLY', 'forbidden') {
  constructor() {
    super('You may only view this page.');
  }
}

/**
 * A tenant's portal tokens have sent [too many requests](docs/webhooks/portal.md).
 * @remedy Wait for `Retry-After`.
 */
export class PortalRateExceeded extends errorClass('AUTH.PORTAL_RATE_EXCEEDED', 'overloaded') {
  constructor(private readonly waitMs: number) {
    super('You have sent too many requests. Try again in a moment.');
  }

  override get retryAfterSeconds(): number {
    return this.waitMs / 1_000;
  }
}

/**
 * The [session](docs/reference/access.md#sessions) in the cookie is malformed or expired, or its key was
 * revoked.
 * @remedy Sign in again.
 */
export class SessionInvalid extends errorClass('AUTH.SESSION_INVALID', 'unauthenticated') {
  constructor() {
    super('The session has ended. Sign in again.');
  }
}

/**
 * The request has a session's cookie, but does not come from a page of Millrace's own origin.
 * @remedy Send an API key. If the console gets this error behind a proxy, let the proxy keep the
 * headers `Host`, `Origin` and `Referer`.
 */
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

/**
 * Too many unknown keys are being checked, so this one was not looked up.
 * @remedy Try again after `Retry-After`. Known keys are not affected.
 */
export class TooManyUnknownKeys extends errorClass('AUTH.TOO_MANY_UNKNOWN_KEYS', 'overloaded') {
  constructor() {
    super('The server is checking too many unknown API keys. Try again in a second.');
  }
}

/**
 * The key is valid but lacks the scope in `scope`.
 * @remedy Use a key with that scope, or with `admin`.
 */
export class ScopeMissing extends errorClass('AUTH.SCOPE_MISSING', 'forbidden') {
  constructor(scope: string) {
    super(`This request needs a key with the scope "${scope}".`, { scope });
  }
}

/**
 * `/metrics` and `/v1/adoptable-topics` show the whole installation, and a webhook with `"topics":
 * "portal"` gets future topics, but the key is limited to topics, subscriptions or a tenant.
 * @remedy Use a key without limits; for the metrics, `{"scopes":["read"]}` is enough. A limited key
 * gets its own figures from the [overview](docs/operations/attempt-log.md).
 */
export class KeyLimited extends errorClass('AUTH.KEY_LIMITED', 'forbidden') {
  constructor() {
    super('This request needs a key that is not limited to topics, subscriptions or a tenant.');
  }
}

/**
 * The key is limited to other topics, or to `subscriptions` without any `topics`. A tenant's key
 * without `topics` is limited to open topics.
 * @remedy Use a key whose [`topics`](docs/operations/api-keys.md) include this one, or [open the
 * topic to tenants](docs/webhooks/tenants.md).
 */
export class TopicForbidden extends errorClass('AUTH.TOPIC_FORBIDDEN', 'forbidden') {
  /** @param needsOpening whether `openToTenants` would give the key this topic */
  constructor(topic: string, needsOpening = false) {
    const advice = needsOpening
      ? ' The key belongs to a tenant. The operator must set "openToTenants" on the topic, or create a key that names it in "topics".'
      : ' Use a key that includes it in "topics".';
    super(`This key has no access to the topic "${topic}".${advice}`, { topic });
  }
}

/**
 * The key is limited to other subscriptions.
 * @remedy Use a key for this subscription.
 */
export class SubscriptionForbidden extends errorClass('AUTH.SUBSCRIPTION_FORBIDDEN', 'forbidden') {
  constructor(subscription: string) {
    super(
      `This key has no access to the subscription "${subscription}". Use a key that includes it.`,
      { subscription },
    );
  }
}

/**
 * A tenant's key names another tenant, in a request or in an event.
 * @remedy Leave the tenant out; the key's own tenant is used.
 */
export class TenantForbidden extends errorClass('AUTH.TENANT_FORBIDDEN', 'forbidden') {
  constructor() {
    super('This key can only act for its own tenant. Leave the tenant out, or use another key.');
  }
}

/**
 * A tenant's key chose the id of a new subscription or batch job.
 * @remedy Send `name` in place of `id`, and read the id from the response.
 */
export class IdForbidden extends errorClass('AUTH.ID_FORBIDDEN', 'forbidden') {
  constructor() {
    super("Millrace generates the ids for a tenant's key. Send `name` in place of `id`.");
  }
}
