import { Inject, Injectable } from '@nestjs/common';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { idKey, type StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';

import { hashOf, newApiKey } from '#kits/auth/api-key.js';
import { ADMIN, type Principal } from '#kits/auth/principal.js';
import { newSecretAccessKey } from '#kits/auth/secret-access-key.js';
import { byText, readPage, type Page } from '#lib/collections/paging.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { newUid } from '#lib/entities/ids.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import { KeyExists, KeyNotFound } from '../domain/access.errors.js';
import type { ApiKeyRecord } from '../domain/api-key-record.js';
import { checkedExpiry } from '../domain/key-expiry.js';
import { checkedRights, type KeyRights, type TopicsOf } from '../domain/key-rights.js';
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

/** Creates and reads API keys. */
@Injectable()
export class ManageKeys {
  private readonly subscriptionsById: StateIndex<SubscriptionState>;

  constructor(
    private readonly store: KeyStore,
    private readonly cipher: Cipher,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
  ) {
    this.subscriptionsById = subscriptions.indexBy(idKey);
  }

  /**
   * Creates an API key and stores only its hash. The secret for SQS is stored encrypted, because a
   * hash cannot verify a signature.
   * @throws FieldInvalid, KeyOutlivesCreator, KeyExists
   */
  async create(
    creator: Principal,
    { id, expiresAt, sqs, ...rights }: KeyInput,
  ): Promise<CreatedKey> {
    // The audit log would show such a key as the installation's own.
    if (id === ADMIN.keyId) throw new KeyExists(id);
    if (rights.subscriptions !== null) await this.subscriptions.caughtUp();
    const topicsOf: TopicsOf = (each) => {
      const found = this.subscriptionsById.get(each);
      return found && subscribedTopics(found);
    };
    const now = this.clock.now();
    const key = newApiKey();
    const uid = newUid();
    const secretAccessKey = sqs ? newSecretAccessKey() : null;
    const record: ApiKeyRecord = {
      ...checkedRights(rights, topicsOf),
      uid,
      id: id ?? `key-${uid}`,
      hash: hashOf(key),
      encryptedSecretAccessKey: secretAccessKey && this.cipher.encrypt(secretAccessKey, uid),
      createdAt: now,
      createdBy: creator.person ?? creator.keyId,
      person: null,
      expiresAt: checkedExpiry(expiresAt, creator.keyExpiresAt, now),
      lastUsedAt: null,
    };
    await this.store.add(creator, record);
    return { record, key, secretAccessKey };
  }

  /** Reads a key's rights. @throws KeyNotFound */
  async get(id: string): Promise<ApiKeyRecord> {
    const key = await this.store.find(id);
    if (!key) throw new KeyNotFound(id);
    return key;
  }

  /** Lists keys by id, a page at a time. @throws CursorInvalid */
  async list(limit: number, cursor: string | undefined): Promise<Page<ApiKeyRecord>> {
    return readPage({ limit, cursor }, byText('id'), (count, id) => this.store.list(count, id));
  }
}
