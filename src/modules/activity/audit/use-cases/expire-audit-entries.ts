import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import type { Counter } from 'prom-client';

import { TaskRunner } from '#lib/async/task-runner.js';
import { maxBy } from '#lib/collections/max-by.js';
import { auditConfig } from '#lib/config/audit.config.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { crowdedGroups } from '../domain/fair-shares.js';
import { AuditStore } from '../persistence/audit.store.js';

const EVERY_MS = 600_000;
/** The log may exceed its limit by this share before a run begins. */
const EXCESS_SHARE = 1 / 10;

/** Keeps the audit log within its limits. If it is full, those with most entries lose some. */
@Injectable()
export class ExpireAuditEntries {
  private readonly logger = new Logger('AuditLog');
  private readonly dropped: Counter;
  private newEntries = 0;
  private readonly task = this.tasks.add({
    name: 'Deleting old audit entries',
    pauseMs: () => EVERY_MS,
    run: () => this.execute(),
  });

  constructor(
    @Inject(auditConfig.KEY) private readonly settings: ConfigType<typeof auditConfig>,
    private readonly store: AuditStore,
    registry: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {
    this.dropped = registry.counter(
      'millrace_audit_entries_dropped_total',
      'Entries of the audit log that were deleted early, because of MILLRACE_AUDIT_ENTRIES.',
    );
  }

  /**
   * Call it for each new entry, so that a burst of entries cannot fill the disk between two regular
   * runs.
   */
  noteEntry(): void {
    this.newEntries += 1;
    if (this.newEntries >= this.settings.maxEntries * EXCESS_SHARE) this.task.wakeSoon();
  }

  /** @throws DatabaseUnavailable */
  async execute(): Promise<void> {
    const { retentionSeconds, maxEntries } = this.settings;
    this.newEntries = 0;
    await this.store.deleteOlder(retentionSeconds);
    const crowded = crowdedGroups(await this.store.groupsBeyond(maxEntries), maxEntries);
    if (crowded.length === 0) return;
    const count = await this.store.shrink(crowded);
    this.dropped.inc(count);
    const { keyId, action } = maxBy(crowded, (each) => each.count - each.share);
    this.logger.warn(
      `The audit log is full, so ${count} entries were deleted early, above all ${action} of the key ${keyId}. To keep more, raise MILLRACE_AUDIT_ENTRIES.`,
    );
  }
}
