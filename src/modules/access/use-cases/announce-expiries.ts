import { Inject, Injectable, Logger } from '@nestjs/common';
import { Gauge } from 'prom-client';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import type { ApiKeyRecord } from '../domain/api-key-record.js';
import { LONGEST_NOTICE_MS, statusOf } from '../domain/key-expiry.js';
import { KeyStore } from '../persistence/key.store.js';

const CHECK_EVERY_MS = 10_000;

/** Warns of keys that have been used and expire soon: by a domain event, the log and a metric. */
@Injectable()
export class AnnounceExpiries {
  private readonly logger = new Logger('Keys');
  private readonly gauge: Gauge;
  private readonly task = this.tasks.add({
    name: 'Checking for expiring keys',
    pauseMs: () => CHECK_EVERY_MS,
    run: () => this.execute(),
  });

  constructor(
    private readonly store: KeyStore,
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @Inject(CLOCK) private readonly clock: Clock,
    registry: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {
    this.gauge = new Gauge({
      name: 'millrace_keys_expiring',
      help: 'API keys that have been used and expire soon.',
      registers: [registry],
    });
  }

  /** Call it when uses were stored: one may be the first of an expiring key. */
  soon(): void {
    this.task.wakeSoon();
  }

  private async execute(): Promise<void> {
    const now = this.clock.now();
    const until = new Date(now.getTime() + LONGEST_NOTICE_MS);
    const near = this.anyExpires(now, until) ? await this.store.usedAndExpiring(now, until) : [];
    const expiring = near.filter((key) => statusOf(key, now) === 'expiring');
    this.gauge.set(expiring.length);
    for (const key of expiring) if (!key.expiryAnnounced) await this.announce(key, now);
  }

  /** Reads only memory, so that an idle installation leaves Postgres alone. */
  private anyExpires(from: Date, to: Date): boolean {
    return [...this.keys.values()].some(
      ({ expiresAt }) =>
        expiresAt !== undefined && new Date(expiresAt) > from && new Date(expiresAt) <= to,
    );
  }

  private async announce(key: ApiKeyRecord, now: Date): Promise<void> {
    const { uid, id, tenant } = key;
    const [expiresAt, lastUsedAt] = [key.expiresAt!.toISOString(), key.lastUsedAt!.toISOString()];
    const event = { uid, id, tenant, expiresAt, lastUsedAt, at: now.toISOString() };
    if (await this.store.announceExpiry(event))
      this.logger.warn(`The key ${id} expires at ${expiresAt}. It was last used at ${lastUsedAt}.`);
  }
}
