import { Injectable, Logger, type OnModuleDestroy } from '@nestjs/common';

import { PeriodicTask } from '#common/async/periodic-task.js';
import { messageOf } from '#common/errors/message-of.js';
import type { KeyUse } from '#kafka/contracts/access.contracts.js';
import { KeyStore } from '../persistence/key.store.js';
import { AnnounceExpiries } from './announce-expiries.js';

const RETRY_MS = 5_000;

/** Stores the last uses that the processes report. They wait in memory while Postgres is down. */
@Injectable()
export class SaveKeyUses implements OnModuleDestroy {
  private readonly logger = new Logger('Keys');
  private readonly unsaved = new Map<string, KeyUse>();
  private readonly task = new PeriodicTask({
    pauseMs: () => RETRY_MS,
    run: () => this.save(),
    isNeeded: () => this.unsaved.size > 0,
    onError: (error, failures) => {
      if (failures === 1) this.logger.warn(`The use of keys is stored later: ${messageOf(error)}`);
    },
  });

  constructor(
    private readonly store: KeyStore,
    private readonly expiries: AnnounceExpiries,
  ) {}

  /** Resolves after an attempt to store them. Never rejects. */
  async execute(uses: readonly KeyUse[]): Promise<void> {
    for (const use of uses)
      if (use.at > (this.unsaved.get(use.uid)?.at ?? '')) this.unsaved.set(use.uid, use);
    this.task.start();
    await this.task.run();
  }

  onModuleDestroy(): Promise<void> {
    return this.task.abandon();
  }

  private async save(): Promise<void> {
    // Newer uses may come during a statement.
    while (this.unsaved.size > 0) {
      const uses = [...this.unsaved.values()];
      await this.store.saveUses(uses);
      for (const use of uses) if (this.unsaved.get(use.uid) === use) this.unsaved.delete(use.uid);
      this.expiries.soon();
    }
  }
}
