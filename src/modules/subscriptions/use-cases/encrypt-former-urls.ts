import { Injectable } from '@nestjs/common';

import { TaskRunner } from '#common/async/task-runner.js';
import { WebhookEncryption } from '../kinds/webhook-encryption.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

const ROWS_PER_TRANSACTION = 100;
/** During an upgrade, a process of the earlier version may still add such rows. */
const EVERY_MS = 300_000;

/** Encrypts the URLs that an earlier version has stored. A migration cannot, because it has no key. */
@Injectable()
export class EncryptFormerUrls {
  constructor(
    private readonly store: SubscriptionStore,
    private readonly writer: SubscriptionWriter,
    private readonly encryption: WebhookEncryption,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: "Encrypting webhooks' URLs",
      everyMs: EVERY_MS,
      runsAtStart: true,
      run: (stopped) => this.execute(stopped),
    });
  }

  /** Replaces their rows and their state records. @throws DatabaseUnavailable */
  async execute(stopped: AbortSignal): Promise<void> {
    const uids = await this.store.uidsWithReadableUrl();
    while (uids.length > 0 && !stopped.aborted)
      await this.writer.rewrite(uids.splice(0, ROWS_PER_TRANSACTION), (present) =>
        present.kind === 'webhook'
          ? { ...present, settings: this.encryption.encryptUrls(present.uid, present.settings) }
          : undefined,
      );
  }
}
