import type { Counter } from 'prom-client';

import { TransformFailed } from '#common/events/transform/transform.errors.js';
import { transformFailureOf } from '#common/events/transform/transform.js';
import type {
  Cancellation,
  CancelResult,
  QueueCounts,
  Demand,
  Hold,
  LeasedMessage,
  LeasedOffsets,
  Settlement,
  SettleResult,
} from '#kafka/contracts/lease-shapes.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { LoggedEvent } from '#shared/delivery/engine/ports.js';
import { shapeFor, type ShapeListener } from '#shared/subscriptions/domain/shape-for.js';
import { OwnerUnavailable } from '#shared/subscriptions/queue-owners/owner-directory.js';
import {
  addPeeked,
  endList,
  leasedMessages,
  messagesOfRun,
  startList,
  workerSettings,
  type LeasedMessages,
} from '../../domain/message-list.js';
import { ResultsNotSaved } from '../../domain/queues.errors.js';
import type { Receipts } from '../../domain/receipt.js';
import type { LeasedRun } from '../engine/lane-leases.js';
import type { PullSubscriber } from '../engine/pull-subscriber.js';
import type { QueueOwner } from './queue-owner.js';
import type { QueueSpans } from './queue-spans.js';

const WATCH_MS = 2_000;

/** This process as the owner of a queue. It turns the engine's events into messages. */
export class LocalOwner implements QueueOwner {
  constructor(
    private readonly subscriber: PullSubscriber,
    private readonly isOwned: () => boolean,
    private readonly receipts: Receipts,
    private readonly counter: Counter<'verb'>,
    private readonly listener: ShapeListener,
    private readonly spans?: QueueSpans,
  ) {}

  get queue(): SubscriptionState {
    return this.subscriber.state;
  }

  async receive(demand: Demand, signal?: AbortSignal): Promise<LeasedMessages> {
    if (!this.subscriber.saves) throw new ResultsNotSaved();
    const runs = await this.shapedRuns(await this.subscriber.receive(demand, signal));
    const messages = leasedMessages(this.subscriber.state, runs, this.receipts, demand.maxBytes);
    // The engine has counted the bytes of records, and their JSON is longer.
    const { surplus, count } = messages;
    if (surplus.length > 0) await this.subscriber.settle(surplus, { verb: 'release' });
    this.counter.inc({ verb: 'receive' }, count);
    this.spans?.received(this.subscriber.state, runs, count);
    return messages;
  }

  /** Like `receive`, for another module. @throws ResultsNotSaved */
  async lease(demand: Demand): Promise<readonly LeasedMessage[]> {
    if (!this.subscriber.saves) throw new ResultsNotSaved();
    const runs = await this.shapedRuns(await this.subscriber.receive(demand));
    const messages = runs.flatMap((run) => messagesOfRun(this.queue.uid, run, this.receipts));
    this.counter.inc({ verb: 'receive' }, messages.length);
    this.spans?.received(this.queue, runs, messages.length);
    return messages;
  }

  async watch(waitMs = WATCH_MS): Promise<boolean> {
    return !this.subscriber.saves || this.subscriber.whenReady(waitMs);
  }

  async settle(
    leases: readonly LeasedOffsets[],
    settlement: Settlement,
  ): Promise<readonly SettleResult[]> {
    const settling = this.subscriber.settle(leases, settlement);
    this.spans?.settling(this.subscriber.state, leases, settlement, settling);
    const results = await settling;
    this.counter.inc(
      { verb: settlement.verb },
      results.filter((result) => result === 'done').length,
    );
    return results;
  }

  cancel(message: Cancellation): Promise<CancelResult> {
    return this.subscriber.cancellations.apply(message);
  }

  async peek(limit: number): Promise<string> {
    const list = startList();
    let count = 0;
    for await (const event of this.subscriber.peek())
      if (
        !addPeeked(list, this.queue, this.shaped(event), event.partition) ||
        (count += 1) === limit
      )
        break;
    return this.unlessLost(endList(list, workerSettings(this.subscriber.state)).toString());
  }

  async hold(): Promise<Hold | null> {
    return this.subscriber.hold();
  }

  async counts(): Promise<QueueCounts> {
    return this.unlessLost(await this.subscriber.counts());
  }

  /** An event that cannot be shaped becomes a dead letter, because a worker's ack would lose it. */
  private async shapedRuns(runs: readonly LeasedRun[]): Promise<readonly LeasedRun[]> {
    const rejections: Promise<unknown>[] = [];
    const shapedRuns = runs.map((run) => {
      const events: LoggedEvent[] = [];
      const firstDeliveredAt: number[] = [];
      run.events.forEach((whole, at) => {
        const shaped = this.shaped(whole, this.listener);
        const failure = shaped === whole ? undefined : transformFailureOf(shaped.event);
        if (failure === undefined) {
          events.push(shaped);
          firstDeliveredAt.push(run.firstDeliveredAt[at]!);
          return;
        }
        const { code: ownCode, message: reason } = new TransformFailed(failure);
        const leased = { lease: run.name, offsets: [whole.offset], marks: [] };
        rejections.push(this.subscriber.settle([leased], { verb: 'reject', reason, ownCode }));
      });
      return { ...run, events, firstDeliveredAt };
    });
    await Promise.all(rejections);
    return shapedRuns.filter(({ events }) => events.length > 0);
  }

  private shaped(logged: LoggedEvent, listener?: ShapeListener): LoggedEvent {
    const event = shapeFor(this.queue, logged.event, listener);
    if (event === logged.event) return logged;
    const { messageId, timestamp, headers, offset } = logged;
    return { event, messageId, timestamp, headers, offset };
  }

  /** A queue that has moved to another process meanwhile looks empty here. */
  private unlessLost<Contents>(contents: Contents): Contents {
    if (!this.isOwned()) throw new OwnerUnavailable();
    return contents;
  }
}
