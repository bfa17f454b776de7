/** A consumer group of real processes, and a checker of what they have handled. */
import type { MillraceStatus, WithMillraceOptions } from '@millrace/client/kafka';
import { Partitioners, type Admin, type Producer } from 'kafkajs';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { TcpProxy } from '../../crash/support/tcp-proxy.js';
import { MillraceClient, uniqueName } from '../../support/client.js';
import { topicsAreKnown } from '../../support/create-kafka-topic.js';
import { eventually } from '../../support/eventually.js';
import type { StartedInstallation } from '../../support/installation.js';
import { foreignKafka } from '../../support/kafka-groups.js';

const SERVICE = join(import.meta.dirname, 'kafka-service.mjs');
const KEYS = 12;
const WITHIN_SECONDS = 120;

/** One line that a service has written. */
export interface Line {
  readonly what: 'began' | 'batch' | 'handled' | 'failed' | 'joined' | 'log' | 'ended';
  readonly by: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: string;
  /** Of a batch. */
  readonly size: number;
  /** Whether the record comes from the queue. */
  readonly isJob: boolean;
  /** Whether the service's status says that all is well, from whichever source it comes. */
  readonly isServed?: boolean;
  readonly level: string;
  readonly text: string;
  readonly partitions: readonly number[];
}

/** How a service consumes. Without `millrace`, it is the version before the move. */
interface ServiceOptions {
  readonly millrace?: WithMillraceOptions;
  readonly fromBeginning?: boolean;
  /** It sets `autoCommit: false`, and its handler commits after so many offsets. */
  readonly commitEvery?: number;
  readonly hasOwnAssigner?: boolean;
  /** It has `eachBatch`, whose records only work, fail or kill. */
  readonly takesBatches?: boolean;
}

/** The Kafka client of a group's services. Without `confluent`, it is kafkajs. */
export interface ClientOptions {
  /** The package's folder, and more of librdkafka's settings. */
  readonly confluent?: { readonly folder: string; readonly config: object };
}

/** A running service. */
export interface Service {
  readonly name: string;
  /** Resolves with the exit code; null after a signal. */
  readonly ended: Promise<number | null>;
  stop(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>;
  status(): Promise<MillraceStatus>;
}

const nameOf = ({ partition, offset }: Pick<Line, 'partition' | 'offset'>) =>
  `${partition}/${offset}`;

/** One topic and one group. Its services reach each Millrace instance through a proxy. */
export class WatchedGroup {
  readonly topic = uniqueName('adopted');
  readonly id = uniqueName('replaced');
  readonly queue = `${this.id}.${this.topic}`;
  readonly admin: Admin;
  readonly client: MillraceClient;
  private readonly producer: Producer;
  private readonly folder = mkdtempSync(join(tmpdir(), 'millrace-group-'));
  private readonly file = join(this.folder, 'lines');
  private readonly services: Service[] = [];
  private readonly sent = new Set<string>();
  private proxies: TcpProxy[] = [];
  private sending: { readonly stop: AbortController; readonly ended: Promise<void> } | undefined;

  private constructor(
    private readonly installation: StartedInstallation,
    private readonly partitions: number,
    private readonly clientOptions: ClientOptions,
  ) {
    const kafka = foreignKafka(installation.kafka.brokers);
    this.admin = kafka.admin();
    this.producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    this.client = new MillraceClient(installation);
    writeFileSync(this.file, '');
  }

  /** Runs `use` with a new group on an adopted topic, and then ends its processes. */
  static async with(
    installation: StartedInstallation,
    partitions: number,
    client: ClientOptions,
    use: (group: WatchedGroup) => Promise<void>,
  ): Promise<void> {
    const group = new WatchedGroup(installation, partitions, client);
    try {
      await group.open();
      await use(group);
    } catch (error) {
      const logs = group.lines('log').map(({ by, text }) => `${by}: ${text.split('\n')[0]}`);
      if (error instanceof Error) error.message += `\n${[...new Set(logs)].slice(-12).join('\n')}`;
      throw error;
    } finally {
      await group.close();
    }
  }

