import { Injectable } from '@nestjs/common';

import { subscriptionUpdated } from '#kafka/contracts/subscriptions.contracts.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import { UnsupportedByKind } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import {
  newSecret,
  requireSecret,
  rotateSecret,
  validSecrets,
  type SigningSecret,
} from '../domain/webhook/signing-secrets.js';
import { WebhookEncryption } from '../kinds/webhook-encryption.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';

/** Gives receivers a day to learn the new secret. */
const DEFAULT_PREVIOUS_SECONDS = 86_400;

/** The options of a rotation. */
export interface Rotation {
  /** Default: a generated secret. */
  readonly secret?: string;
  /** The longest time for which former secrets still sign. */
  readonly previousExpiresInSeconds?: number;
}

/** Gives a webhook a new signing secret. The former ones also sign until they expire. */
@Injectable()
export class RotateSecret {
  constructor(
    private readonly writer: SubscriptionWriter,
    private readonly encryption: WebhookEncryption,
  ) {}

  /**
   * @returns the secrets that sign from now on, newest first
   * @throws SubscriptionNotFound, UnsupportedByKind, WebhookSecretInvalid, TooManySecrets,
   * DecryptionFailed
   */
  async execute(
    principal: Principal,
    id: string,
    rotation: Rotation,
  ): Promise<readonly SigningSecret[]> {
    return this.writer.change(principal, id, async (tx, present, at) => {
      const { changed, secrets } = this.rotate(present, rotation, at);
      if (changed !== present) await this.writer.update(tx, changed, subscriptionUpdated, at);
      // A repeated rotation changes nothing, but it returns the secrets too.
      const action = changed === present ? 'secret.read' : 'secret.rotated';
      recordAction(tx, auditEntry(principal, action, subjectOf('subscription', present)));
      return secrets;
    });
  }

  private rotate(
    present: Subscription,
    { secret, previousExpiresInSeconds = DEFAULT_PREVIOUS_SECONDS }: Rotation,
    at: Date,
  ): { readonly changed: Subscription; readonly secrets: readonly SigningSecret[] } {
    if (present.kind !== 'webhook') throw new UnsupportedByKind(present.kind, 'secret');
    const { uid, settings } = present;
    const chosen = secret === undefined ? newSecret() : requireSecret(secret);
    const former = this.encryption.secretsOf(uid, settings);
    const secrets = rotateSecret(former, chosen, at, previousExpiresInSeconds);
    if (secrets === former) return { changed: present, secrets: validSecrets(former, at) };
    const definition = this.encryption.definitionOf(uid, settings);
    return {
      changed: { ...present, settings: this.encryption.encrypt(uid, definition, secrets) },
      secrets,
    };
  }
}
