import { Logger } from '@nestjs/common';

import type { TransportMetrics, UnansweredReason } from '../metrics/transport-metrics.js';

const NEXT_WARNING_AFTER_MS = 60_000;

/** Tells the operator about requests whose senders cannot be told. */
export class UnansweredRequests {
  private readonly logger = new Logger('Commands');
  private readonly warnedAt = new Map<string, number>();

  constructor(private readonly metrics: Pick<TransportMetrics, 'countUnanswered'>) {}

  /** Counts each one. Warns once a minute per contract and reason, so no sender fills the log. */
  note(contract: string, reason: UnansweredReason, text: string): void {
    this.metrics.countUnanswered(contract, reason);
    const [kind, now] = [`${contract} ${reason}`, performance.now()];
    if (now - (this.warnedAt.get(kind) ?? -Infinity) < NEXT_WARNING_AFTER_MS) return;
    this.warnedAt.set(kind, now);
    this.logger.warn(`${contract} ${text}`);
  }
}
