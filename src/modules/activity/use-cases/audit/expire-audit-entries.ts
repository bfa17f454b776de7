import {
  Inject,
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { Counter } from 'prom-client';

import { PeriodicTask } from '#common/async/periodic-task.js';
import { auditConfig } from '#common/config/audit.config.js';
import { messageOf } from '#common/errors/message-of.js';
import { MetricsRegistry } from '#common/metrics/metrics-registry.js';
import { AuditStore } from '../../persistence/audit.store.js';

const EVERY_MS = 600_000;

/** Keeps the audit log within its limits. A flood pushes out only entries like its own. */
@Injectable()
export class ExpireAuditEntries implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('AuditLog');
  private readonly dropped: Counter;
  private readonly task = new PeriodicTask({
    pauseMs: () => EVERY_MS,
    run: () => this.execute(),
    onError: (error) => this.logger.warn(`Old entries stay for now: ${messageOf(error)}`),
  });

  constructor(
    @Inject(auditConfig.KEY) private readonly settings: ConfigType<typeof auditConfig>,
    private readonly store: AuditStore,
    registry: MetricsRegistry,
  ) {
    this.dropped = new Counter({
      name: 'millrace_audit_entries_dropped_total',
      help: 'Entries of the audit log that were deleted early, because of MILLRACE_AUDIT_ENTRIES.',
      registers: [registry],
    });
  }

  onApplicationBootstrap(): void {
    this.task.start();
  }

  onModuleDestroy(): Promise<void> {
    return this.task.abandon();
  }

  /** @throws DatabaseUnavailable */
  async execute(): Promise<void> {
    const { retentionSeconds, maxEntries } = this.settings;
    await this.store.deleteOlder(retentionSeconds);
    const count = await this.store.deleteBeyond(maxEntries);
    if (count === 0) return;
    this.dropped.inc(count);
    this.logger.warn(
      `A key has repeated an action more than ${maxEntries} times, so the oldest ${count} of these entries were deleted. To keep more, raise MILLRACE_AUDIT_ENTRIES.`,
    );
  }
}
