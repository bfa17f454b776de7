import { Injectable } from '@nestjs/common';

import type { Reencryption, ReencryptionRequest } from '#kafka/contracts/encryption.contracts.js';
import { sourcesState } from '#kafka/contracts/sources.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { Reconciliation } from '#kafka/transport/state/reconciliation.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { Cipher, type Reencrypted } from '#lib/encryption/cipher.js';
import { reencryptRows, type EncryptedRows } from '#lib/encryption/reencrypt-rows.js';
import type { Source } from '../domain/source.js';
import { SourceStore } from '../persistence/source.store.js';

/** Encrypts and signs the sources with the writing key: their rows, and their records in Kafka. */
@Injectable()
export class ReencryptSources implements EncryptedRows<Source> {
  constructor(
    @InjectUnitOfWork('sources') private readonly unitOfWork: UnitOfWork,
    private readonly cipher: Cipher,
    private readonly store: SourceStore,
    private readonly reconciliation: Reconciliation,
  ) {}

  /** @throws TransportUnavailable */
  async execute({ reencrypt }: ReencryptionRequest): Promise<Reencryption> {
    const { remaining: inRows, unreadable } = await reencryptRows(this, reencrypt);
    if (reencrypt && inRows.length === 0) await this.reconciliation.renew(sourcesState);
    const { table, signedByOtherKey } = await this.reconciliation.settled(sourcesState);
    const remaining = new Set([...inRows, ...signedByOtherKey, ...table.displaced]);
    for (const state of table.values())
      if (this.reencrypted(state).hasChanged) remaining.add(state.uid);
    const key = this.cipher.fingerprint;
    if (reencrypt && remaining.size === 0) await this.store.markSoleKey(key);
    return { key, remaining: remaining.size, unreadable };
  }

  all(): AsyncIterable<Source> {
    return this.store.all();
  }

  reencrypted(source: Pick<Source, 'uid' | 'encryptedSecrets'>): Reencrypted<readonly string[]> {
    return this.cipher.reencrypt(source.uid, (each) => source.encryptedSecrets.map(each));
  }

  rewrite(uids: readonly string[]): Promise<void> {
    return this.unitOfWork.runWithoutWaiting(async (tx) => {
      for (const source of await this.store.lockAll(tx.manager, uids)) {
        const { value: encryptedSecrets, hasChanged } = this.reencrypted(source);
        const version = source.version + 1;
        if (hasChanged) await this.store.save(tx, { ...source, encryptedSecrets, version });
      }
    });
  }
}
