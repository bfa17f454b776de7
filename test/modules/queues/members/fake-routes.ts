import type { Settlement } from '#model/deliveries/lease-shapes.js';
import type { MemberReport } from '#model/deliveries/member-shapes.js';
import { settlementOf } from '#modules/queues/domain/queue-policy.js';
import {
  eventsOf,
  runsOf,
  type LeasedEvent,
} from '#modules/queues/leasing/runtime/testing/leased-event.js';
import type { SimulatedQueue } from './simulated-queue.js';

/** The fields that the requests of a member have. */
export interface Body {
  readonly partitions: MemberReport[] & Record<string, number>;
  readonly max: number;
  readonly prefetch?: number;
  readonly followers?: number;
  readonly inOrder?: boolean;
  readonly asBatch?: boolean;
  readonly ack?: string[];
  readonly nack?: { receipt: string }[];
  readonly receipts: string[];
}

const GOOD: readonly string[] = ['done', 'dead', 'ended', 'cancelled'];

/** The routes that a member calls, on a simulated queue. No request waits for jobs. */
export class FakeRoutes {
  private readonly leased: LeasedEvent[] = [];
  private readonly told = new Set<string>();

  /** @param onSettled is told each settlement with its result, but not one that is sent again */
  constructor(
    private readonly queue: SimulatedQueue,
    private readonly onSettled: (offset: number, settlement: Settlement, result: string) => void,
  ) {}

  async answer(route: string, body: Body): Promise<object> {
    if (route === 'compare' || route === 'peek') return {};
    if (route === 'heartbeat') return this.queue.heartbeat(body.partitions[0]!);
    if (route === 'receive') return this.receive(body);
    const settlement = settlementOf({ ...body, verb: route } as never);
    return { results: await this.settle(body.receipts, settlement) };
  }

  private async receive({
    partitions,
    max,
    prefetch,
    asBatch,
    followers = asBatch ? max - 1 : 0,
    inOrder,
    ack = [],
    nack = [],
  }: Body) {
    const nacked = nack.map(({ receipt }) => receipt);
    const results = [
      ...(await this.settle(ack, { verb: 'ack' })),
      ...(await this.settle(nacked, { verb: 'nack', delayMs: null })),
    ];
    const { subscriber } = this.queue.owner;
    if (max === 0 && !prefetch)
      return { results, messages: [], ready: await subscriber.whenReady(0, partitions) };
    const demand = {
      maxEvents: max,
      prefetch,
      followers,
      asBatch,
      inOrder,
      partitions,
      maxBytes: 10_000,
    };
    const events = eventsOf(await subscriber.receive({ ...demand, waitMs: 0, leaseMs: null }));
    const messages = events.map((event) => ({
      receipt: String(this.leased.push(event) - 1),
      partition: 0,
      offset: event.offset,
      messageId: String(event.offset),
      deliveryCount: event.deliveryCount,
      leaseSeconds: event.leaseMs / 1_000,
      follows: event.name.follows,
      alone: event.alone,
      event: {},
      record: {
        timestamp: 0,
        key: this.queue.records[event.offset]!.key,
        value: null,
        headers: [],
      },
    }));
    return {
      results,
      messages,
      mayPrefetch: events.every((each) => each.mayPrefetch) || undefined,
    };
  }

  private async settle(receipts: readonly string[], settlement: Settlement) {
    if (receipts.length === 0) return [];
    const events = receipts.map((receipt) => this.leased[Number(receipt)]!);
    const settling = this.queue.owner.subscriber.settle(runsOf(events), settlement);
    await this.queue.owner.save();
    return (await settling).map((result, at) => {
      const name = [receipts[at], settlement.verb, result].join();
      if (!this.told.has(name)) this.onSettled(events[at]!.offset, settlement, result);
      this.told.add(name);
      const status = result === 'elsewhere' || result === 'not-saved' ? 503 : 409;
      const isGood = settlement.verb === 'extend' ? result === 'done' : GOOD.includes(result);
      return isGood ? {} : { problem: { status, code: `QUEUES.${result}` } };
    });
  }
}
