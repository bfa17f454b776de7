import { setImmediate as tick } from 'node:timers/promises';

import { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import { AttemptTally } from '#kits/telemetry/attempt-log/attempt-tally.js';
import { Semaphore } from '#lib/async/semaphore.js';
import type { Gap } from '#model/log/position.js';
import type { BatchSettings } from '#model/subscriptions/batch-settings.js';
import type { Destination, Draft, DraftOptions } from '../../../domain/ports.js';
import { movedTo, type Progress } from '../../../domain/progress.js';
import { PartitionWriter } from '../partition-writer.js';
import type { BatchSubscription, Change, Ownership } from '../writer-ports.js';
import { MemoryLog } from './memory-log.js';
import { MemoryRegistry } from './memory-registry.js';

/** A moment before or after a call that leaves the process. */
export type Step =
  `${'before' | 'after'} ${'acquire' | 'save' | 'seal' | 'commit' | 'probe' | 'write' | 'append'}`;

const CLOSE_NEXT_AFTER_MS = 20_000;

/** Waits for a condition. */
export async function until(holds: () => unknown): Promise<void> {
  for (const end = Date.now() + CLOSE_NEXT_AFTER_MS; !holds(); await tick())
    if (Date.now() > end) throw new Error(`Never true: ${String(holds)}`);
}

const subscriptionWith = (
  limits: Partial<BatchSettings>,
  successMarker: boolean,
): BatchSubscription => ({
  uid: 'uid',
  id: 'lake',
  kind: 'batch',
  topic: 't',
  topicUid: 'topic',
  kafkaTopicId: 'first',
  tenant: null,
  start: {},
  filters: [{ number: 1, from: {}, filter: { prefix: { partitionkey: 'a' } } }],
  recordHeaders: [],
  status: 'active',
  reason: null,
  since: '',
  createdAt: '',
  settings: {
    maxEvents: 1_000,
    maxBytes: 1_000,
    maxSeconds: 86_400,
    files: {
      url: '',
      format: 'ndjson',
      compression: 'gzip',
      partitionBy: 'hour',
      successMarker,
      s3: null,
    },
    ...limits,
  },
});

/**
 * Real writers of one partition, with everything around them in memory. The subscription gets the
 * events whose labels start with `a`. Each event is one byte of a file.
 */
export class WriterSimulation {
  readonly attempts = new AttemptTally(false);
  readonly counts = new DeliveryCounts();
  readonly log = new MemoryLog();
  readonly registry = new MemoryRegistry();
  /** For the next writer. */
  decodes = false;
  /** The labels in each object of the destination, by name. */
  readonly objects = new Map<string, readonly string[]>();
  readonly files: NonNullable<Change['file']>[] = [];
  readonly gaps: Gap[] = [];
  readonly drafts = new Set<DraftOptions>();
  subscription: BatchSubscription;
  progress: Progress = movedTo({ hour: 0, seal: null }, { topicId: 'first', offset: 0 });
  health: Change['health'];
  retentionSeconds = -1;
  retentionBytes = -1;
  now = Date.parse('2026-10-25T12:30:00Z');
  /** Runs at each step. It may throw, or freeze the writer. */
  onStep: (step: Step) => unknown = () => undefined;
  private readonly writers: PartitionWriter[] = [];
  private flushes: readonly string[] = [];
  private flushCount = 0;
  private epoch = 0;

  constructor(limits: Partial<BatchSettings> = {}, successMarker = false) {
    this.subscription = subscriptionWith(limits, successMarker);
  }

  /** The labels of the committed files. */
  get contents(): readonly (readonly string[])[] {
    return this.files.map(({ url }) => this.objects.get(url)!);
  }

  /** Starts another owner. Former ones go on until they are fenced. */
  startWriter(acquiring = new Semaphore(Infinity)): PartitionWriter {
    const services = {
      subscription: this.subscription,
      decodes: this.decodes,
      decoder: this.registry,
      decodingReports: this.registry,
      destination: this.destination,
      acquiring,
      semaphore: new Semaphore(1),
      store: { acquire: () => this.call('acquire', () => this.acquire()) },
      spool: { open: (options: DraftOptions) => this.openDraft(options) },
      eventLog: this.log,
      recorder: this.attempts,
      clock: { now: () => new Date(this.now), monotonicMs: () => performance.now() },
      times: { lingerMs: 0, saveMs: 2, backOffMs: 0, registryRetryMs: 1, handOverMs: 0 },
      countsOf: () => this.counts,
      retentionOf: () => this,
      isMember: (): boolean => this.writers.at(-1) === writer,
      awaitChanges: async () => undefined,
      warn: () => undefined,
    };
    const writer = new PartitionWriter(services, 0);
    this.writers.push(writer);
    return writer;
  }

  seek(offset: number): void {
    this.progress = movedTo(this.progress, { topicId: this.log.topicId, offset });
    this.epoch += 1;
  }

  /** @returns the failover, in which the store forgets all that it stores from now on */
  replicate(): () => void {
    const { progress } = this;
    const { length } = this.files;
    return () => {
      this.progress = progress;
      this.files.length = length;
      this.epoch += 1;
      for (const each of this.writers) each.notice({ epoch: Infinity, flushes: [] });
    };
  }

  async flush(): Promise<void> {
    this.flushes = [`flush-${this.flushCount++}`];
    await until(() => {
      for (const each of this.writers) each.notice({ epoch: this.epoch, flushes: this.flushes });
      return this.flushes.length === 0;
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.writers.splice(0).map((each) => each.stop()));
  }

  private readonly destination: Destination = {
    urlOf: (name) => name,
    probe: () => this.call('probe', () => ({ conditionalWrites: true })),
    write: (name, file) =>
      this.call('write', () => {
        if (!this.objects.has(name)) this.objects.set(name, JSON.parse(file!.path) as string[]);
        return this.objects.get(name)!.length;
      }),
  };

  private async call<T>(name: string, effect: () => T): Promise<T> {
    await this.onStep(`before ${name}` as Step);
    const result = effect();
    await this.onStep(`after ${name}` as Step);
    return result;
  }

  private acquire(): Ownership {
    const epoch = (this.epoch += 1);
    const save = (change: Change): Promise<boolean> => {
      const name = change.file
        ? 'commit'
        : change.progress.seal && !change.health
          ? 'seal'
          : 'save';
      return this.call(name, () => epoch === this.epoch && this.apply(change));
    };
    return { epoch, progress: this.progress, save };
  }

  private apply({ progress, file, gaps = [], flushed = [], health }: Change): true {
    this.progress = progress;
    this.health = health ?? this.health;
    this.gaps.push(...gaps);
    if (file !== undefined) this.files.push(file);
    this.flushes = this.flushes.filter((id) => !flushed.includes(id));
    return true;
  }

  private openDraft(options: DraftOptions): Draft {
    const labels: string[] = [];
    this.drafts.add(options);
    return {
      append: (events) =>
        this.call('append', () => {
          const taken = events.slice(0, (options.limit?.maxBytes ?? Infinity) - labels.length);
          labels.push(...taken.map(({ event }) => event.partitionkey!));
          return taken.length;
        }),
      finish: async () => ({ path: JSON.stringify(labels), bytes: labels.length, sha256: '' }),
      discard: async () => void this.drafts.delete(options),
    };
  }
}
