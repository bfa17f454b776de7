import { Inject, Injectable } from '@nestjs/common';

import { CLOCK, type Clock } from '#common/time/clock.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import { UnsupportedByKind } from '../domain/subscription.errors.js';
import { validSecrets, type SigningSecret } from '../domain/webhook/signing-secrets.js';
import { WebhookEncryption } from '../kinds/webhook-encryption.js';
import { GetSubscription } from './get-subscription.js';

/** Returns the secrets that sign a webhook's requests now, newest first, and records the reading. */
@Injectable()
export class GetSecrets {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
    private readonly getSubscription: GetSubscription,
    private readonly encryption: WebhookEncryption,
  ) {}

  /** @throws SubscriptionNotFound, UnsupportedByKind, DecryptionFailed, DatabaseUnavailable */
  async execute(principal: Principal, id: string): Promise<readonly SigningSecret[]> {
    const subscription = await this.getSubscription.execute(principal, id);
    const { uid, kind, settings } = subscription;
    if (kind !== 'webhook') throw new UnsupportedByKind(kind, 'secret');
    const secrets = validSecrets(this.encryption.secretsOf(uid, settings), this.clock.now());
    const entry = auditEntry(principal, 'secret.read', subjectOf('subscription', subscription));
    // No secret leaves before its reading is committed.
    await this.unitOfWork.runWithoutWaiting(async (tx) => recordAction(tx, entry));
    return secrets;
  }
}
