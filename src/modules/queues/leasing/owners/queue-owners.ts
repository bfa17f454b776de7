import { Injectable, Optional, type OnModuleDestroy } from '@nestjs/common';
import { Counter } from 'prom-client';

import { newUid } from '#common/entities/ids.js';
import { MetricsRegistry } from '#common/metrics/metrics-registry.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { DecodingReports } from '#shared/subscriptions/health/decoding-reports.js';
import { OwnerDirectory } from '#shared/subscriptions/queue-owners/owner-directory.js';
import { SubscriptionDirectory } from '#shared/subscriptions/subscription-directory.js';
import { EventTracer } from '#shared/telemetry/tracing/event-tracer.js';
import { Receipts } from '../../domain/receipt.js';
import { PullDelivery } from '../engine/pull-delivery.js';
import { LocalOwner } from './local-owner.js';
import type { QueueOwner } from './queue-owner.js';
import { QueueSpans } from './queue-spans.js';
import { RemoteOwner } from './remote-owner.js';

const VERBS = ['receive', 'ack', 'nack', 'release', 'extend', 'reject'];

/** Finds the owners of queues: this process, or another one over Kafka. */
@Injectable()
export class QueueOwners implements OnModuleDestroy {
  /** Names this process in calls from others. */
  readonly processId = newUid();
  private readonly directory: OwnerDirectory<QueueOwner>;
  private readonly counter: Counter<'verb'>;
  private readonly spans: QueueSpans | undefined;

  constructor(
    @InjectRequestClient('queues') client: RequestClient,
    private readonly delivery: PullDelivery,
    private readonly receipts: Receipts,
    subscriptions: SubscriptionDirectory,
    registry: MetricsRegistry,
    private readonly reports: DecodingReports,
    @Optional() tracer?: EventTracer,
  ) {
    this.directory = new OwnerDirectory<QueueOwner>(client, (send) => new RemoteOwner(send), this);
    this.spans = tracer && new QueueSpans(tracer);
    subscriptions.onChange((uid, state) => state === undefined && this.directory.forget(uid));
    this.counter = new Counter({
      name: 'millrace_queue_messages_total',
      help: 'Messages that workers received or settled.',
      labelNames: ['verb'],
      registers: [registry],
    });
    for (const verb of VERBS) this.counter.inc({ verb }, 0);
  }

  /** Whether this process is shutting down. */
  get isEnding(): boolean {
    return this.directory.isEnding;
  }

  onModuleDestroy(): void {
    this.directory.end();
  }

  /** This process, if it owns the queue. */
  local(queueUid: string): LocalOwner | undefined {
    const subscriber = this.delivery.find(queueUid);
    const isOwned = (): boolean => this.delivery.find(queueUid) === subscriber;
    return (
      subscriber &&
      new LocalOwner(subscriber, isOwned, this.receipts, this.counter, this.reports, this.spans)
    );
  }

  /** Runs `work` with the queue's owner: see `OwnerDirectory.with`. */
  with<Result>(queueUid: string, work: (owner: QueueOwner) => Promise<Result>): Promise<Result> {
    return this.directory.with(queueUid, work);
  }
}