  /** Starts a service, and does not wait for it. */
  spawn({ millrace, ...options }: ServiceOptions = {}): Service {
    const name = `${millrace ? 'new' : 'old'}-${this.services.length}`;
    const proxy = this.proxies[this.services.length % this.proxies.length]!;
    const reach = { url: `http://127.0.0.1:${proxy.ownPort}`, apiKey: this.installation.adminKey };
    const { brokers } = this.installation.kafka;
    const { id: group, topic, file } = this;
    const given = { name, brokers, group, topic, file, ...this.clientOptions, ...options };
    const argument = { ...given, millrace: millrace && { ...reach, concurrency: 4, ...millrace } };
    const child = fork(SERVICE, [JSON.stringify(argument)], { execArgv: [] });
    const ended = once(child, 'exit').then(([code]) => {
      writeFileSync(file, `${JSON.stringify({ what: 'ended', by: name })}\n`, { flag: 'a' });
      return code as number | null;
    });
    const service: Service = {
      name,
      ended,
      stop: async (signal = 'SIGTERM') => {
        child.kill(signal);
        await this.until('ended', ({ by }) => by === name);
      },
      status: async () => (child.send('status'), (await once(child, 'message'))[0]),
    };
    this.services.push(service);
    return service;
  }

  /** Starts a service, and waits until it has joined the group. */
  async start(options?: ServiceOptions): Promise<Service> {
    const service = this.spawn(options);
    await this.until('joined', ({ by }) => by === service.name);
    return service;
  }

  /** Cuts the services off from Millrace while `meanwhile` runs. */
  async withoutMillrace(how: 'refuses' | 'is silent', meanwhile: () => Promise<void>) {
    await Promise.all(this.proxies.map((proxy) => proxy.goAway(how)));
    try {
      await meanwhile();
    } finally {
      await Promise.all(this.proxies.map((proxy) => proxy.comeBack(how)));
    }
  }

  /** Writes one record. Its value says what the handler does. @returns its offset */
  async send(value: string, key: string, partition = 0): Promise<number> {
    const messages = [{ key, value, partition }];
    const [result] = await this.producer.send({ topic: this.topic, messages });
    const offset = Number(result!.baseOffset);
    if (value === 'works' || value === 'stumbles') this.sent.add(nameOf({ partition, offset }));
    return offset;
  }

  /** Writes records that work, for all keys and partitions in turn. */
  async sendSome(count: number, value = 'works'): Promise<void> {
    for (let left = count; left > 0; left -= 1) {
      const key = this.sent.size % KEYS;
      await this.send(value, `key ${key}`, key % this.partitions);
    }
  }

  /** Writes records to the first partition in one request. A record without a key has null. */
  async sendAll(records: readonly (readonly [value: string, key: string | null])[]): Promise<void> {
    const messages = records.map(([value, key]) => ({ value, key, partition: 0 }));
    const [result] = await this.producer.send({ topic: this.topic, messages });
    for (const [at, [value]] of records.entries())
      if (value === 'works')
        this.sent.add(nameOf({ partition: 0, offset: Number(result!.baseOffset) + at }));
  }

  /** While `meanwhile` runs, every batch fails. */
  async withoutDatabase(meanwhile: () => Promise<void>): Promise<void> {
    writeFileSync(`${this.file}.down`, '');
    await meanwhile();
    rmSync(`${this.file}.down`);
  }

  /** Goes on writing records until `finish`. @param share how many of them fail once or twice */
  keepSending(share = 0): void {
    const stop = new AbortController();
    const send = async () => {
      for (let count = 1; !stop.signal.aborted; count += 1) {
        const stumbles = Math.floor(count * share) > Math.floor((count - 1) * share);
        await this.sendSome(1, stumbles ? 'stumbles' : 'works').then(() => sleep(40));
      }
    };
    this.sending = { stop, ended: send() };
  }

  /** From now on, the records that have failed succeed. */
  mend(): void {
    writeFileSync(`${this.file}.mended`, '');
  }

  lines(what?: Line['what']): Line[] {
    // The last piece is empty, or still being written.
    const all = readFileSync(this.file, 'utf8').split('\n').slice(0, -1);
    return all.map((text) => JSON.parse(text) as Line).filter((one) => !what || one.what === what);
  }

  /** Waits until so many lines match. */
  async until(what: Line['what'], matches: (line: Line) => boolean, count = 1): Promise<void> {
    const counted = () => this.lines(what).filter(matches).length;
    await eventually(counted, (found) => found >= count, WITHIN_SECONDS);
  }

