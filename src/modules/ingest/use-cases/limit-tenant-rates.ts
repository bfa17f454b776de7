import { Inject, Injectable } from '@nestjs/common';

import { noteRateUses } from '#kafka/contracts/ingest.contracts.js';
import type { RateNote } from '#kafka/contracts/rate-note.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { TenantRateExceeded } from '#kits/publishing/domain/ingest.errors.js';
import { SharedRates } from '#kits/publishing/shared-rates.js';
import { PublishMetrics } from '#kits/publishing/writing/publish-metrics.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { Allowance } from '#lib/quota/allowance.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { CloudEvent } from '#model/events/cloud-event.js';

/**
 * Holds each tenant to its `eventsPerSecond`, over all topics and processes. Each process has a copy
 * of the tenant's allowance, and also charges it with the events that the others admit
 * (docs/design/access.md#a-tenants-rate). Refused events cost nothing, so a publisher that keeps
 * trying gets the whole rate.
 */
@Injectable()
export class LimitTenantRates {
  /** By the uid of a tenant with a limit. */
  private readonly allowances = new Map<string, Allowance>();
  private readonly shared = new SharedRates(noteRateUses, this.core, this.tasks);

  constructor(
    private readonly tenants: TenantDirectory,
    private readonly metrics: PublishMetrics,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly core: TransportCore,
    private readonly tasks: TaskRunner,
  ) {}

  /**
   * Admits all events of a request, or none. A batch may overdraw an allowance: otherwise one that
   * is larger than the limit would never pass.
   * @param ownTenant the tenant of the publisher's key
   * @throws TenantRateExceeded
   */
  admitAll(
    accepted: readonly { readonly event: Pick<CloudEvent, 'tenant'> }[],
    ownTenant: string | null,
  ): void {
    let counts: Map<string, number> | undefined;
    for (const { event } of accepted) {
      if (event.tenant === undefined) continue;
      counts ??= new Map();
      counts.set(event.tenant, (counts.get(event.tenant) ?? 0) + 1);
    }
    if (counts !== undefined) this.admitCounts(counts, accepted.length, ownTenant);
  }

  /** Like `admitAll`, for the events of each tenant. @param total the events of the request */
  admitCounts(counts: ReadonlyMap<string, number>, total: number, ownTenant: string | null): void {
    const now = this.clock.monotonicMs();
    for (const tenant of counts.keys()) {
      const allowance = this.allowanceOf(tenant);
      const waitMs = allowance?.waitMs(now) ?? 0;
      if (waitMs <= 0) continue;
      this.metrics.countRateLimited(total);
      const named = ownTenant === null ? tenant : undefined;
      throw new TenantRateExceeded(allowance!.perSecond, waitMs, named);
    }
    for (const [tenant, events] of counts) {
      const allowance = this.allowanceOf(tenant);
      if (allowance === undefined) continue;
      allowance.spend(events, now);
      this.shared.note(tenant, events);
    }
  }

  /**
   * Admits the first of a tenant's events, as far as its allowance goes.
   * @returns how many, and the error for the others
   */
  admitFirst(
    tenant: string,
    events: number,
  ): { readonly admitted: number; readonly refusal?: TenantRateExceeded } {
    const allowance = this.allowanceOf(tenant);
    if (allowance === undefined) return { admitted: events };
    const now = this.clock.monotonicMs();
    let admitted = 0;
    while (admitted < events && allowance.take(now)) admitted += 1;
    if (admitted > 0) this.shared.note(tenant, admitted);
    if (admitted === events) return { admitted };
    this.metrics.countRateLimited(events - admitted);
    const refusal = new TenantRateExceeded(allowance.perSecond, allowance.waitMs(now), tenant);
    return { admitted, refusal };
  }

  /** Charges the events that another process has admitted. */
  chargeUsesOf(note: RateNote): void {
    const now = this.clock.monotonicMs();
    for (const { id, count } of this.shared.foreignUsesIn(note))
      this.allowanceOf(id)?.spend(count, now);
  }

  private allowanceOf(id: string | undefined): Allowance | undefined {
    const tenant = this.tenants.get(id);
    if (tenant === undefined || tenant.limits.eventsPerSecond === null) return undefined;
    let allowance = this.allowances.get(tenant.uid);
    if (allowance?.perSecond !== tenant.limits.eventsPerSecond) {
      allowance = new Allowance(tenant.limits.eventsPerSecond);
      this.allowances.set(tenant.uid, allowance);
    }
    return allowance;
  }
}
