import { Inject, Injectable } from '@nestjs/common';
import { Counter } from 'prom-client';
import { MetricsRegistry } from '../common/metrics/metrics-registry.js';
import { defaultLaneLimits } from './core/lane.js';
import {
  DELIVERY_OPTIONS,
  DELIVERY_POLICIES,
  type DeliveryMode,
  type DeliveryModuleOptions,
} from './delivery-module.options.js';
import {
  defaultDeliveryLimits,
  type CreateSubscriber,
  type DeliveryEngine,
  type DeliveryLimits,
} from './engine/delivery-engine.js';
import type {
  Demand,
  LeasedEvent,
  LeaseName,
  LeaseReport,
  ReportResult,
  SeenEvent,
} from './engine/leases.js';
import type { DeliveryPolicies, PullPolicy } from './engine/ports.js';
import { PullSubscriber } from './engine/pull-subscriber.js';
import { DeadLetterStore } from './persistence/dead-letter.store.js';

const MiB = 1024 * 1024;

/**
 * The limits of kinds whose workers ask for events. What a worker has finished never comes back, so
 * its end is stored before it counts.
 */
export const pullLimits: DeliveryLimits = {
  ...defaultDeliveryLimits,
  lane: {
    ...defaultLaneLimits,
    maxWaiting: 5_000,
    catchUpWaiting: 2_000,
    catchUpBytes: 4 * MiB,
    maxRepeated: 0,
    keysWaitForStore: true,
    keepsRecords: false,
  },
};

/** A lease, and what its worker says about the event. */
export interface NamedReport {
  readonly name: LeaseName;
  readonly report: LeaseReport;
}

/** Leases the events of subscriptions to workers, as far as this process owns their partitions. */
@Injectable()
export class PullDelivery implements DeliveryMode {
  private engine: DeliveryEngine | undefined;
  private readonly deadLetters: Counter;

  constructor(
    @Inject(DELIVERY_OPTIONS) { kind }: DeliveryModuleOptions,
    @Inject(DELIVERY_POLICIES) private readonly policies: DeliveryPolicies<PullPolicy>,
    private readonly store: DeadLetterStore,
    registry: MetricsRegistry,
  ) {
    this.deadLetters = new Counter({
      name: `millrace_${kind}_dead_letters_total`,
      help: `Events that became dead letters of a ${kind}.`,
      registers: [registry],
    });
  }

  readonly createSubscriber: CreateSubscriber = (state, services) => {
    const { policies } = this;
    const deadLettered = (): void => this.deadLetters.inc();
    return new PullSubscriber(state, { ...services, policies, deadLettered });
  };

  watch(engine: DeliveryEngine): void {
    this.engine = engine;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** Whether results can be saved at present. */
  get saves(): boolean {
    return this.engine?.saves === true;
  }

  /** How many events this process could give, holds back, and has given. */
  counts(subscriptionUid: string): PullSubscriber['counts'] {
    return this.find(subscriptionUid)?.counts ?? { ready: 0, delayed: 0, leased: 0 };
  }

  /** See PullSubscriber.receive. */
  async receive(
    subscriptionUid: string,
    demand: Demand,
    signal: AbortSignal,
  ): Promise<readonly LeasedEvent[]> {
    return (await this.find(subscriptionUid)?.receive(demand, signal)) ?? [];
  }

  /** The next events, which stay where they are. */
  async peek(
    subscriptionUid: string,
    count: number,
    signal: AbortSignal,
  ): Promise<readonly SeenEvent[]> {
    return (await this.find(subscriptionUid)?.peek(count, signal)) ?? [];
  }

  /**
   * Applies what workers say, and saves that. @returns a result for each report, in the same order
   */
  async report(
    subscriptionUid: string,
    reports: readonly NamedReport[],
  ): Promise<readonly ReportResult[]> {
    const subscriber = this.find(subscriptionUid);
    if (subscriber === undefined) return reports.map(() => 'elsewhere');
    const results = await Promise.all(
      reports.map(({ name, report }) => subscriber.report(name, report)),
    );
    if (!results.some((result) => result === 'done' || result === 'settled')) return results;
    const saved = await this.engine?.save();
    const settled = reports.filter((_, index) => results[index] === 'settled');
    const dead = await this.deadAmong(subscriptionUid, settled);
    return results.map((result, index) => {
      const { name, report } = reports[index]!;
      if (result !== 'done' && result !== 'settled') return result;
      if (saved !== true) return 'not-saved';
      // Another owner has taken over, which may not know the result.
      if (!subscriber.owns(name.partition)) return 'elsewhere';
      if (result === 'done') return 'done';
      if (dead.has(name)) return 'dead';
      return report.verb === 'ack' ? 'settled' : 'ended';
    });
  }

  private async deadAmong(
    subscriptionUid: string,
    reports: readonly NamedReport[],
  ): Promise<ReadonlySet<LeaseName>> {
    const names = reports.map(({ name }) => name);
    return names.length === 0 ? new Set() : this.store.deadAmong(subscriptionUid, names);
  }

  private find(subscriptionUid: string): PullSubscriber | undefined {
    const subscriber = this.engine?.subscriber(subscriptionUid);
    return subscriber instanceof PullSubscriber ? subscriber : undefined;
  }
}
