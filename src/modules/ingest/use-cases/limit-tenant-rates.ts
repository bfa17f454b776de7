import { Inject, Injectable } from '@nestjs/common';

import { TaskRunner } from '#common/async/task-runner.js';
import { newUid } from '#common/entities/ids.js';
import type { CloudEvent } from '#common/events/cloud-event.js';
import { Allowance } from '#common/quota/allowance.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import type { RequestOf } from '#kafka/contracts/contract.js';
import { noteRateUses } from '#kafka/contracts/ingest.contracts.js';
import { sendWithoutReply } from '#kafka/transport/client/request-client.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { TenantDirectory } from '#shared/auth/tenant-directory.js';
import { TenantRateExceeded } from '#shared/publishing/domain/ingest.errors.js';
import { PublishMetrics } from '#shared/publishing/writing/publish-metrics.js';

/** The other processes learn of an admitted event this much later. */
const SEND_EVERY_MS = 100;
/** So many stay below the 100,000 bytes to which some brokers limit a batch. */
const USES_PER_REQUEST = 500;

/**
 * Holds each tenant to its `eventsPerSecond`, over all topics and processes. Each process has a copy
 * of the tenant's allowance, and also charges it with the events that the others admit (ADR 253).
 * Refused events cost nothing, so a publisher that keeps trying gets the whole rate.
 */
@Injectable()
export class LimitTenantRates {
  /** By the uid of a tenant with a limit. */
  private readonly allowances = new Map<string, Allowance>();
  private readonly processId = newUid();
  /** The admitted events that the other processes do not know yet, by the tenant's id. */
  private readonly unsent = new Map<string, number>();
  private readonly task = this.tasks.add({
    name: "Sharing the tenants' rates",
    pauseMs: () => SEND_EVERY_MS,
    run: () => this.send(),
    isNeeded: () => this.unsent.size > 0,
  });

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
      this.note(tenant, events);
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
    if (admitted > 0) this.note(tenant, admitted);
    if (admitted === events) return { admitted };
    this.metrics.countRateLimited(events - admitted);
    const refusal = new TenantRateExceeded(allowance.perSecond, allowance.waitMs(now), tenant);
    return { admitted, refusal };
  }

  /** Charges the events that another process has admitted. */
  chargeUsesOf({ processId, uses }: RequestOf<typeof noteRateUses>): void {
    if (processId === this.processId) return;
    const now = this.clock.monotonicMs();
    for (const { tenant, events } of uses) this.allowanceOf(tenant)?.spend(events, now);
  }

  private note(tenant: string, events: number): void {
    this.unsent.set(tenant, (this.unsent.get(tenant) ?? 0) + events);
    this.task.start();
  }

  private async send(): Promise<void> {
    const all = Array.from(this.unsent, ([tenant, events]) => ({ tenant, events }));
    // A failed note is not repeated: after an outage of Kafka, tenants would pay for failed requests.
    this.unsent.clear();
    for (let start = 0; start < all.length; start += USES_PER_REQUEST) {
      const uses = all.slice(start, start + USES_PER_REQUEST);
      await sendWithoutReply(this.core, noteRateUses, { processId: this.processId, uses });
    }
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
