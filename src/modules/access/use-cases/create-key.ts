import { Inject, Injectable } from '@nestjs/common';

import { newUid } from '#common/entities/ids.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { hashOf, newApiKey } from '#shared/auth/api-key.js';
import { ADMIN, type Principal } from '#shared/auth/principal.js';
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
}

/** A new key, with the only copy of the key itself. */
export interface CreatedKey {
  readonly record: ApiKeyRecord;
  readonly key: string;
}

/** Creates an API key and stores only its hash. */
@Injectable()
export class CreateKey {
  constructor(
    private readonly store: KeyStore,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws KeyRightsInvalid, KeyExpiryInvalid, KeyOutlivesCreator, KeyExists */
  async execute(creator: Principal, { id, expiresAt, ...rights }: KeyInput): Promise<CreatedKey> {
    // The audit log would show such a key as the installation's own.
    if (id === ADMIN.keyId) throw new KeyExists(id);
    const now = this.clock.now();
    const key = newApiKey();
    const uid = newUid();
    const record: ApiKeyRecord = {
      ...checkedRights(rights),
      uid,
      id: id ?? `key-${uid}`,
      hash: hashOf(key),
      createdAt: now,
      expiresAt: checkedExpiry(expiresAt, creator.keyExpiresAt, now),
      lastUsedAt: null,
    };
    await this.store.add(creator, record);
    return { record, key };
  }
}
