/**
 * A member's session on a consumer of `@confluentinc/kafka-javascript`. It lasts from `run` to
 * `disconnect`, and its partitions change with each rebalance.
 */
import { randomBytes } from 'node:crypto';
import { promisify, types } from 'node:util';

import { messageOf } from '../errors.js';
import { sleep } from '../signals.js';
import { Slots } from '../slots.js';
import { batchOf, LogEnds, type Batch } from './batch-payload.js';
import type { MemberLogger } from './options.js';
import type { PartitionOffset } from './queued-consumer.js';
import {
  nameOf,
  type GroupCommit,
  type MessagePayload,
  type Session,
  type TopicPartition,
  type BatchControl,
  type KafkaMessage,
} from './session.js';

const REQUEST_MS = 5_000;
/** A commit that is not there after the last of these waits counts as refused. */
const READ_BACK_MS = [0, 50, 250];
const RETRY_MS = 1_000;
const [READ_UNCOMMITTED, READ_COMMITTED] = [0, 1];
const METADATA_TOO_LARGE = 12;
/** Kafka's codes for a topic that it does not know, by name or by id. */
const UNKNOWN_TOPIC: readonly (number | undefined)[] = [3, 100];
/** Each request blocks one of Node's four threads for files and names. One stays free for those. */
const threads = new Slots(3);

/** Partitions as `pause` and `resume` take them. Without `partitions`, it means all assigned ones. */
export interface Partitions {
  readonly topic: string;
  readonly partitions?: readonly number[];
}

interface Admin {
  connect(): Promise<void>;
  listTopics(options: object): Promise<string[]>;
  fetchTopicOffsets(
    topic: string,
    options: object,
  ): Promise<{ partition: number; low: string; high: string }[]>;
}

/** The parts of Confluent's consumer that a session uses. */
export interface SessionConsumer {
  commitOffsets(offsets?: readonly PartitionOffset[]): Promise<void>;
  seek(position: PartitionOffset): void;
  pause(partitions: readonly Partitions[]): unknown;
  resume(partitions: readonly Partitions[]): void;
  assignment(): TopicPartition[];
  dependentAdmin(): Admin;
  /** Older versions lack it. */
  clusterId?(): Promise<string>;
  _getInternalClient(): {
    readonly globalConfig: Readonly<Record<string, unknown>>;
    subscribe(topics: string[]): unknown;
    committed(
      partitions: readonly TopicPartition[],
      timeoutMs: number,
      done: (error: unknown, found: (Partial<GroupCommit> | Error)[]) => void,
    ): void;
    on(name: 'offset.commit', listener: (error?: { code: number; message: string }) => void): void;
  };
}

/** What a session needs of the service. */
interface Service {
  readonly fromBeginning: boolean;
  /** The client drops the records that it has fetched if handlers keep it busy for this long. */
  readonly cacheMs: number;
  readonly logger: MemberLogger;
  handle(payload: MessagePayload): unknown;
  handleBatch(batch: Batch, control: BatchControl): Promise<unknown>;
}

/** A seek of the member, with its time in monotonic milliseconds. */
interface Start {
  readonly to: PartitionOffset;
  readonly at: number;
  /** The offset of the first record after the former try. */
  readonly gapUntil?: number | undefined;
}

type Fetched = Omit<MessagePayload, 'heartbeat'>;

const listOf = ({ topic, partition }: TopicPartition) => [{ topic, partitions: [partition] }];

/**
 * The client has one switch to pause a partition. This class keeps the pauses of the service apart
 * from those of the member, and confirms each commit by reading it back.
 */
