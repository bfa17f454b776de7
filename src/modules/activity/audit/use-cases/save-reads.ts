import { Injectable } from '@nestjs/common';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { AuditStore } from '../persistence/audit.store.js';
import { ExpireAuditEntries } from './expire-audit-entries.js';

const RETRY_MS = 5_000;

/**
 * Stores the entries about reads of payloads. People can browse a topic while Postgres is down, so
 * the entries wait in memory until it is back.
 */
@Injectable()
export class SaveReads {
  private readonly unsaved = new Set<AuditEntry>();
  private readonly task = this.tasks.add({
    name: 'Storing reads of payloads',
    pauseMs: () => RETRY_MS,
    run: () => this.save(),
    isNeeded: () => this.unsaved.size > 0,
  });

  constructor(
    private readonly store: AuditStore,
    private readonly expiry: ExpireAuditEntries,
    private readonly tasks: TaskRunner,
  ) {}

  /** Resolves after an attempt to store them. Never rejects. */
  async execute(entries: readonly AuditEntry[]): Promise<void> {
    for (const entry of entries) this.unsaved.add(entry);
    await this.task.run();
  }

  private async save(): Promise<void> {
    for (const entry of this.unsaved) {
      await this.store.addWithOthers(entry);
      this.unsaved.delete(entry);
      this.expiry.noteEntry();
    }
  }
}