  /** Waits until each partition has new records with a queue behind them, or from Kafka alone. */
  async untilAllAre(state: 'served' | 'alone'): Promise<void> {
    const before = this.lines('handled').length;
    const partitions = () => {
      const lines = this.lines('handled').slice(before);
      const ofSource = lines.filter(({ isServed = false }) => isServed === (state === 'served'));
      return new Set(ofSource.map(({ partition }) => partition)).size;
    };
    await eventually(partitions, (count) => count === this.partitions, WITHIN_SECONDS);
  }

  /** The group's commits, by partition. */
  async commits(): Promise<number[]> {
    const [found] = await this.admin.fetchOffsets({ groupId: this.id, topics: [this.topic] });
    const partitions = found!.partitions.toSorted((a, b) => a.partition - b.partition);
    return partitions.map(({ offset }) => Number(offset));
  }

  async untilCommitted(...offsets: number[]): Promise<void> {
    const isThere = (commits: number[]) => commits.join() === offsets.join();
    await eventually(() => this.commits(), isThere, WITHIN_SECONDS);
  }

  async deadLetters() {
    const path = `/v1/subscriptions/${this.queue}/dead-letters`;
    type Letter = { id: string; offset: number; attempts: number };
    return (await this.client.must<{ data: Letter[] }>('GET', path)).data;
  }

  /**
   * Stops writing, and waits until every record that works has been handled.
   * @returns what broke a key's order, and the records that ran again after a new version had
   *   handled them. A plain client repeats some of its own in a rebalance. Once it has had a
   *   partition, the records that had overtaken an unfinished one may repeat, in either version.
   */
  async finish(): Promise<{ repeats: string[]; faults: string[] }> {
    this.sending?.stop.abort();
    await this.sending?.ended;
    const missing = () => {
      const handled = new Set(this.lines('handled').map(nameOf));
      return [...this.sent].filter((name) => !handled.has(name));
    };
    await eventually(missing, ({ length }) => length === 0, WITHIN_SECONDS);
    const [repeats, faults, handled] = [[] as string[], [] as string[], new Map<string, string>()];
    const [running, highest] = [new Map<string, Line>(), new Map<string, number>()];
    const [overtakers, reverted] = [new Set<string>(), new Set<string>()];
    const hasOld = this.services.some(({ name }) => name.startsWith('old'));
    for (const line of this.lines()) {
      const { what, key, offset, by } = line;
      if (what === 'began' && running.has(key)) faults.push(`${nameOf(line)} overlaps`);
      if (what === 'began') running.set(key, line);
      if (what === 'handled' || what === 'failed') running.delete(key);
      if (what === 'ended')
        for (const [each, run] of running) if (run.by === by) running.delete(each);
      if (what !== 'handled') continue;
      const former = handled.get(nameOf(line));
      for (const name of former || !hasOld ? [] : handled.keys())
        if (name.startsWith(`${line.partition}/`) && Number(name.split('/')[1]) > offset)
          overtakers.add(name);
      for (const name of by.startsWith('old') ? overtakers : [])
        if (name.startsWith(`${line.partition}/`)) reverted.add(name);
      if (former?.startsWith('new') && !reverted.has(nameOf(line))) repeats.push(nameOf(line));
      if (!former && offset < (highest.get(key) ?? 0)) faults.push(`${nameOf(line)} is late`);
      handled.set(nameOf(line), by);
      highest.set(key, Math.max(offset, highest.get(key) ?? 0));
    }
    return { repeats, faults };
  }

  private async open(): Promise<void> {
    const { topic, partitions: numPartitions, installation } = this;
    const ports = installation.urls.map((url) => Number(new URL(url).port));
    this.proxies = await Promise.all(ports.map((port) => TcpProxy.start('127.0.0.1', port)));
    await Promise.all([this.admin.connect(), this.producer.connect()]);
    await this.admin.createTopics({ topics: [{ topic, numPartitions }], waitForLeaders: false });
    await topicsAreKnown(this.admin, [topic]);
    await this.client.must('PUT', `/v1/topics/${topic}?adopt=true`, { json: {} });
  }

  private async close(): Promise<void> {
    this.sending?.stop.abort();
    await this.sending?.ended;
    await Promise.all(this.services.map((service) => service.stop('SIGKILL')));
    await Promise.all(this.proxies.map((proxy) => proxy.stop()));
    await Promise.all([this.admin.disconnect(), this.producer.disconnect()]);
    rmSync(this.folder, { recursive: true });
  }
}
