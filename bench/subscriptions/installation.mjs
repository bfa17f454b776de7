/** A Millrace with many subscriptions, or with few that have the same work. */
import { setTimeout as pause } from 'node:timers/promises';
import { dataOf, typeOf } from '../webhooks/events.mjs';

const PARTITIONS = 4;
const CREATING_AT_ONCE = 32;
const PATIENCE_MS = 60_000;
/** More events than one load publishes. */
const CAPACITY = 400_000;
const WORKED_QUEUE = 'topic-0-queue-0';

const topicOf = (index) => `topic-${index}`;

async function times(count, work) {
  let next = 0;
  const workOn = async () => {
    while (next < count) await work((next += 1) - 1);
  };
  await Promise.all(Array.from({ length: CREATING_AT_ONCE }, workOn));
}

/**
 * Subscriptions come in pairs: a webhook and a queue with a filter for the same event type. Loads go
 * to the first topic. Its first queue has no filter, and is the only one with a worker.
 */
export class Installation {
  /** @param size how many `topics` and `subscriptions`, and how many of those are `onFirst` topic */
  constructor(bench, platform, size) {
    this.bench = bench;
    this.platform = platform;
    this.size = size;
    this.endpoint = `of-${size.subscriptions}`;
    /** Event types of the first topic. */
    this.types = size.onFirst / 2;
  }

  async create() {
    const { topics, subscriptions, onFirst } = this.size;
    this.url = await this.bench.open(this.endpoint, { capacity: CAPACITY });
    await times(topics, (index) =>
      this.platform.call('PUT', `/v1/topics/${topicOf(index)}`, { partitions: PARTITIONS }),
    );
    const addPair = async (topic, type) => {
      for (const kind of ['webhook', 'queue']) await this.subscribe(kind, topic, type);
    };
    await times(this.types, (type) => addPair(0, type));
    await times((subscriptions - onFirst) / 2, (index) =>
      addPair(1 + (index % (topics - 1)), Math.floor(index / (topics - 1))),
    );
  }

  /** Topics and types are given by number. @returns the subscription's id */
  async subscribe(kind, topic, type) {
    const id = `${topicOf(topic)}-${kind}-${type}`;
    await this.platform.call('POST', '/v1/subscriptions', {
      id,
      kind,
      topic: topicOf(topic),
      ...(id !== WORKED_QUEUE && { filter: { exact: { type: typeOf(type) } } }),
      ...(kind === 'webhook' && { webhook: { url: this.url } }),
    });
    return id;
  }

  publishOne(topic, type, number) {
    const path = `/v1/topics/${topicOf(topic)}/events?type=${typeOf(type)}`;
    return this.platform.call('POST', path, JSON.parse(dataOf(number)));
  }

  /** Publishes all types in turn to the first topic. */
  publish(order) {
    const { origin, authorization } = this.platform;
    const events = { topic: topicOf(0), types: this.types, keys: 1000, run: Date.now() };
    return this.bench.publish({ origin, authorization, capacity: CAPACITY, ...events, ...order });
  }

  /** Waits until every topic has delivered an event. */
  async delivers() {
    await times(this.size.topics, (topic) => this.publishOne(topic, 0, topic));
    await this.arrivals(this.size.topics);
  }

  /** Waits for `count` events since the last call. @returns the endpoint's report */
  async arrivals(count) {
    const end = performance.now() + PATIENCE_MS;
    while ((await this.bench.progress([this.endpoint]))[0] < count) {
      if (performance.now() > end) throw new Error(`Not all of ${count} events have arrived.`);
      await pause(20);
    }
    const report = await this.bench.report(this.endpoint);
    await this.bench.clear(this.endpoint);
    return report;
  }

  /** Receives and acknowledges until the signal has aborted and the queue is empty. */
  async work(signal) {
    const call = (verb, body) =>
      this.platform.call('POST', `/v1/queues/${WORKED_QUEUE}/${verb}`, body);
    for (;;) {
      const { messages } = await call('receive', {
        max: 1000,
        waitSeconds: signal.aborted ? 0 : 1,
      });
      const receipts = messages.map(({ receipt }) => receipt);
      if (receipts.length > 0) await call('ack', { receipts });
      else if (signal.aborted) return;
    }
  }
}
