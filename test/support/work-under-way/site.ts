import { call } from '../../crash/support/rest.js';
import { eventually } from '../eventually.js';

/** A running Millrace with all modules, whose webhooks may reach 127.0.0.1. */
export interface Address {
  readonly url: string;
  /** The admin key. */
  readonly key: string;
  /** `host:port` of a broker. */
  readonly kafka: string;
  /** Its `MILLRACE_FILES_DIR`. */
  readonly filesDir: string;
}

/** An event at its place in a topic. */
export interface Stored {
  readonly messageId: string;
  readonly partition: number;
  readonly offset: number;
  readonly event: { id: string; time?: string; tenant?: string; data?: unknown };
}

/** An event that a queue has leased. */
export type Leased = Stored & { readonly receipt: string; readonly deliveryCount: number };

/** The work of one feature. `Left` is JSON, and the backups of releases keep its shape. */
export interface Part<Left> {
  /** @param orders all events of the topic `orders`, which no part changes */
  leave(site: Site, orders: readonly Stored[]): Promise<Left>;
  /** @param isFresh whether no lease, delay or window of deduplication can have ended yet */
  check(site: Site, orders: readonly Stored[], left: Left, isFresh: boolean): Promise<void>;
}

export const WEEK_SECONDS = 604_800;
export const LEASE_SECONDS = 43_200;

/** Sorted, and with repeats. */
export const idsOf = (events: readonly Pick<Stored, 'messageId'>[]): string[] =>
  events.map(({ messageId }) => messageId).sort();

/** The events that have none of these message ids. */
export const without = (events: readonly Stored[], ids: readonly string[]): Stored[] =>
  events.filter(({ messageId }) => !ids.includes(messageId));

const essenceOf = (events: readonly Stored[]) =>
  events
    .map(({ messageId, partition, offset, event }) => ({ messageId, partition, offset, event }))
    .sort((one, other) => one.partition - other.partition || one.offset - other.offset);

/** Expects each event once, unchanged and at its place. */
export function expectEvents(actual: readonly Stored[], expected: readonly Stored[]): void {
  expect(essenceOf(actual)).toEqual(essenceOf(expected));
}

/** The requests that several parts need. Each rejects unless it succeeds. */
export class Site {
  constructor(readonly address: Address) {}

  /** @param path below `/v1/` */
  call<Body>(method: string, path: string, json?: unknown): Promise<Body> {
    return call({ url: this.address.url, adminKey: this.address.key }, method, `/v1/${path}`, json);
  }

  /** Waits until a list has at least `count` items. */
  list<Item = Stored>(path: string, count = 0): Promise<Item[]> {
    return eventually(
      async () => (await this.call<{ data: Item[] }>('GET', path)).data,
      ({ length }) => length >= count,
    );
  }

  /** Waits until a topic has at least `count` events. */
  events(topic: string, count = 0): Promise<Stored[]> {
    return this.list(`topics/${topic}/events?from=earliest&limit=500`, count);
  }

  /** The topic keeps its events for ever. */
  async putTopic(name: string, settings: object = {}): Promise<void> {
    await this.call('PUT', `topics/${name}`, { partitions: 1, retentionSeconds: -1, ...settings });
  }

  /** Subscribes to all of `orders`. */
  async subscribe(id: string, kind: string, more: object = {}): Promise<void> {
    const json = { topic: 'orders', kind, start: 'earliest', ...more };
    await this.call('PUT', `subscriptions/${id}`, json);
  }

  /** Starts an operation on a subscription, and waits for its end. */
  async operate(path: string, json?: object): Promise<void> {
    const { id } = await this.call<{ id: string }>('POST', `subscriptions/${path}`, json);
    await eventually(
      () => this.call<{ status: string }>('GET', `operations/${id}`),
      ({ status }) => status === 'done',
    );
  }

  /** Leases exactly `count` messages. */
  receive(queue: string, count: number): Promise<Leased[]> {
    const leased: Leased[] = [];
    const more = async () => {
      const json = { max: count - leased.length, leaseSeconds: LEASE_SECONDS };
      const path = `queues/${queue}/receive`;
      leased.push(...(await this.call<{ messages: Leased[] }>('POST', path, json)).messages);
      return leased;
    };
    return eventually(more, ({ length }) => length === count);
  }
}
