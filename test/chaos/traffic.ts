import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';

import type { Arrival, Observed } from '../crash/checker/chaos-table.js';
import {
  checkDelivery,
  checkFiles,
  type Acknowledged,
  type Arrived,
} from '../crash/checker/check-delivery.js';
import { checkWebhook } from '../crash/checker/check-webhook.js';
import { Load } from '../crash/support/load.js';
import { LiveReader } from '../crash/support/read-all.js';
import { createLoadTopic } from '../crash/support/real-millrace.js';
import { call } from '../crash/support/rest.js';
import { WatchedQueue } from '../crash/support/watched-queue.js';
import { Webhook } from '../crash/support/webhook.js';
import { Witness } from '../crash/support/witness.js';
import { Workers } from '../crash/support/workers.js';
import type { Deployment } from './deployment.js';

/** The permissions of Millrace's user allow this name. */
export const TOPIC = 'topic-chaos';
/** An ordered queue hands out one event of a key per round trip, and must be able to catch up. */
const PLAN = { topic: TOPIC, keys: 20, pauseMs: 800 };
const LOOK_EVERY_MS = 100;
const FLOW_WITHIN_MS = 90_000;
const DRAINED_WITHIN_MS = 30_000;
/** A webhook may repeat events at any time of the run. The table counts them. */
const WHOLE_RUN = { writtenUntil: 0, from: 0, to: Infinity };

/** The receiving end of one delivery kind. */
interface Receiver {
  readonly kind: string;
  /** All that has come so far, in that order. */
  received(): readonly { readonly messageId: string }[];
  check(acknowledged: readonly Acknowledged[]): readonly string[];
}

function rowsOf(file: string): Arrived[] {
  const lines = gunzipSync(readFileSync(file)).toString().trimEnd().split('\n');
  return lines.map((line) => {
    const { message_id: messageId, partition, offset, data } = JSON.parse(line);
    return { messageId, partition, offset, ...JSON.parse(data) };
  });
}

async function writeFiles(deployment: Deployment): Promise<Receiver> {
  const files = { url: 'file:lake', format: 'ndjson', partitionBy: 'none' };
  const json = { topic: TOPIC, kind: 'batch', start: 'earliest', batch: { maxSeconds: 2, files } };
  await call(deployment, 'PUT', '/v1/subscriptions/files', json);
  const folder = join(deployment.filesDir, 'lake/files');
  const read = new Set<string>();
  const rows: Arrived[] = [];
  const received = () => {
    // Names sort by partition and offset.
    const names = existsSync(folder) ? readdirSync(folder).sort() : [];
    for (const name of names) {
      if (read.has(name) || !name.endsWith('.ndjson.gz')) continue;
      read.add(name);
      rows.push(...rowsOf(join(folder, name)));
    }
    return rows;
  };
  return { kind: 'files', received, check: (acknowledged) => checkFiles(acknowledged, rows) };
}

async function subscribe(deployment: Deployment): Promise<Receiver[]> {
  await createLoadTopic(deployment.senior, TOPIC, ['stream']);
  const { arrived } = new LiveReader(deployment, 'stream');
  const queue = await WatchedQueue.create(deployment, TOPIC, { ordering: 'key', leaseSeconds: 5 });
  void new Workers(queue, [deployment], 'reliable');
  const { url, attempts } = await Witness.listen();
  await Webhook.create(deployment, 'webhook', { topic: TOPIC, url, settings: { ordering: 'key' } });
  const testimony = { ordered: true, attempts, deadLetters: [], disturbances: [WHOLE_RUN] };
  return [
    { kind: 'stream', received: () => arrived, check: (all) => checkDelivery(all, arrived).faults },
    { kind: 'queue', received: () => queue.received, check: (all) => queue.faults(all) },
    {
      kind: 'webhook',
      received: () => attempts,
      check: (all) => checkWebhook(all, testimony).faults,
    },
    await writeFiles(deployment),
  ];
}

/** Publishers of one topic, and a subscription of each kind with its receiver. */
export class Traffic {
  private readonly arrivals = new Map<Receiver, Arrival[]>();

  private constructor(
    private readonly load: Load,
    receivers: readonly Receiver[],
  ) {
    for (const receiver of receivers) this.arrivals.set(receiver, []);
    setInterval(() => this.look(), LOOK_EVERY_MS);
  }

  static async start(deployment: Deployment): Promise<Traffic> {
    const receivers = await subscribe(deployment);
    return new Traffic(new Load(deployment, PLAN), receivers);
  }

  get acknowledged(): readonly Acknowledged[] {
    return this.load.acknowledged;
  }

  /**
   * Waits until each kind has delivered, of each key, an event that was published after this call.
   * @returns the kinds that have not, after a long time
   */
  async untilFlow(): Promise<readonly string[]> {
    const [firstEvent, since] = [this.load.count, performance.now()];
    for (;;) {
      await pause(2 * LOOK_EVERY_MS);
      const stalled = [...this.arrivals]
        .filter(
          ([, arrivals]) =>
            !this.flows(
              firstEvent,
              arrivals.filter(({ ms }) => ms > since),
            ),
        )
        .map(([{ kind }]) => kind);
      if (stalled.length === 0 || performance.now() - since > FLOW_WITHIN_MS) return stalled;
    }
  }

  /** Ends the publishers, and waits for the last events. What is missing then counts as lost. */
  async finish(): Promise<readonly Observed[]> {
    // A publisher does not end while Millrace rejects its events.
    await Promise.race([this.load.stop(), pause(DRAINED_WITHIN_MS)]);
    const deadline = performance.now() + DRAINED_WITHIN_MS;
    for (;;) {
      await pause(2_000);
      this.look();
      const observed = [...this.arrivals].map(([{ kind, check }, arrivals]) => ({
        kind,
        arrivals,
        violations: check(this.acknowledged),
      }));
      const isClean = observed.every(({ violations }) => violations.length === 0);
      if (isClean || performance.now() > deadline) return observed;
    }
  }

  /** Notes the time of what has come since the last look. */
  private look(): void {
    const ms = performance.now();
    for (const [receiver, arrivals] of this.arrivals)
      for (const { messageId } of receiver.received().slice(arrivals.length))
        arrivals.push({ messageId, ms });
  }

  private flows(firstEvent: number, arrivals: readonly Arrival[]): boolean {
    const came = new Set(arrivals.map(({ messageId }) => messageId));
    const counts = new Map<string, number>();
    for (const { key, messageId } of this.acknowledged.slice(firstEvent))
      if (came.has(messageId)) counts.set(key, (counts.get(key) ?? 0) + 1);
    // A key's first request may have been on its way already.
    return [...counts.values()].filter((count) => count > 1).length === PLAN.keys;
  }
}
