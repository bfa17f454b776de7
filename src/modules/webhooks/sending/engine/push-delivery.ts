import { Injectable } from '@nestjs/common';
import { Quotas } from '#common/quota/quotas.js';
import type { DeliveryMode } from '#shared/delivery/delivery-module.options.js';
import type { CreateSubscriber, DeliveryEngine } from '#shared/delivery/engine/delivery-engine.js';
import { DeliveryMetrics } from '#shared/subscriptions/metrics/delivery-metrics.js';
import { Reporter } from '#shared/telemetry/attempt-log/reporter.js';
import { WebhookReporter } from '../webhook-reporter.js';
import { WebhookTargets } from '../webhook-targets.js';
import { BatchingSubscriber } from './batching-subscriber.js';
import { ShareQueues } from './share-queues.js';

/** Sends the events of subscriptions to their receivers. */
@Injectable()
export class PushDelivery implements DeliveryMode {
  private readonly shareQueues = new ShareQueues();

  constructor(
    private readonly targets: WebhookTargets,
    private readonly listener: WebhookReporter,
    private readonly reporter: Reporter,
    private readonly metrics: DeliveryMetrics,
    private readonly quotas: Quotas,
  ) {}

  readonly createSubscriber: CreateSubscriber = (state, services) => {
    const { targets, listener, quotas, shareQueues } = this;
    return new BatchingSubscriber(state, {
      ...services,
      recorder: this.reporter.recorder,
      targets,
      listener,
      counts: this.metrics.of(state.topic),
      attempts: quotas.of('webhook_requests'),
      extraAttempts: quotas.of('webhook_growth'),
      shareQueues,
    });
  };

  watch(engine: DeliveryEngine): void {
    this.listener.watch(engine);
  }

  close(): Promise<void> {
    return this.targets.close();
  }
}
