import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { eventually } from '../../support/eventually.js';
import { rowsOf } from '../../support/file-rows.js';
import { untilPasses } from '../../support/until-passes.js';
import type { Message } from '../checker/check-queue.js';
import type { Target } from './load.js';
import { call } from './rest.js';
import { WatchedQueue } from './watched-queue.js';

interface Page {
  readonly events: readonly Message[];
  readonly cursor: string;
}

const WAYS = ['stream', 'queue', 'files'] as const;
/** Until `deliver`, the reader and the worker take one event in this time. */
const SLOW_MS = 250;

/**
 * A stream's reader, a queue's worker and a batch subscription that stay behind a load. The reader
 * has no cursor of its own, so only Millrace knows where each one continues.
 */
export class SlowConsumers {
  private readonly got = { stream: new Set(), queue: new Set(), files: new Set() };
  private isCounting = true;
  private isRunning = true;
  private readonly running: Promise<unknown>;

  private constructor(
    private readonly target: Target,
    private readonly queue: WatchedQueue,
    private readonly filesDir: string,
  ) {
    this.running = Promise.all([this.repeat(() => this.read(1)), this.repeat(() => this.work(1))]);
    // `stop` reports it.
    this.running.catch(() => undefined);
  }

  static async start(target: Target, topic: string, filesDir: string): Promise<SlowConsumers> {
    const common = { topic, start: 'earliest' };
    const files = { url: 'file:lake', format: 'ndjson', partitionBy: 'none' };
    const batch = { maxSeconds: 3_600, files };
    await call(target, 'PUT', '/v1/subscriptions/slow', { ...common, kind: 'stream' });
    await call(target, 'PUT', '/v1/subscriptions/lake', { ...common, kind: 'batch', batch });
    return new SlowConsumers(target, await WatchedQueue.create(target, topic), filesDir);
  }

  /** Waits until each way has delivered something. No further file comes before `deliver`. */
  async begin(): Promise<void> {
    await eventually(() => this.got.stream.size > 0 && this.got.queue.size > 0, Boolean, 120);
    await this.flush();
  }

  /** From now on, they consume without counting. */
  stopCounting(): void {
    this.isCounting = false;
  }

  /** Waits for running requests. */
  async stop(): Promise<void> {
    this.isRunning = false;
    await this.running;
  }

  /** The message ids that each way has not delivered. */
  missing(events: readonly Message[]): Record<string, readonly string[]> {
    const ids = events.map(({ messageId }) => messageId);
    return Object.fromEntries(WAYS.map((way) => [way, ids.filter((id) => !this.got[way].has(id))]));
  }

  /** Counts again, and consumes until each way has all events. Rejects with the missing ones. */
  async deliver(events: readonly Message[]): Promise<void> {
    this.isCounting = true;
    await this.flush();
    const consume = async () => {
      await Promise.all([this.read(1_000), this.work(100)]);
      return this.missing(events);
    };
    await eventually(consume, (missing) => Object.values(missing).flat().length === 0, 120);
  }

  private async repeat(step: () => Promise<void>): Promise<void> {
    while (this.isRunning) await Promise.all([step(), pause(SLOW_MS)]);
  }

  private async read(limit: number): Promise<void> {
    const path = '/v1/streams/slow';
    const page = await call<Page>(this.target, 'GET', `${path}/events?limit=${limit}`);
    this.count('stream', page.events);
    // A busy machine may not store it in time.
    await untilPasses(() => call(this.target, 'POST', `${path}/commit`, { cursor: page.cursor }));
  }

  private async work(max: number): Promise<void> {
    const { messages } = await this.queue.receive(this.target, max);
    this.count('queue', messages);
    if (messages.length > 0) await this.queue.settle(this.target, 'ack', messages);
  }

  private async flush(): Promise<void> {
    const { id } = await call<{ id: string }>(this.target, 'POST', '/v1/subscriptions/lake/flush');
    await eventually(
      () => call<{ status: string }>(this.target, 'GET', `/v1/operations/${id}`),
      ({ status }) => status === 'done',
      120,
    );
    const folder = join(this.filesDir, 'lake/lake');
    for (const name of (await readdir(folder)).filter((each) => each.endsWith('.ndjson.gz')))
      for (const row of rowsOf(await readFile(join(folder, name))))
        this.got.files.add(row.message_id);
  }

  private count(way: 'stream' | 'queue', events: readonly Message[]): void {
    if (this.isCounting) for (const { messageId } of events) this.got[way].add(messageId);
  }
}
