import { Injectable } from '@nestjs/common';
import { isDeepStrictEqual } from 'node:util';

import type { BatchSettings } from '#kafka/contracts/batch-settings.js';
import {
  FilesDefinitions,
  type Caller,
} from '#shared/subscriptions/file-settings/files-definitions.js';
import { designBatch, showBatch, type BatchInput } from '../domain/batch-definition.js';
import type { SettingsChange } from '../domain/subscription-input.js';

/** Creates and changes the stored settings of a batch subscription. */
@Injectable()
export class BatchDefinitions {
  constructor(private readonly files: FilesDefinitions) {}

  /** @throws the errors of `designBatch` and FilesDefinitions.create */
  async create(uid: string, input: BatchInput | null, caller: Caller): Promise<BatchSettings> {
    const { files, ...limits } = designBatch(input);
    return { ...limits, files: await this.files.create(uid, files, caller) };
  }

  /**
   * The new settings, or the present object if nothing changes.
   * @throws the errors of `designBatch` and FilesDefinitions.revise
   */
  revise(
    uid: string,
    present: BatchSettings,
    change: SettingsChange['batch'],
    caller: Caller,
  ): BatchSettings {
    const { files, ...limits } = designBatch(change(showBatch(present)));
    const wanted = { ...limits, files: this.files.revise(uid, present.files, files, caller) };
    return isDeepStrictEqual(wanted, present) ? present : wanted;
  }

  /** Checks the address if it has changed. @throws FilesAddressForbidden */
  requirePermitted(wanted: BatchSettings, present: BatchSettings): Promise<void> {
    return this.files.requirePermitted(wanted.files, present.files);
  }
}
