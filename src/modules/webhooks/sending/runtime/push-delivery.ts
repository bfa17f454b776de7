import { Injectable, Inject } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import type { DeliveryMode } from '#engine/delivery-module.options.js';
import type { DeliveryEngine } from '#engine/runtime/delivery-engine.js';
import type { Subscriber, SubscriberServices } from '#engine/runtime/subscriber.js';
import { CountAttempts } from '#engine/use-cases/count-attempts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { DeliveryMetrics } from '#kits/subscriptions/metrics/delivery-metrics.js';
import { Reporter } from '#kits/telemetry/attempt-log/reporter.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { declared } from '#lib/config/declared-variables.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { AcceptQueue } from '#lib/http/accept-queue.js';
import { MetricsRegistry, showGauge } from '#lib/metrics/metrics-registry.js';
import { EgressProxy } from '#lib/net/egress-proxy.js';
import { Quotas } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { SlotStore } from '../../persistence/slot.store.js';
import { SlowRequestStore } from '../../persistence/slow-request.store.js';
import { EndpointMonitor } from '../endpoint-monitor.js';
import { IdleConnections } from '../idle-connections.js';
import { WebhookTargets } from '../webhook-targets.js';
import { Admission } from './admission.js';
import { BatchingSubscriber } from './batching-subscriber.js';
import { Handshakes } from './handshakes.js';
import type { DeliveryListener, AttemptOutcome } from './ports.js';
import { ShareQueues } from './share-queues.js';
import { SLOW_MS, SlowRequests } from './slow-requests.js';

/** Sends events to webhook receivers, and reports the receivers that fail or are gone. */
@Injectable()
export class PushDelivery implements DeliveryMode, DeliveryListener {
  readonly isPulled = false;
  private readonly shareQueues = new ShareQueues();
  private readonly admission: Admission;
  private readonly handshakes: Handshakes;

  constructor(
    private readonly targets: WebhookTargets,
    private readonly reporter: Reporter,
    private readonly metrics: DeliveryMetrics,
    private readonly attemptCounter: CountAttempts,
    private readonly quotas: Quotas,
    private readonly registry: MetricsRegistry,
    private readonly endpoints: EndpointMonitor,
    private readonly accepts: AcceptQueue,
    @Inject(EgressProxy) private readonly proxy: EgressProxy | null,
    private readonly slots: SlotStore,
    private readonly idle: IdleConnections,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly marks: SlowRequestStore,
    private readonly tasks: TaskRunner,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @Inject(storageConfig.KEY) private readonly storage: ConfigType<typeof storageConfig>,
  ) {
    this.handshakes = new Handshakes(clock);
    this.admission = new Admission(quotas.of('webhook_requests'));
  }

  createSubscriber(state: SubscriptionState, services: SubscriberServices): Subscriber {
    const { targets, quotas, shareQueues } = this;
    return new BatchingSubscriber(state, {
      recorder: this.reporter.recorder,
      attemptCounter: this.attemptCounter,
      targets,
      listener: this,
      // Do not put the spread first: V8 would give each such object a hidden class of its own,
      // which is slow and large.
      ...services,
      countsOf: (topic) => this.metrics.of(topic),
      attempts: quotas.of('webhook_requests'),
      extraAttempts: quotas.of('webhook_growth'),
      shareQueues,
      admission: this.admission,
      handshakes: this.handshakes,
      slots: this.slots,
      accepts: this.accepts,
      failureBytes: this.storage.failureBytes ?? declared.MILLRACE_FAILURES_BYTES.default,
      retentionOf: (topicUid) => this.topics.get(topicUid) ?? {},
    });
  }

  close(): Promise<void> {
    return this.targets.close();
  }

  watch(engine: DeliveryEngine): void {
    const slow = new SlowRequests(this.marks);
    this.tasks.add({
      name: 'Marking the slow requests of webhooks',
      everyMs: SLOW_MS,
      run: () =>
        slow.report(
          engine.allSubscribers as Iterable<BatchingSubscriber>,
          this.clock.monotonicMs(),
        ),
    });
    showGauge(
      this.registry,
      'millrace_webhook_in_flight',
      'Running attempts to deliver an event to a webhook.',
      () => engine.inFlight,
    );
    showGauge(
      this.registry,
      'millrace_webhook_idle_connections',
      'Connections to receivers that are kept open between requests.',
      () => this.idle.size,
    );
    showGauge(
      this.registry,
      'millrace_webhook_awaiting_connection',
      'Webhooks whose events wait for a TLS connection that has not begun to open.',
      () => this.handshakes.waiting,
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

  attempted({ uid }: SubscriptionState, result: AttemptOutcome, heldMs: number): void {
    if (result.outcome !== 'delivered') this.endpoints.failed(uid, result.error, heldMs);
    else if (result.rejected?.all) this.endpoints.failed(uid, result.rejected.error, heldMs);
    else this.endpoints.succeeded(uid);
  }

  gone({ uid }: SubscriptionState): Promise<void> {
    return this.endpoints.gone(uid);
  }
}
