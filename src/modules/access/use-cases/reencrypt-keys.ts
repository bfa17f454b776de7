import { Injectable } from '@nestjs/common';

import { keysState } from '#kafka/contracts/access.contracts.js';
import { Reconciliation } from '#kafka/transport/state/reconciliation.js';
import { Cipher, type Reencrypted } from '#lib/encryption/cipher.js';
import { reencryptRows, type EncryptedRows } from '#lib/encryption/reencrypt-rows.js';
import type { KeyState } from '#model/access/key-state.js';
import type { ApiKeyRecord } from '../domain/api-key-record.js';
import type { ModuleProgress } from '../domain/key-rotation.js';
import { KeyStore } from '../persistence/key.store.js';

/**
 * Encrypts the SQS secrets of API keys with the writing key, and signs their records with it. It
 * also signs their tombstones, without which a key would revive.
 */
@Injectable()
export class ReencryptKeys implements EncryptedRows<ApiKeyRecord> {
  constructor(
    private readonly cipher: Cipher,
    private readonly store: KeyStore,
    private readonly reconciliation: Reconciliation,
  ) {}

  /**
   * @param reencrypt false: only count
   * @throws TransportUnavailable
   */
  async execute(reencrypt: boolean): Promise<ModuleProgress> {
    const { remaining: inRows, unreadable } = await reencryptRows(this, reencrypt);
    if (reencrypt && inRows.length === 0) await this.reconciliation.renew(keysState);
    const { table, signedByOtherKey } = await this.reconciliation.settled(keysState);
    const remaining = new Set([...inRows, ...signedByOtherKey, ...table.displaced]);
    for (const state of table.values())
      if (this.reencrypted(state).hasChanged) remaining.add(state.uid);
    if (reencrypt && remaining.size === 0) await this.store.markSoleKey(this.cipher.fingerprint);
    return { module: 'access', remaining: remaining.size, unreadable };
  }

  all(): AsyncIterable<ApiKeyRecord> {
    return this.store.all();
  }

  reencrypted(key: ApiKeyRecord | KeyState): Reencrypted<string | null> {
    const secret = key.encryptedSecretAccessKey ?? null;
    return this.cipher.reencrypt(key.uid, (each) => secret && each(secret));
  }

  /** A transaction for each key, because the statement that saves uses locks keys in any order. */
  async rewrite(uids: readonly string[]): Promise<void> {
    for (const uid of uids) await this.store.rewriteSecret(uid, (key) => this.reencrypted(key));
  }
}
