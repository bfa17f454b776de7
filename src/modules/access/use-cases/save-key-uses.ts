import { Injectable } from '@nestjs/common';

import type { KeyUse } from '#kafka/contracts/access.contracts.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { KeyStore } from '../persistence/key.store.js';
import { AnnounceExpiries } from './announce-expiries.js';

const RETRY_MS = 5_000;

/** Stores the last uses that the processes report. They wait in memory while Postgres is down. */
@Injectable()
export class SaveKeyUses {
  private readonly unsaved = new Map<string, KeyUse>();
  private readonly task = this.tasks.add({
    name: 'Storing the uses of keys',
    pauseMs: () => RETRY_MS,
    run: () => this.save(),
    isNeeded: () => this.unsaved.size > 0,
  });

  constructor(
    private readonly store: KeyStore,
    private readonly expiries: AnnounceExpiries,
    private readonly tasks: TaskRunner,
  ) {}

  /** Resolves after an attempt to store them. Never rejects. */
  async execute(uses: readonly KeyUse[]): Promise<void> {
    for (const use of uses)
      if (use.at > (this.unsaved.get(use.uid)?.at ?? '')) this.unsaved.set(use.uid, use);
    await this.task.run();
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
