import type { Counter } from 'prom-client';

import type {
  QueueCounts,
  Demand,
  Hold,
  LeasedOffsets,
  Settlement,
  SettleResult,
} from '#kafka/contracts/lease-shapes.js';
import { markOf } from '#shared/delivery/engine/lane-leases.js';
import type { PullSubscriber } from '#shared/delivery/engine/pull-subscriber.js';
import { eventText, MAX_RESPONSE_BYTES, messageText } from '../domain/message-text.js';
import { ResultsNotSaved } from '../domain/queues.errors.js';
import type { Receipts } from '../domain/receipt.js';
import type { LeasedMessage, QueueOwner } from './queue-owner.js';

const WATCH_MS = 2_000;

/** This process as the owner of a queue. It turns the engine's events into messages. */
export class LocalOwner implements QueueOwner {
  constructor(
    private readonly subscriber: PullSubscriber,
    private readonly receipts: Receipts,
    private readonly counter: Counter<'verb'>,
  ) {}

  async receive(demand: Demand, signal?: AbortSignal): Promise<readonly LeasedMessage[]> {
    if (!this.subscriber.saves) throw new ResultsNotSaved();
    const leased = (await this.subscriber.receive(demand, signal)).flatMap((run) =>
      run.events.map((event) => {
        const name = { lease: run.name, offsets: [event.offset], marks: [markOf(event)] };
        return { run, event, name };
      }),
    );
    const { state } = this.subscriber;
    const messages: LeasedMessage[] = [];
    let bytes = 0;
    for (const each of leased) {
      const receipt = this.receipts.write(
        state.uid,
        each.name,
        each.run.isKept ? -1 : each.event.timestamp,
      );
      const text = messageText(state, each.run, each.event, receipt);
      bytes += Buffer.byteLength(text);
      if (bytes > demand.maxBytes && messages.length > 0) break;
      messages.push({ lease: each.name, text });
    }
    // The engine has counted the bytes of records, and their JSON is longer.
    const surplus = leased.slice(messages.length).map(({ name }) => name);
    if (surplus.length > 0) await this.subscriber.settle(surplus, { verb: 'release' });
    this.counter.inc({ verb: 'receive' }, messages.length);
    return messages;
  }

  /** Waits up to 2 s until `receive` would have an answer. Leases nothing. */
  async watch(): Promise<boolean> {
    return !this.subscriber.saves || this.subscriber.whenReady(WATCH_MS);
  }

  async settle(
    leases: readonly LeasedOffsets[],
    settlement: Settlement,
  ): Promise<readonly SettleResult[]> {
    const results = await this.subscriber.settle(leases, settlement);
    this.counter.inc(
      { verb: settlement.verb },
      results.filter((result) => result === 'done').length,
    );
    return results;
  }

  async peek(limit: number): Promise<readonly string[]> {
    const texts: string[] = [];
    let bytes = 0;
    for await (const event of this.subscriber.peek()) {
      const text = eventText(this.subscriber.state, event, event);
      bytes += Buffer.byteLength(text);
      if (bytes > MAX_RESPONSE_BYTES && texts.length > 0) break;
      if (texts.push(text) === limit) break;
    }
    return texts;
  }

  async hold(): Promise<Hold | null> {
    return this.subscriber.hold();
  }

  counts(): Promise<QueueCounts> {
    return this.subscriber.counts();
  }
}
