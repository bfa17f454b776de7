import { Injectable } from '@nestjs/common';

import type { ReportSource } from '#kits/telemetry/attempt-log/ports.js';
import { Reporter } from '#kits/telemetry/attempt-log/reporter.js';
import type { TenantCount } from '#model/deliveries/attempt-report.js';
import type { AcceptedEvent } from '../domain/accept-event.js';
import { isNew, type PublishOutcome } from '../domain/stored-events.js';

/** Publishers choose the tenants. Further pairs of topic and tenant are missing in a report. */
const MAX_COUNTS = 20_000;
/** No key has a longer tenant, so nobody could read the count. */
const MAX_TENANT_LENGTH = 256;

/** Reports the stored events of tenants. `activity` gets a topic's total from Kafka. */
@Injectable()
export class CountTenantEvents implements ReportSource {
  private readonly counts = new Map<string, Omit<TenantCount, 'events'> & { events: number }>();

  constructor(private readonly reporter: Reporter) {}

  get rows(): number {
    return this.counts.size;
  }

  /** Counts in memory, and never throws. */
  execute(
    topicUid: string,
    accepted: readonly AcceptedEvent[],
    outcomes: readonly PublishOutcome[],
  ): void {
    if (!this.reporter.enabled) return;
    accepted.forEach(({ event: { tenant } }, index) => {
      if (tenant !== undefined && isNew(outcomes[index])) this.add(topicUid, tenant);
    });
  }

  take(): { readonly published: readonly TenantCount[] } {
    const published = [...this.counts.values()];
    this.counts.clear();
    return { published };
  }

  private add(topicUid: string, tenant: string): void {
    const key = topicUid + tenant;
    const count = this.counts.get(key);
    if (count !== undefined) count.events += 1;
    else if (this.counts.size < MAX_COUNTS && tenant.length <= MAX_TENANT_LENGTH) {
      this.counts.set(key, { topicUid, tenant, events: 1 });
      this.reporter.expect(this);
    }
  }
}