export class ConfluentSession implements Session {
  assigned: Session['assigned'] = new Map();
  clusterId: string | undefined;
  /** Set while the group takes partitions away that it may have given to another member already. */
  isLost = false;
  readonly ends = new LogEnds((topic, at) => this.offsetsOf(topic, at));
  /** The partitions that the service has paused. */
  readonly paused = new Map<string, TopicPartition>();
  /** The partitions that the member does not want fetched. Each new wish gets a new object. */
  readonly #held = new Map<string, TopicPartition & { readonly isStarting?: true }>();
  /**
   * The member's seeks whose first record has not come yet. When the client drops what it has
   * fetched, it goes back only in partitions that have had a record since their last seek.
   */
  readonly #starts = new Map<string, Start>();
  /**
   * The next offset of each partition that has had no gap since the member's seek. If a seek meets
   * librdkafka's own lookup of the log's end, that lookup is repeated half a second later, and wins.
   */
  readonly #withoutGap = new Map<string, number>();
  /** Its requests take turns. */
  readonly #turns = new Slots(1);
  readonly #admin: Admin;
  /** The requests for offsets that this turn of the event loop has made, and may share. */
  readonly #asked = new Map<string, ReturnType<Admin['fetchTopicOffsets']>>();
  /** The offset below which a partition's next record cannot lie, unless its log has changed. */
  readonly #positions = new Map<string, number>();
  /** Why Kafka has refused the last commit. The client reports it only between two records. */
  #refusal: { code: number; message: string } | undefined;
  #isClosed = false;

