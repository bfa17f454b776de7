import { Injectable } from '@nestjs/common';
import { Counter } from 'prom-client';
import { MetricsRegistry, showGauge } from '#common/metrics/metrics-registry.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { DeliveryReporter } from '#shared/delivery/delivery-module.options.js';
import type { DeliveryEngine } from '#shared/delivery/engine/delivery-engine.js';
import type { AttemptOutcome } from '#shared/delivery/engine/ports.js';

import { EndpointMonitor } from './endpoint-monitor.js';

/** Counts deliveries for operators, and reports endpoints that are gone. */
@Injectable()
export class WebhookReporter implements DeliveryReporter {
  private readonly deadLetters: Counter;
  /** Attempts since the last scrape, by outcome. A counter hashes its labels at each call. */
  private readonly uncounted = new Map<string, number>();

  constructor(
    private readonly registry: MetricsRegistry,

    private readonly endpoints: EndpointMonitor,
  ) {
    const attempts: Counter<'outcome'> = new Counter({
      name: 'millrace_webhook_attempts_total',
      help: 'Attempts to deliver an event to a webhook, by result.',
      labelNames: ['outcome'],
      registers: [registry],
      collect: () => {
        for (const [outcome, count] of this.uncounted) attempts.inc({ outcome }, count);
        this.uncounted.clear();
      },
    });
    this.deadLetters = new Counter({
      name: 'millrace_webhook_dead_letters_total',
      help: 'Events that became dead letters of a webhook.',
      registers: [registry],
    });
  }

  /** Exports the engine's state as metrics. */
  watch(engine: DeliveryEngine): void {
    showGauge(
      this.registry,
      'millrace_webhook_in_flight',
      'Running attempts to deliver an event to a webhook.',
      () => engine.inFlight,
    );
    showGauge(
      this.registry,
      'millrace_webhook_partitions',
      'Partitions whose events this process delivers to webhooks.',
      () => engine.owned.partitions,
    );
    showGauge(
      this.registry,
      'millrace_webhook_events_beyond_floor',
      'Events read for webhooks that the stored floors have not passed.',
      () => engine.owned.beyondFloor,
    );
  }

  attempted({ uid }: SubscriptionState, result: AttemptOutcome): void {
    let { outcome } = result;
    if (result.outcome !== 'delivered') this.endpoints.failed(uid, result.error);
    else if (result.rejected?.all) {
      outcome = 'failed';
      this.endpoints.failed(uid, result.rejected.error);
    } else this.endpoints.succeeded(uid);
    this.uncounted.set(outcome, (this.uncounted.get(outcome) ?? 0) + 1);
  }

  deadLettered(): void {
    this.deadLetters.inc();
  }

  gone({ uid }: SubscriptionState): Promise<void> {
    return this.endpoints.gone(uid);
  }
}
