import { Injectable } from '@nestjs/common';

import type { Reencryption, ReencryptionRequest } from '#kafka/contracts/encryption.contracts.js';
import { withCredentials } from '#kits/file-settings/domain/files-definition.js';
import { Cipher, type Reencrypted } from '#lib/encryption/cipher.js';
import { reencryptRows, type EncryptedRows } from '#lib/encryption/reencrypt-rows.js';
import type { Job, JobDefinition } from '../../domain/jobs/job.js';
import { ExportStore } from '../../persistence/jobs/export.store.js';

/** Encrypts the credentials of exports with the writing key. Ended ones too: they can be retried. */
@Injectable()
export class ReencryptJobs implements EncryptedRows<Job> {
  constructor(
    private readonly cipher: Cipher,
    private readonly store: ExportStore,
  ) {}

  async execute({ reencrypt }: ReencryptionRequest): Promise<Reencryption> {
    const { remaining, unreadable } = await reencryptRows(this, reencrypt);
    const key = this.cipher.fingerprint;
    if (reencrypt && remaining.length === 0) await this.store.markSoleKey(key);
    return { key, remaining: remaining.length, unreadable };
  }

  all(): AsyncIterable<Job> {
    return this.store.all();
  }

  reencrypted({ uid, definition }: Job): Reencrypted<JobDefinition> {
    return this.cipher.reencrypt(uid, (each) => ({
      ...definition,
      files: definition.files && withCredentials(definition.files, each),
    }));
  }

  rewrite(uids: readonly string[]): Promise<void> {
    return this.store.redefine(uids, (job) => this.reencrypted(job).value);
  }
}
