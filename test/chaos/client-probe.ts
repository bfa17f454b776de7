import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { Millrace } from '@millrace/client';

import { messageOf } from '#lib/errors/message-of.js';
import { eventually } from '../support/eventually.js';
import type { Deployment } from './deployment.js';

const BALANCER = 'http://balancer';
const PARTITIONS = 4;
/** Each partition gets an event this often, so a pause can be this much longer than measured. */
const EVERY_MS = 250;
/** Partitions go on moving after an instance has become ready, or has ended. */
const AFTERMATH_MS = 8_000;
const PATHS = ['publish', 'queue', 'webhook', 'stream'] as const;

type Path = (typeof PATHS)[number];

/** What an application has noticed during one step. */
export interface Step {
  readonly name: string;
  events: number;
  /** The longest time from a call of `publish` to its result, or to the event's first arrival. */
  readonly longestMs: Record<Path, number>;
  /** The requests that the client has repeated by itself. */
  retries: number;
  /** The errors that the client has passed to the application. */
  readonly failures: string[];
}

/** An application on `@millrace/client`, with a topic of its own and all defaults. It times each event. */
export class ClientProbe {
  readonly steps: Step[] = [];
  private readonly client: Millrace;
  /** By path and number. */
  private readonly underWay = new Map<string, { readonly step: Step; readonly since: number }>();
  private step = ClientProbe.newStep('warm-up');
  private count = 0;

  constructor(deployment: Deployment) {
    this.client = new Millrace({
      url: BALANCER,
      apiKey: deployment.adminKey,
      fetch: (url, init) => fetch(url.replace(BALANCER, deployment.url), init),
      onRetry: ({ error, delayMs }) => {
        this.step.retries += 1;
        this.log(`retry in ${delayMs} ms: ${messageOf(error)}`);
      },
    });
  }

  private static newStep(name: string): Step {
    const longestMs = { publish: 0, queue: 0, webhook: 0, stream: 0 };
    return { name, events: 0, longestMs, retries: 0, failures: [] };
  }

  /** Runs the application during `work`, and until all its events have arrived. */
  async during(work: () => Promise<void>): Promise<void> {
    const [topic, stop] = [`topic-probe-${this.steps.length}`, new AbortController()];
    this.step = ClientProbe.newStep('warm-up');
    await this.client.topics.put(topic, { partitions: PARTITIONS });
    const keys = await this.keyForEachPartition(topic);
    await this.receive(topic, stop.signal);
    const timer = setInterval(() => keys.forEach((key) => this.publish(topic, key)), EVERY_MS);
    try {
      await this.settle();
      await work();
      clearInterval(timer);
      await this.untilArrived();
    } finally {
      clearInterval(timer);
      stop.abort();
    }
  }

  /** Takes one step of `during`'s work. @throws Error if an event does not arrive */
  async measure(name: string, take: () => Promise<void>): Promise<void> {
    this.step = ClientProbe.newStep(name);
    this.steps.push(this.step);
    this.log(name);
    await take();
    await this.settle();
  }

  private async settle(): Promise<void> {
    await pause(AFTERMATH_MS);
    await this.untilArrived();
  }

  private async untilArrived(): Promise<void> {
    const names = [...this.underWay.keys()];
    await eventually(
      () => names.find((name) => this.underWay.has(name)),
      (missing) => missing === undefined,
    );
  }

  private async keyForEachPartition(topic: string): Promise<string[]> {
    const keys = new Map<number, string>();
    for (let number = 0; keys.size < PARTITIONS; number += 1) {
      const key = `key-${number}`;
      keys.set((await this.client.publish(topic, { key, data: 0 })).partition, key);
    }
    return [...keys.values()];
  }

  private async receive(topic: string, signal: AbortSignal): Promise<void> {
    const server = createServer((request, response) => {
      json(request).then((body) => {
        this.arrive('webhook', (body as { data: number }).data);
        return response.end();
      }, this.fail);
    });
    await once(server.listen({ port: 0, host: '127.0.0.1', signal }), 'listening');
    const webhook = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
    const { client, fail } = this;
    await client.subscriptions.put(`${topic}-webhook`, { topic, kind: 'webhook', webhook });
    await client.subscriptions.put(`${topic}-queue`, { topic, kind: 'queue' });
    await client.subscriptions.put(`${topic}-stream`, { topic, kind: 'stream' });
    const options = { signal, concurrency: 64, onError: fail };
    client
      .work(`${topic}-queue`, ({ event }) => this.arrive('queue', event.data), options)
      .catch(fail);
    client
      .subscribe(`${topic}-stream`, ({ event }) => this.arrive('stream', event.data), { signal })
      .catch(fail);
  }

  private publish(topic: string, key: string): void {
    const [{ step }, since, data] = [this, performance.now(), (this.count += 1)];
    step.events += 1;
    for (const path of PATHS) this.underWay.set(`${path} ${data}`, { step, since });
    this.client.publish(topic, { key, data }).then(() => this.arrive('publish', data), this.fail);
  }

  private arrive(path: Path, number: unknown): void {
    const name = `${path} ${String(number)}`;
    const sent = this.underWay.get(name);
    if (sent === undefined) return;
    this.underWay.delete(name);
    sent.step.longestMs[path] = Math.max(sent.step.longestMs[path], performance.now() - sent.since);
  }

  private readonly fail = (error: unknown): void => {
    this.step.failures.push(messageOf(error));
    this.log(`failed: ${messageOf(error)}`);
  };

  /** Marks the place in the instances' log. */
  private log(msg: string): void {
    console.log(JSON.stringify({ time: Date.now(), context: 'chaos', msg }));
  }
}

/** The columns of the steps' table. */
export const STEP_COLUMNS: Readonly<Record<string, (step: Step) => string | number>> = {
  step: ({ name }) => name,
  events: ({ events }) => events,
  ...Object.fromEntries(
    PATHS.map((path) => [`${path}, s`, (step: Step) => (step.longestMs[path] / 1000).toFixed(2)]),
  ),
  retries: ({ retries }) => retries,
  'failed calls': ({ failures }) => failures.length,
};
