import { Inject, Injectable } from '@nestjs/common';

import { subscriptionUpdated } from '#kafka/contracts/subscriptions.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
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
import { ReadSubscriptions } from './read-subscriptions.js';

/** Gives receivers a day to learn the new secret. */
const DEFAULT_PREVIOUS_SECONDS = 86_400;

/** The options of a rotation. */
export interface Rotation {
  /** Default: a generated secret. */
  readonly secret?: string;
  /** The longest time for which former secrets still sign. */
  readonly previousExpiresInSeconds?: number;
}

/** Reads and rotates the signing secrets of a webhook. The audit log records both. */
@Injectable()
export class ManageSecrets {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
    private readonly subscriptions: ReadSubscriptions,
    private readonly encryption: WebhookEncryption,
    private readonly writer: SubscriptionWriter,
  ) {}

  /**
   * Returns the secrets that sign a webhook's requests now, newest first, and records the reading.
   * @throws SubscriptionNotFound, UnsupportedByKind, DecryptionFailed, DatabaseUnavailable
   */
  async get(principal: Principal, id: string): Promise<readonly SigningSecret[]> {
    const subscription = await this.subscriptions.get(principal, id);
    const { uid, kind, settings } = subscription;
    if (kind !== 'webhook') throw new UnsupportedByKind(kind, 'secret');
    const secrets = validSecrets(this.encryption.secretsOf(uid, settings), this.clock.now());
    const entry = auditEntry(principal, 'secret.read', subjectOf('subscription', subscription));
    // No secret leaves before its reading is committed.
    await this.unitOfWork.runWithoutWaiting(async (tx) => recordAction(tx, entry));
    return secrets;
  }

  /**
   * Gives a webhook a new signing secret. The former ones also sign until they expire.
   * @returns the secrets that sign from now on, newest first
   * @throws SubscriptionNotFound, UnsupportedByKind, WebhookSecretInvalid, TooManySecrets,
   * DecryptionFailed
   */
  async rotate(
    principal: Principal,
    id: string,
    rotation: Rotation,
  ): Promise<readonly SigningSecret[]> {
    return this.writer.change(principal, id, async (tx, present, at) => {
      const { changed, secrets } = this.rotated(present, rotation, at);
      if (changed !== present) await this.writer.update(tx, changed, subscriptionUpdated, at);
      // A repeated rotation changes nothing, but it returns the secrets too.
      const action = changed === present ? 'secret.read' : 'secret.rotated';
      recordAction(tx, auditEntry(principal, action, subjectOf('subscription', present)));
      return secrets;
    });
  }

  private rotated(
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
      changed: {
        ...present,
        settings: { ...present.settings, ...this.encryption.encrypt(uid, definition, secrets) },
      },
      secrets,
    };
  }
}
