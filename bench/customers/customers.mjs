/** The customers of one installation: their endpoints, their events, and what has arrived. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createListener } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import pLimit from 'p-limit';

const TOPICS = ['orders', 'invoices', 'shipments'];
const ANSWER_AFTER_MS = 150;
/** 200 events per second. */
const EVENTS_PER_CALL = 10;
const CALL_EVERY_MS = 50;
const BURST_PER_CALL = 100;
/** Each fails twice within 6 s, and 20 failures open a breaker. */
const EVENTS_PER_BREAKER = 12;

/** Linux routes all of 127.0.0.0/8 to the loopback interface. */
export const hostOf = (customer) =>
  `127.${1 + (customer >> 16)}.${(customer >> 8) & 255}.${customer & 255}`;

/** Calls `work` with each index below `count`, 16 at a time. */
export function times(count, work) {
  const limit = pLimit(16);
  return Promise.all(Array.from({ length: count }, (_, index) => limit(work, index)));
}

/** Each customer is a tenant with one webhook on its own host, for the same three topics. */
export class Customers {
  /** Whether every tenth endpoint answers 503. */
  hasOutage = false;
  /** The requests that reached another customer's host. */
  misdirected = 0;
  /** By their numbers. `arrivedAt` is the first arrival, and Infinity before it. */
  #events = [];
  #calls = 0;
  #server = createServer((request, response) => void this.#receive(request, response));
  #listener = createListener({ noDelay: true }, (socket) => {
    if (!socket.remoteAddress?.startsWith('127.')) socket.destroy();
    else this.#server.emit('connection', this.certificates?.secure(socket) ?? socket);
  });

  /**
   * @param patienceMs how long `arrivalOf` waits
   * @param certificates undefined: the endpoints have no TLS
   */
  constructor(platform, count, patienceMs, certificates) {
    this.certificates = certificates;
    this.platform = platform;
    this.count = count;
    this.patienceMs = patienceMs;
  }

  /** Opens the endpoints and creates the topics. */
  async open() {
    // Only the wildcard address serves all hosts with one socket.
    await once(this.#listener.listen({ port: 0, host: '0.0.0.0', backlog: 65_535 }), 'listening');
    for (const topic of TOPICS)
      await this.platform.call('PUT', `/v1/topics/${topic}`, { partitions: 4 });
  }

  close() {
    this.#listener.close();
  }

  subscribe() {
    const scheme = this.certificates ? 'https' : 'http';
    return times(this.count, (customer) =>
      this.platform.call('POST', '/v1/subscriptions', {
        id: `hook-${customer}`,
        kind: 'webhook',
        topics: TOPICS,
        tenant: `tenant-${customer}`,
        webhook: { url: `${scheme}://${hostOf(customer)}:${this.#listener.address().port}/` },
      }),
    );
  }

  /** Gives each tenant a record with a name, and opens the topics to the portal. */
  async register() {
    for (const topic of TOPICS)
      await this.platform.call('PUT', `/v1/topics/${topic}`, { partitions: 4, portal: true });
    await times(this.count, (customer) =>
      this.platform.call('PUT', `/v1/tenants/tenant-${customer}`, { name: `Firm ${customer}` }),
    );
  }

  /** Publishes at a fixed rate, however long the calls take. @returns the events */
  async load(seconds) {
    const began = performance.now();
    const calls = [];
    for (let at = 0; at < seconds * 1000; at += CALL_EVERY_MS) {
      await pause(Math.max(0, began + at - performance.now()));
      calls.push(this.#publish(EVENTS_PER_CALL));
    }
    return (await Promise.all(calls)).flat();
  }

  /** Publishes as fast as possible. @returns the events */
  async burst(count) {
    const publish = (call) =>
      this.#publish(Math.min(BURST_PER_CALL, count - call * BURST_PER_CALL));
    return (await times(Math.ceil(count / BURST_PER_CALL), publish)).flat();
  }

  /** Gives up to 1,000 endpoints that are down enough events to open their breakers. @returns these */
  async openBreakers() {
    const down = Math.min(1_000, Math.ceil(this.count / 10));
    const events = [];
    while (events.length < down * EVENTS_PER_BREAKER) {
      events.push(...(await this.#publish(BURST_PER_CALL, (number) => (number % down) * 10)));
      await pause(250);
    }
    return events;
  }

  /** Keeps all partitions moving with events for nobody, until the signal aborts. */
  async keepBusy(signal) {
    const events = Array.from({ length: 8 }, (_, at) => ({
      specversion: '1.0',
      source: 'bench',
      type: 'other',
      id: `${at}`,
      partitionkey: `${at}`,
    }));
    for (let call = 0; !signal.aborted; call += 1) {
      const path = `/v1/topics/${TOPICS[call % TOPICS.length]}/events`;
      await this.platform.call('POST', path, events, 'application/cloudevents-batch+json');
      await pause(CALL_EVERY_MS);
    }
  }

  /** Waits for the acknowledged events of working endpoints. @returns them, arrived or not */
  async arrivalOf(events = this.#events) {
    const due = events.filter(({ error, customer }) => !error && !this.#isDown(customer));
    const end = performance.now() + this.patienceMs;
    while (due.some(isMissing) && performance.now() < end) await pause(100);
    return due;
  }

  /** Ends the outage, and cuts the delays of the retries short. */
  async recover() {
    const behind = [...new Set(this.#events.filter(isMissing).map(({ customer }) => customer))];
    const failed = behind.filter((customer) => this.#isDown(customer));
    this.hasOutage = false;
    await times(failed.length, (index) =>
      this.platform.call('POST', `/v1/subscriptions/hook-${failed[index]}/retry`, {
        state: 'retrying',
      }),
    );
  }

  #isDown(customer) {
    return this.hasOutage && customer % 10 === 0;
  }

  async #receive(request, response) {
    const host = request.socket.localAddress;
    // A kill may cut a request off.
    const body = await json(request).catch(() => undefined);
    if (body === undefined) return response.destroy();
    const event = this.#events[body.data.number];
    if (host !== hostOf(event.customer)) this.misdirected += 1;
    else if (this.#isDown(event.customer)) response.statusCode = 503;
    else event.arrivedAt = Math.min(event.arrivedAt, performance.now());
    return setTimeout(() => response.end(), ANSWER_AFTER_MS);
  }

  async #publish(count, customerOf = (number) => number % this.count) {
    const sentAt = performance.now();
    const events = Array.from({ length: count }, (_, index) => {
      const number = this.#events.length + index;
      return { number, customer: customerOf(number), sentAt, arrivedAt: Infinity };
    });
    this.#events.push(...events);
    const batch = events.map(({ number, customer }) => ({
      specversion: '1.0',
      source: 'bench',
      type: 'happened',
      id: String(number),
      tenant: `tenant-${customer}`,
      data: { number },
    }));
    const path = `/v1/topics/${TOPICS[(this.#calls += 1) % TOPICS.length]}/events`;
    const call = this.platform.call('POST', path, batch, 'application/cloudevents-batch+json');
    const [{ reason: error }] = await Promise.allSettled([call]);
    const publishMs = performance.now() - sentAt;
    return events.map((event) => Object.assign(event, { error, publishMs }));
  }
}

/** Whether an event has not reached its endpoint. */
export const isMissing = ({ arrivedAt }) => arrivedAt === Infinity;
