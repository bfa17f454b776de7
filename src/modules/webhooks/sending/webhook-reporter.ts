import { Inject, Injectable } from '@nestjs/common';

import { MetricsRegistry, showGauge } from '#common/metrics/metrics-registry.js';
import { EgressProxy } from '#common/net/egress-proxy.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { DeliveryEngine } from '#shared/delivery/engine/delivery-engine.js';
import { EndpointMonitor } from './endpoint-monitor.js';
import type { DeliveryListener, AttemptOutcome } from './engine/ports.js';

/** Shows the engine's state to operators, and reports endpoints that fail or are gone. */
@Injectable()
export class WebhookReporter implements DeliveryListener {
  constructor(
    private readonly registry: MetricsRegistry,
    private readonly endpoints: EndpointMonitor,
    @Inject(EgressProxy) private readonly proxy: EgressProxy | null,
  ) {}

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
    showGauge(
      this.registry,
      'millrace_webhook_proxy_failing',
      '1 if the egress proxy was unreachable or refused this process, the last time it was asked.',
      () => Number(this.proxy?.isFailing ?? false),
    );
  }

  attempted({ uid }: SubscriptionState, result: AttemptOutcome): void {
    if (result.outcome !== 'delivered') this.endpoints.failed(uid, result.error);
    else if (result.rejected?.all) this.endpoints.failed(uid, result.rejected.error);
    else this.endpoints.succeeded(uid);
  }

  gone({ uid }: SubscriptionState): Promise<void> {
    return this.endpoints.gone(uid);
  }
}
