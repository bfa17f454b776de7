import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { isDeepStrictEqual } from 'node:util';
import type { Principal } from '#kits/auth/principal.js';

import { webhooksConfig } from '#lib/config/webhooks.config.js';
import { AddressGuard, isForbiddenHost } from '#lib/net/address-guard.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { originOf, type StoredUrl } from '#model/subscriptions/stored-url.js';
import type { WebhookSettings } from '#model/subscriptions/webhook-settings.js';
import { newSecret, requireSecret } from '../domain/webhook/signing-secrets.js';
import {
  designWebhook,
  type WebhookDefinition,
  type WebhookInput,
} from '../domain/webhook/webhook-definition.js';
import { hideSecrets, restoreSecrets } from '../domain/webhook/webhook-secrets.js';
import { hostOf } from '../domain/webhook/webhook-url.js';
import {
  WebhookAddressForbidden,
  WebhookSecretImmutable,
} from '../domain/webhook/webhook.errors.js';
import { WebhookEncryption } from './webhook-encryption.js';

type Caller = Pick<Principal, 'tenant'>;

const ALWAYS = new Date(0).toISOString();
/** Until then, another process may still send to the former URL. */
const KNOWN_WITHIN_MS = 1_000;

/** Creates and changes a webhook's stored settings: checks them, and encrypts the secret ones. */
@Injectable()
export class WebhookDefinitions {
  private readonly guards: Readonly<Record<'operator' | 'tenants', AddressGuard>>;

  constructor(
    @Inject(webhooksConfig.KEY) settings: ConfigType<typeof webhooksConfig>,
    private readonly encryption: WebhookEncryption,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    this.guards = {
      operator: new AddressGuard(settings.allowCidrs),
      tenants: new AddressGuard(settings.tenantAllowCidrs),
    };
  }

  /**
   * The settings of a new subscription.
   * @throws WebhookSecretInvalid, and the errors of `design`
   */
  create(uid: string, input: WebhookInput | null, caller: Caller): WebhookSettings {
    const definition = this.design(input);
    const secret = input?.secret === undefined ? newSecret() : requireSecret(input.secret);
    const settings = this.encryption.encrypt(uid, definition, [{ secret, expiresAt: null }]);
    return caller.tenant === null ? settings : { ...settings, customerUrlSince: ALWAYS };
  }

  /**
   * The new settings, or the present object if nothing changes.
   * @throws WebhookSecretImmutable, and the errors of `design`
   */
  revise(
    uid: string,
    present: WebhookSettings,
    input: WebhookInput | null,
    caller: Caller,
  ): WebhookSettings {
    const definition = this.encryption.definitionOf(uid, present);
    const wanted = this.design(input, definition);
    const secrets = this.encryption.secretsOf(uid, present);
    if (input?.secret !== undefined && input.secret !== secrets[0]?.secret)
      throw new WebhookSecretImmutable();
    if (isDeepStrictEqual(wanted, definition)) return present;
    const settings = this.encryption.encrypt(uid, wanted, secrets);
    const customerUrlSince =
      wanted.url === definition.url ? present.customerUrlSince : this.newUrlSince(present, caller);
    return customerUrlSince === undefined ? settings : { ...settings, customerUrlSince };
  }

  private newUrlSince(present: WebhookSettings, caller: Caller): string | undefined {
    if (caller.tenant === null) return undefined;
    const knownAt = this.clock.now().getTime() + KNOWN_WITHIN_MS;
    return present.customerUrlSince ?? new Date(knownAt).toISOString();
  }

  /** Checks the addresses that are new. @throws WebhookAddressForbidden */
  async requirePermitted(
    tenant: string | null,
    wanted: WebhookSettings,
    present: WebhookSettings | undefined,
  ): Promise<void> {
    await this.requireAddress(tenant, wanted.url, present?.url);
    if (wanted.oauth2)
      await this.requireAddress(tenant, wanted.oauth2.tokenUrl, present?.oauth2?.tokenUrl);
  }

  /** The definition for a response. */
  show(uid: string, settings: WebhookSettings): WebhookDefinition {
    return hideSecrets(this.encryption.readableDefinitionOf(uid, settings));
  }

  /** @throws the errors of `designWebhook` and `restoreSecrets` */
  private design(input: WebhookInput | null, present?: WebhookDefinition): WebhookDefinition {
    return restoreSecrets(designWebhook(input), present, this.clock.now());
  }

  /**
   * Reports a forbidden address early: the guard checks again at each connection. Accepts a name
   * that does not resolve now, because it may resolve later.
   */
  private async requireAddress(
    tenant: string | null,
    url: StoredUrl,
    present?: StoredUrl,
  ): Promise<void> {
    if (present !== undefined && originOf(present) === originOf(url)) return;
    const host = hostOf(originOf(url));
    const guard = tenant === null ? this.guards.operator : this.guards.tenants;
    if (await isForbiddenHost(guard, host)) throw new WebhookAddressForbidden(host);
  }
}
