import { errorClass } from '#common/errors/millrace-error.js';
import { FieldInvalid } from '#common/http/request-errors.js';

/** The endpoint's URL is invalid or not allowed. */
export class WebhookUrlInvalid extends errorClass('WEBHOOKS.URL_INVALID', 'invalid') {
  constructor(
    readonly rule: string,
    advice = '',
  ) {
    super(`A webhook's url ${rule}.${advice}`);
  }
}

/** The endpoint's host is, or resolves to, an address that webhooks must not reach. */
export class WebhookAddressForbidden extends errorClass('WEBHOOKS.ADDRESS_FORBIDDEN', 'invalid') {
  constructor(host: string) {
    super(
      `Webhooks must not reach ${host}, because its address is not public. To allow it, add its network to MILLRACE_WEBHOOK_ALLOW_CIDRS, or for a tenant's webhook to MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS.`,
      { host },
    );
  }
}

/** The signing secret does not have the format of Standard Webhooks. */
export class WebhookSecretInvalid extends errorClass('WEBHOOKS.SECRET_INVALID', 'invalid') {
  constructor(rule: string) {
    super(`A signing secret ${rule}.`);
  }
}

/** A change of the definition contains another secret than the present one. */
export class WebhookSecretImmutable extends errorClass(
  'SUBSCRIPTIONS.WEBHOOK_SECRET_IMMUTABLE',
  'conflict',
) {
  constructor() {
    super('This request cannot change the secret. Rotate it with POST …/secret/rotate.');
  }
}

/** Too many former secrets still sign, so there is no room for another one. */
export class TooManySecrets extends errorClass('SUBSCRIPTIONS.TOO_MANY_SECRETS', 'conflict') {
  constructor(limit: number, freeAt: string) {
    super(
      `The webhook has ${limit} secrets. One expires at ${freeAt}. To end the previous ones now, set previousExpiresInSeconds to 0.`,
      { limit, freeAt },
    );
  }
}

/** An extra request header is invalid, or Millrace sets it itself. */
export class WebhookHeadersInvalid extends errorClass(
  'SUBSCRIPTIONS.WEBHOOK_HEADERS_INVALID',
  'invalid',
) {
  constructor(message: string, header?: string) {
    super(message, header === undefined ? {} : { header });
  }
}

/** A field of `webhook.oauth2` or `webhook.clientCertificate` is missing or cannot be used. */
export class WebhookCredentialsInvalid extends errorClass(
  'SUBSCRIPTIONS.WEBHOOK_CREDENTIALS_INVALID',
  'invalid',
) {
  constructor(field: string, rule: string) {
    super(`webhook.${field} ${rule}.`, { field });
  }
}

/** A limit of `webhook.batch` is out of range. */
export class WebhookBatchInvalid extends FieldInvalid {
  constructor(field: string, rule: string) {
    super(`webhook.batch.${field}`, `webhook.batch.${field} must be ${rule}.`);
  }
}

/** A webhook has `batch` and a setting that needs one request per event. */
export class WebhookBatchConflict extends FieldInvalid {
  constructor(setting: string) {
    super(
      'webhook.batch',
      `A webhook cannot have both \`batch\` and \`${setting}\`. Remove one of them.`,
    );
  }
}
