import { Inject, Injectable } from '@nestjs/common';

import { Cipher } from '#common/encryption/cipher.js';
import { newUid } from '#common/entities/ids.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { hashOf, newApiKey } from '#shared/auth/api-key.js';
import { ADMIN, type Principal } from '#shared/auth/principal.js';
import { newSecretAccessKey } from '#shared/auth/secret-access-key.js';
import { KeyExists } from '../domain/access.errors.js';
import type { ApiKeyRecord } from '../domain/api-key-record.js';
import { checkedExpiry } from '../domain/key-expiry.js';
import { checkedRights, type KeyRights } from '../domain/key-rights.js';
import { KeyStore } from '../persistence/key.store.js';

/** A request for a key. */
export interface KeyInput extends KeyRights {
  /** Default: generated. */
  readonly id: string | undefined;
  /** An unchecked RFC 3339 time; null: never. */
  readonly expiresAt: string | null;
  /** Whether the key also gets a secret that signs SQS requests. */
  readonly sqs: boolean;
}

/** A new key, with the only copy of the key itself. */
export interface CreatedKey {
  readonly record: ApiKeyRecord;
  readonly key: string;
  readonly secretAccessKey: string | null;
}

/**
 * Creates an API key and stores only its hash. The secret for SQS is stored encrypted, because a
 * hash cannot verify a signature.
 */
@Injectable()
export class CreateKey {
  constructor(
    private readonly store: KeyStore,
    private readonly cipher: Cipher,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws KeyRightsInvalid, KeyExpiryInvalid, KeyOutlivesCreator, KeyExists */
  async execute(
    creator: Principal,
    { id, expiresAt, sqs, ...rights }: KeyInput,
  ): Promise<CreatedKey> {
    // The audit log would show such a key as the installation's own.
    if (id === ADMIN.keyId) throw new KeyExists(id);
    const now = this.clock.now();
    const key = newApiKey();
    const uid = newUid();
    const secretAccessKey = sqs ? newSecretAccessKey() : null;
    const record: ApiKeyRecord = {
      ...checkedRights(rights),
      uid,
      id: id ?? `key-${uid}`,
      hash: hashOf(key),
      encryptedSecretAccessKey: secretAccessKey && this.cipher.encrypt(secretAccessKey, uid),
      createdAt: now,
      expiresAt: checkedExpiry(expiresAt, creator.keyExpiresAt, now),
      lastUsedAt: null,
    };
    await this.store.add(creator, record);
    return { record, key, secretAccessKey };
  }
}
