import { Injectable, Logger, Optional, type OnModuleDestroy } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';
import { Counter } from 'prom-client';

import { newUid } from '#common/entities/ids.js';
import { MetricsRegistry } from '#common/metrics/metrics-registry.js';
import { callOwner, type OwnerCall } from '#kafka/contracts/queues.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { RemoteError } from '#kafka/transport/transport.errors.js';
import { PullDelivery } from '#shared/delivery/pull-delivery.js';
import { SubscriptionDirectory } from '#shared/subscriptions/subscription-directory.js';
import { EventTracer } from '#shared/tracing/event-tracer.js';
import { OwnerUnavailable } from '../domain/queues.errors.js';
import { Receipts } from '../domain/receipt.js';
import { LocalOwner } from './local-owner.js';
import type { QueueOwner } from './queue-owner.js';
import { QueueSpans } from './queue-spans.js';
import { RemoteOwner } from './remote-owner.js';

const VERBS = ['receive', 'ack', 'nack', 'release', 'extend', 'reject'];
/** A planned hand-over takes up to two heartbeats of the group. */
const WAIT_FOR_OWNER_MS = 8_000;
const SEARCH_AGAIN_MS = 250;
const TRY_AGAIN_MS = 25;

/** Finds the owners of queues: this process, or another one over Kafka. */
@Injectable()
export class QueueOwners implements OnModuleDestroy {
  /** Names this process in calls from others. */
  readonly processId = newUid();
  private readonly logger = new Logger(QueueOwners.name);
  private readonly remotes = new Map<string, RemoteOwner>();
  private readonly searched = new Set<string>();
  private readonly counter: Counter<'verb'>;
  private readonly spans: QueueSpans | undefined;
  private ending = false;

  constructor(
    @InjectRequestClient('queues') private readonly client: RequestClient,
    private readonly delivery: PullDelivery,
    private readonly receipts: Receipts,
    subscriptions: SubscriptionDirectory,
    registry: MetricsRegistry,
    @Optional() tracer?: EventTracer,
  ) {
    this.spans = tracer && new QueueSpans(tracer);
    subscriptions.onChange((uid, state) => state === undefined && this.remotes.delete(uid));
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
    return this.ending;
  }

  onModuleDestroy(): void {
    this.ending = true;
  }

  /** This process, if it owns the queue. */
  local(queueUid: string): LocalOwner | undefined {
    const subscriber = this.delivery.find(queueUid);
    return subscriber && new LocalOwner(subscriber, this.receipts, this.counter, this.spans);
  }

  /**
   * Runs `work` with the queue's owner. If that throws OwnerUnavailable, runs it with the next one.
   * @throws OwnerUnavailable after 8 s, and the other errors of `work`
   */
  async with<Result>(
    queueUid: string,
    work: (owner: QueueOwner) => Promise<Result>,
  ): Promise<Result> {
    const until = performance.now() + WAIT_FOR_OWNER_MS;
    for (;;) {
      const owner = this.local(queueUid) ?? this.remotes.get(queueUid);
      try {
        if (owner !== undefined) return await work(owner);
      } catch (error) {
        if (!(error instanceof OwnerUnavailable)) throw error;
      }
      if (this.ending || performance.now() > until) throw new OwnerUnavailable();
      if (owner === undefined) void this.search(queueUid);
      await pause(TRY_AGAIN_MS);
    }
  }

  /** Asks all processes who owns a queue. Nobody replies while it has no owner. */
  private async search(subscriptionUid: string): Promise<void> {
    if (this.searched.has(subscriptionUid)) return;
    this.searched.add(subscriptionUid);
    setTimeout(() => this.searched.delete(subscriptionUid), SEARCH_AGAIN_MS).unref();
    try {
      const found = await this.client.request(callOwner, {
        subscriptionUid,
        processId: null,
        call: { name: 'find' },
      });
      if (found === this.processId || this.remotes.has(subscriptionUid)) return;
      this.remotes.set(subscriptionUid, this.remote(subscriptionUid, found as string));
    } catch (error) {
      this.logger.debug(`No owner of ${subscriptionUid} was found: ${String(error)}`);
    }
  }

  private remote(subscriptionUid: string, processId: string): RemoteOwner {
    const owner = new RemoteOwner(async <Reply>(call: OwnerCall) => {
      try {
        return (await this.client.request(callOwner, {
          subscriptionUid,
          processId,
          call,
        })) as Reply;
      } catch (cause) {
        const lost = new OwnerUnavailable({ cause });
        if (cause instanceof RemoteError && cause.code !== lost.code) throw cause;
        if (this.remotes.get(subscriptionUid) === owner) this.remotes.delete(subscriptionUid);
        throw lost;
      }
    });
    return owner;
  }
}