  constructor(
    private readonly real: SessionConsumer,
    private readonly service: Service,
  ) {
    this.#admin = real.dependentAdmin();
    real._getInternalClient().on('offset.commit', (error) => (this.#refusal = error));
  }

  /** @returns the topics that exist. While Kafka is away it is none, and they count as new later. */
  async open(): Promise<string[]> {
    await this.#admin.connect();
    try {
      this.clusterId = await this.#request(async () => this.real.clusterId?.());
      return await this.#request(() => this.#admin.listTopics({ timeout: REQUEST_MS }));
    } catch (error) {
      this.service.logger.warn(`Kafka has not listed its topics: ${messageOf(error)}`);
      return [];
    }
  }

  /** Waits for the running request. Its native client must not be destroyed under it. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#turns.take();
    this.#turns.give();
  }

  isAssigned({ topic, partition }: TopicPartition): boolean {
    return this.assigned.get(topic)?.includes(partition) ?? false;
  }

  /** @param isQueued whether the partition waits for `fetchFrom` */
  add(added: TopicPartition & { readonly offset?: number }, isQueued: boolean): void {
    const { topic, partition, offset = -1 } = added;
    const others = this.assigned.get(topic) ?? [];
    this.assigned = new Map(this.assigned).set(topic, [...others, partition]);
    if (isQueued) this.stopFetching(added);
    // A pause outlives a rebalance. The pause has also moved the position, so it is looked up again.
    else if (this.#held.has(nameOf(added))) this.fetchFrom(added, offset < 0 ? undefined : offset);
  }

  remove({ topic, partition }: TopicPartition): void {
    const others = this.assigned.get(topic)?.filter((each) => each !== partition) ?? [];
    const assigned = new Map(this.assigned).set(topic, others);
    if (others.length === 0) assigned.delete(topic);
    this.assigned = assigned;
    this.#forgetSeek({ topic, partition });
    if (this.#held.has(nameOf({ topic, partition }))) this.stopFetching({ topic, partition });
  }

  // Fetching

  /** Whether the member does not want the partition's records now. */
  isHeld(partition: TopicPartition): boolean {
    return this.#held.has(nameOf(partition));
  }

  /**
   * Whether the client may have skipped records before this one. They are then fetched again. The
   * client also hides a seek that has failed, so a gap counts as real only when it has come twice.
   */
  mayHaveSkippedTo(payload: Fetched): boolean {
    const [start, offset] = [this.#starts.get(nameOf(payload)), Number(payload.message.offset)];
    if (start === undefined) return this.#followsFirstGap(payload, offset);
    const isRealGap = offset === start.gapUntil && !this.#isOld(start);
    const mayHave = offset > Number(start.to.offset) && !isRealGap;
    if (mayHave) this.#startAgain({ ...start, gapUntil: offset });
    else this.#starts.delete(nameOf(payload));
    if (!mayHave && !isRealGap) this.#withoutGap.set(nameOf(payload), offset + 1);
    return mayHave;
  }

  /** The same for a batch whose first record has passed both checks. @returns the records before a skip */
  withoutSkip({ topic, partition, messages }: Batch): KafkaMessage[] {
    const name = nameOf({ topic, partition });
    const [first, next] = [Number(messages[0]!.offset), Number(messages.at(-1)!.offset) + 1];
    if (next - first === messages.length) {
      if (this.#withoutGap.has(name)) this.#withoutGap.set(name, next);
      this.#positions.set(name, next);
      return messages;
    }
    const skip = messages.findIndex(
      (message, at) => at > 0 && this.mayHaveSkippedTo({ topic, partition, message }),
    );
    if (skip < 0) this.#positions.set(name, next);
    return skip < 0 ? messages : messages.slice(0, skip);
  }

  /** Stops looking for a skip, in a partition whose batches go straight to the service. */
  trustGaps(partition: TopicPartition): void {
    this.#withoutGap.delete(nameOf(partition));
  }

  /** Only the first gap is fetched again, or a topic with transactions would crawl. */
  #followsFirstGap(partition: TopicPartition, offset: number): boolean {
    const next = this.#withoutGap.get(nameOf(partition));
    if (next === undefined) return false;
    if (offset > next) this.fetchFrom(partition, next, offset);
    else this.#withoutGap.set(nameOf(partition), offset + 1);
    return offset > next;
  }

  #forgetSeek(partition: TopicPartition): void {
    for (const each of [this.#starts, this.#withoutGap]) each.delete(nameOf(partition));
  }

  #isOld({ at }: Start): boolean {
    return performance.now() - at >= this.service.cacheMs;
  }

  /** A plain seek would not do, because the offset may have expired since the first try. */
  #startAgain({ to, gapUntil }: Start): void {
    this.#starts.delete(nameOf(to));
    this.fetchFrom(to, Number(to.offset), gapUntil);
  }

  /**
   * Notes a fetched record.
   * @returns whether the log has lost the offset that was asked for, to retention or with its topic
   */
  hasLogChanged(payload: Fetched): boolean {
    const [name, offset] = [nameOf(payload), Number(payload.message.offset)];
    const position = this.#positions.get(name) ?? 0;
    this.#positions.set(name, offset + 1);
    return offset < position;
  }

  stopFetching({ topic, partition }: TopicPartition): void {
    if (this.#isClosed) return;
    this.#forgetSeek({ topic, partition });
    this.#held.set(nameOf({ topic, partition }), { topic, partition });
    this.real.pause(listOf({ topic, partition }));
  }

  /**
   * @param offset default: where the group stands
   * @param gapUntil see `Start`
   */
  fetchFrom({ topic, partition }: TopicPartition, offset?: number, gapUntil?: number): void {
    if (!this.isAssigned({ topic, partition })) return;
    const wish = { topic, partition, isStarting: true } as const;
    this.#held.set(nameOf(wish), wish);
    void this.#startFetching(wish, offset, gapUntil);
  }

  /** After the return to Kafka: fetches the partitions for which the member has named no offset. */
  fetchTheRest(): void {
    for (const held of this.#held.values()) if (!held.isStarting) this.fetchFrom(held);
  }

  /** Seeks, and ends the member's pause. @throws the client's error for an invalid position */
  seek(position: PartitionOffset): void {
    this.real.seek(position);
    const name = nameOf(position);
    this.#forgetSeek(position);
    this.#positions.set(name, Number(position.offset));
    if (this.#held.delete(name) && !this.paused.has(name)) this.real.resume(listOf(position));
  }

  async #startFetching(wish: TopicPartition, given?: number, gapUntil?: number): Promise<void> {
    const { topic, partition } = wish;
    const isWanted = () => this.#held.get(nameOf(wish)) === wish && !this.#isClosed;
    const offsetAt = async (at: 'start' | 'end') =>
      (await this.offsetsOf(topic, at)).get(partition)!;
    while (isWanted())
      try {
        let offset = given ?? (await this.#commitsOf([wish]))[0]!.offset;
        if (offset < 0 && !this.service.fromBeginning) offset = await offsetAt('end');
        const start = await offsetAt('start');
        if (!isWanted()) return;
        // From an expired offset, the client would jump to the log's end.
        const to = { topic, partition, offset: String(Math.max(offset, start)) };
        this.seek(to);
        this.#starts.set(nameOf(to), { to, at: performance.now(), gapUntil });
        if (offset < start) this.#positions.set(nameOf(wish), Infinity);
      } catch (error) {
        if (!isWanted()) return;
        this.service.logger.warn(`${nameOf(wish)} cannot be read yet: ${messageOf(error)}`);
        await sleep(RETRY_MS);
      }
  }

  // The service's pauses

  isPaused(topic: string, partition: number): boolean {
    return this.paused.has(nameOf({ topic, partition }));
  }

  /** @returns the single partitions */
  pause(topics: readonly Partitions[]): TopicPartition[] {
    this.real.pause(topics);
    const partitions = this.#partitionsOf(topics);
    for (const each of partitions) {
      this.paused.set(nameOf(each), each);
      // A pause drops the fetched records too.
      const start = this.#starts.get(nameOf(each));
      if (start) this.#startAgain(start);
    }
    return partitions;
  }

  resume(topics: readonly Partitions[]): void {
    const partitions = this.#partitionsOf(topics);
    this.real.resume(partitions.filter((each) => !this.isHeld(each)).flatMap(listOf));
    for (const each of partitions) this.paused.delete(nameOf(each));
  }

  /** It asks the client, because `assigned` lags or leads during the service's rebalance callback. */
  #partitionsOf(topics: readonly Partitions[]): TopicPartition[] {
    return topics.flatMap(
      ({ topic, partitions }) =>
        partitions?.map((partition) => ({ topic, partition })) ??
        this.real.assignment().filter((each) => each.topic === topic),
    );
  }

  // Offsets

  /**
   * `commitOffsets` resolves before the broker answers, and hides a refusal. So each mark gets a
   * random end, and is read back. The client cannot commit -1, so for a service without a commit,
   * only the coordinator's answer shows that this member is still in touch with its group.
   */
  async commit(commits: readonly GroupCommit[]): Promise<void> {
    // If the dropped records were a partition's last ones, no later record would reveal it.
    for (const start of this.#starts.values())
      if (!this.#isClosed && this.#isOld(start)) this.#startAgain(start);
    if (commits.length === 0) return;
    if (this.isLost) throw new Error('The group has taken its partitions away.');
    const random = randomBytes(4).toString('hex');
    const sent = commits
      .filter(({ offset }) => offset >= 0)
      .map(({ offset, metadata, ...rest }) => ({
        ...rest,
        offset: String(offset),
        metadata: metadata && metadata + random,
      }));
    if (sent.length > 0) await this.#request(() => this.real.commitOffsets(sent));
    for (const waitMs of READ_BACK_MS) {
      if (waitMs > 0) await sleep(waitMs);
      const found = new Map((await this.#commitsOf(commits)).map((each) => [nameOf(each), each]));
      const missing = sent.filter((each) => {
        const { offset, metadata } = found.get(nameOf(each))!;
        // Without a mark, the service itself may have committed more meanwhile.
        return each.metadata ? metadata !== each.metadata : offset < Number(each.offset);
      });
      // The client keeps a deleted topic for minutes. That must not stop the other topics.
      const areDeleted =
        UNKNOWN_TOPIC.includes(this.#refusal?.code) &&
        missing.length < sent.length &&
        missing.every((each) => found.get(nameOf(each))!.offset < 0);
      if (missing.length === 0 || areDeleted) return;
    }
    const { code, message = 'Kafka has not stored the commit.' } = this.#refusal ?? {};
    const type = code === METADATA_TOO_LARGE ? 'OFFSET_METADATA_TOO_LARGE' : undefined;
    throw Object.assign(new Error(message), { type });
  }

  commitsOf(topics: readonly string[]): Promise<GroupCommit[]> {
    const assigned = topics.map((topic) => ({ topic, partitions: this.assigned.get(topic) ?? [] }));
    return this.#commitsOf(this.#partitionsOf(assigned));
  }

  async #commitsOf(partitions: readonly TopicPartition[]): Promise<GroupCommit[]> {
    if (partitions.length === 0) return [];
    const asked = partitions.map(({ topic, partition }) => ({ topic, partition }));
    // The consumer's own `committed` returns null both for the offset 0 and for no commit.
    const client = this.real._getInternalClient();
    const found = await this.#request(() =>
      promisify(client.committed).call(client, asked, REQUEST_MS),
    );
    return found.map((each) => {
      if (types.isNativeError(each)) throw each;
      return { offset: -1, metadata: null, ...each } as GroupCommit;
    });
  }

  async offsetsOf(topic: string, at: 'start' | 'end' | 'highWatermark') {
    const isolationLevel = at === 'end' ? READ_COMMITTED : READ_UNCOMMITTED;
    const name = `${topic} ${isolationLevel}`;
    if (!this.#asked.has(name)) {
      const ask = () =>
        this.#admin.fetchTopicOffsets(topic, { isolationLevel, timeout: REQUEST_MS });
      this.#asked.set(name, this.#request(ask));
      queueMicrotask(() => this.#asked.delete(name));
    }
    const found = await this.#asked.get(name)!;
    const offsets = found.map(
      (each) => [each.partition, Number(at === 'start' ? each.low : each.high)] as const,
    );
    const own = new Map(offsets.filter(([partition]) => this.isAssigned({ topic, partition })));
    if ([...own.values()].some((offset) => offset < 0)) throw new Error(`${topic} lacks a leader.`);
    return own;
  }

  async #request<Result>(send: () => Promise<Result>): Promise<Result> {
    await this.#turns.take();
    await threads.take();
    try {
      if (this.#isClosed) throw new Error('The consumer has been disconnected.');
      return await send();
    } finally {
      threads.give();
      this.#turns.give();
    }
  }

  // The handler

  handle(...[{ topic, partition }, given, heartbeat, source]: Parameters<Session['handle']>) {
    return this.service.handle({ topic, partition, message: ownOf(given, source), heartbeat });
  }

  async handleBatch(...[name, given, control, source]: Parameters<Session['handleBatch']>) {
    const messages = given.map((each) => ownOf(each, source));
    const batch = batchOf(name, messages, await this.ends.of(name, source));
    return this.service.handleBatch(batch, control);
  }
}

/** A record in the form that this client gives it. */
export function ownOf(given: KafkaMessage, source: 'kafka' | 'queue'): KafkaMessage {
  // Unlike kafkajs, this client gives each value its own memory, which a handler may transfer.
  const value = given.value && Buffer.from(new Uint8Array(given.value).buffer);
  if (source === 'kafka') return { ...given, value };
  // This client has no null for a header without a value.
  const headers = Object.entries(given.headers!).map(([name, own]) => [
    name,
    Array.isArray(own) ? own.map((each) => each ?? Buffer.alloc(0)) : (own ?? Buffer.alloc(0)),
  ]);
  const own = {
    size: value?.length ?? 0,
    headers: headers.length > 0 ? Object.fromEntries(headers) : undefined,
  };
  return { ...given, value, ...own };
}
