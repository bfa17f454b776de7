import { Inject, Injectable, Logger } from '@nestjs/common';
import type { Server } from 'node:http';
import { Counter, Gauge, type Registry } from 'prom-client';

import { errorClass } from '#lib/errors/millrace-error.js';
import { throttledWarning } from '#lib/logging/throttled-warning.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { capacitiesOf, incomingConnectionsOf, processLimits, type Resource } from './capacities.js';
import { limitConnections } from './connection-limit.js';
import { Quota, type Holder } from './quota.js';

/** A scan takes a few seconds at most, so a caller that waits this long sends too many. */
const TURN_WITHIN_MS = 30_000;

/**
 * The key, its tenant or the subscription has used up its [share](docs/reference/limits.md) of the
 * resource that `resource` names.
 * @remedy Send again after `Retry-After`, or fewer requests at once.
 */
export class ShareUsedUp extends errorClass('REQUEST.SHARE_USED_UP', 'overloaded') {
  constructor(resource: Resource) {
    super(
      `You have reached your quota for the resource ${resource}. Try again later, or send fewer requests at once.`,
      { resource },
    );
  }
}

/** The quotas of this process, with their metrics and warnings. */
@Injectable()
export class Quotas {
  private readonly logger = new Logger('Quotas');
  private readonly limits = processLimits();
  private readonly quotas = new Map<Resource, Quota>();
  private readonly refusals: Counter<'resource'>;

  constructor(@Inject(MetricsRegistry) registry: Registry) {
    const common = { labelNames: ['resource'] as const, registers: [registry] };
    const show = (name: string, help: string, field: 'used' | 'capacity'): void => {
      const collect = (): void =>
        this.quotas.forEach((quota, resource) => gauge.set({ resource }, quota[field]));
      const gauge: Gauge<'resource'> = new Gauge({ name, help, collect, ...common });
    };
    show('millrace_quota_used', 'The used amount of a shared resource.', 'used');
    show('millrace_quota_capacity', 'The bound of a shared resource.', 'capacity');
    this.refusals = new Counter({
      name: 'millrace_quota_refusals_total',
      help: 'Times that a tenant, key or subscription found its share used up.',
      ...common,
    });
  }

  /** The one quota of a resource. Its metrics appear with the first call. */
  of(resource: Resource): Quota {
    return this.quotas.getOrInsertComputed(
      resource,
      () => new Quota(capacitiesOf(this.limits)[resource], this.reporterOf(resource)),
    );
  }

  /**
   * Waits for one of the `scans`, and holds it during the work.
   * @param gone aborts when the caller has left, which ends the wait
   * @throws ShareUsedUp
   */
  async scan<T>(holder: Holder, gone: AbortSignal, work: () => Promise<T>): Promise<T> {
    const leave = this.of('waiting_scans').take(holder);
    if (leave === undefined) throw new ShareUsedUp('waiting_scans');
    const release = await this.of('scans').wait(holder, TURN_WITHIN_MS, gone);
    leave();
    if (release === undefined) throw new ShareUsedUp('scans');
    try {
      return await work();
    } finally {
      release();
    }
  }

  /** Holds one unit of a resource during the work. @throws ShareUsedUp */
  async during<T>(resource: Resource, holder: Holder, work: () => Promise<T>): Promise<T> {
    const release = this.of(resource).take(holder);
    if (release === undefined) throw new ShareUsedUp(resource);
    return work().finally(release);
  }

  /** Keeps a server from using the open files of Postgres and deliveries. */
  limitConnections(server: Server): void {
    const report = this.reporterOf('connections');
    limitConnections(server, incomingConnectionsOf(this.limits), () => report(['all clients']));
  }

  private reporterOf(resource: string): (holder: Holder) => void {
    const refusals = this.refusals.labels(resource);
    const warn = throttledWarning(this.logger);
    refusals.inc(0);
    return (holder) => {
      refusals.inc();
      warn(`The share of ${resource} is used up for ${holder.join(', ')}.`);
    };
  }
}
