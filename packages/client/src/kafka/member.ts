import type { Place } from '../work/isolation.js';
import { AssignedTopic, atMost } from './assigned-topic.js';
import { BatchReader } from './batch-reader.js';
import { encodeHandover } from './handover.js';
import { decodeMark } from './mark.js';
import type { MemberLogger } from './options.js';
import type { Commit, Partition } from './partition.js';
import { Pulse } from './pulse.js';
import {
  nameOf,
  type GroupCommit,
  type KafkaMessage,
  type MessagePayload,
  type Session,
  type TopicPartition,
} from './session.js';
import { explain } from './topic-queue.js';
import type { QueuedTopic } from './queued-topic.js';

/** The last commit of a session may take this long. */
const LAST_COMMIT_MS = 5_000;
const BOUNDS = ['start', 'end', 'highWatermark'] as const;

const breakerIsOpen = (queue: string): string =>
  `Several records have failed with no success between, so the circuit breaker of the queue "${queue}" is open. Records wait until a probe succeeds.`;

const mayBeOutage = (queue: string, { partition, offset }: Place): string =>
  `The record at offset ${offset} of partition ${partition} fails, and no other has succeeded since. That may be an outage, so it uses no attempts. If it is bad, run "millrace jobs reject ${queue} ${partition}:${offset}".`;

/** How a consumer gets the records of one topic. */
export interface TopicStatus {
  readonly groupId: string;
  readonly topic: string;
  /** The id of the topic's queue. */
  readonly queue: string;
  /**
   * `queue`: all is well, whether records come from Kafka or, in trouble, from the queue.
   * `failing`: the handlers keep failing, with no success between.
   * `kafka`: Millrace is away, so a failing record holds its key, and never becomes a dead letter.
   * `waiting`: it handles nothing.
   */
  readonly state: 'queue' | 'failing' | 'kafka' | 'waiting';
  /** Why the state is not `queue`, or null. */
  readonly reason: string | null;
}

/** The settings of a member. */
export interface MemberOptions {
  readonly groupId: string;
  /** The topics with a queue, by name. More may be added. The other topics stay on Kafka. */
  readonly topics: ReadonlyMap<string, QueuedTopic>;
  readonly autoCommit: boolean;
  readonly logger: MemberLogger;
  /** Called when offsets of this member's partitions were committed past it, as in a transaction. */
  readonly onForeignCommit: () => void;
}

/** What a member has in one session. */
interface Assignment {
  readonly session: Session;
  /** Filled once Kafka has returned their commits. */
  readonly topics: Map<string, AssignedTopic>;
  /** The next offsets of the topics that stay on Kafka, until they are committed. */
  readonly uncommitted: Map<string, GroupCommit>;
  readonly commits: Pulse;
  ending?: Promise<void>;
  isRevoked?: true;
}

/**
 * A Kafka consumer with a Millrace queue behind each topic. It stays in its group, and the
 * group alone decides which partitions it runs (ADR 335). This class follows the rebalances, and
 * commits about once a second for all topics, because a client has only one switch for that.
 */
export class Member {
  #assignment: Assignment | undefined;
  /** Set while Kafka refuses this member's commits. */
  #commitFailure: { readonly since: number; readonly text: string } | undefined;
  /** Lowered if the broker allows less metadata than Kafka's default. */
  #maxEntriesLength: number | undefined;
  #isDrained = false;
  /** The state of each topic that was last logged. */
  readonly #logged = new Map<string, string>();

  #topics: MemberOptions['topics'];

  constructor(private readonly options: MemberOptions) {
    this.#topics = options.topics;
  }

  /** Whether a topic has a queue. */
  has(topic: string): boolean {
    return this.#topics.has(topic);
  }

  /** Whether a topic has no queue, and the service leaves its commits to the consumer. */
  autoCommitsOnKafka(topic: string): boolean {
    return this.options.autoCommit && !this.has(topic);
  }

  /** The rules of an assigned partition of a topic with a queue. */
  partitionOf({ topic, partition }: TopicPartition): Partition | undefined {
    return this.#assignment?.topics.get(topic)?.partitions.get(partition);
  }

  /** Begins a session. The former one must have ended. */
  assign(session: Session): void {
    this.#commitFailure = undefined;
    const assignment: Assignment = {
      session,
      topics: new Map(),
      uncommitted: new Map(),
      commits: new Pulse(() => this.#commit(assignment)),
    };
    this.#assignment = assignment;
  }

  /** Lets running handlers end, and makes the session's last commit. Never rejects. */
  revoke(graceSeconds: number): Promise<void> {
    const assignment = this.#assignment;
    if (assignment === undefined) return Promise.resolve();
    assignment.isRevoked = true;
    return (assignment.ending ??= this.#end(assignment, graceSeconds));
  }

  /** Commits what is finished by now, and waits a few seconds at most. Never rejects. */
  async commitNow(): Promise<void> {
    if (this.#assignment) await this.#lastCommit(this.#assignment.commits.next());
  }

  /** Call it when the session has got more partitions. */
  addPartitions(): void {
    this.#assignment?.commits.soon();
  }

  /**
   * Gives up partitions that the session has lost, while the others go on.
   * @param beforeCommit runs after their handlers, and before their last commit
   * @throws what `beforeCommit` throws
   */
  async revokePartitions(
    going: readonly TopicPartition[],
    graceSeconds: number,
    beforeCommit?: () => unknown,
  ): Promise<void> {
    await this.#assignment?.ending;
    const assignment = this.#assignment;
    const numbersOf = (name: string): number[] =>
      going.filter(({ topic }) => topic === name).map(({ partition }) => partition);
    await Promise.all(
      Array.from(assignment?.topics ?? [], ([name, topic]) =>
        topic.revoke(numbersOf(name), graceSeconds),
      ),
    );
    try {
      await beforeCommit?.();
    } finally {
      if (assignment) await this.#lastCommit(assignment.commits.next());
      // A stop that has begun meanwhile makes that commit instead.
      await assignment?.ending;
      for (const each of going) {
        assignment?.topics.get(each.topic)?.remove(each.partition);
        this.#assignment?.uncommitted.delete(nameOf(each));
      }
    }
  }

  /**
   * Gives up all queues for good, without leaving the group. Kafka then goes on at each partition's
   * lowest unfinished offset. Never rejects.
   */
  async returnToKafka(graceSeconds: number): Promise<void> {
    const assignment = this.#assignment;
    if (assignment) await (assignment.ending ??= this.#end(assignment, graceSeconds));
    this.#topics = new Map();
    if (assignment === undefined || assignment.isRevoked) return;
    for (const [topic, { partitions }] of assignment.topics)
      for (const [partition, { offset }] of partitions)
        assignment.session.fetchFrom({ topic, partition }, offset);
    this.assign(assignment.session);
  }

  /** Starts no more records of the topics with a queue, for good, and waits for the running ones. */
  async drain(graceSeconds: number): Promise<void> {
    this.#isDrained = true;
    await Promise.all(this.close(graceSeconds));
  }

  /** Like `drain`, for this session only. @returns a promise for each topic; none rejects */
  close(graceSeconds: number): Promise<void>[] {
    return Array.from(this.#assignment?.topics.values() ?? [], (topic) =>
      topic.drain(graceSeconds),
    );
  }

  /** Call it when the service has paused or resumed partitions. */
  update(): void {
    for (const topic of this.#assignment?.topics.values() ?? []) topic.update();
  }

  /** Takes the fetched records of a topic with a queue. See `KafkaReader.add`. */
  takeRecords(
    { topic, partition }: TopicPartition,
    messages: readonly KafkaMessage[],
    until: number,
    from?: number,
  ): void {
    this.#assignment?.topics.get(topic)?.readers.get(partition)?.add(messages, until, from);
  }

  /** See `BatchReader.whenIdle`. */
  whenIdle({ topic, partition }: TopicPartition): Promise<void> | undefined {
    const reader = this.#assignment?.topics.get(topic)?.readers.get(partition);
    return reader instanceof BatchReader ? reader.whenIdle() : undefined;
  }

  /** Takes one fetched record of any topic. @throws the handler's error, for a topic without a queue */
  async fromKafka(
    payload: MessagePayload,
    handle: (payload: MessagePayload) => unknown,
  ): Promise<void> {
    const [assignment, next] = [this.#assignment, Number(payload.message.offset) + 1];
    if (this.has(payload.topic)) return this.takeRecords(payload, [payload.message], next);
    await handle(payload);
    if (assignment?.session === this.#assignment?.session) this.passTo(payload, next);
  }

  /** For a topic without a queue: notes that all fetched records before an offset are handled. */
  passTo({ topic, partition }: TopicPartition, offset: number): void {
    if (this.has(topic)) return;
    const commit = { topic, partition, offset, metadata: null };
    if (this.options.autoCommit) this.#assignment?.uncommitted.set(nameOf(commit), commit);
  }

  status(): TopicStatus[] {
    const { groupId } = this.options;
    return Array.from(this.#topics, ([topic, queued]) => {
      const [state, reason] = this.#stateOf(topic, queued);
      return { groupId, topic, queue: queued.queue.id, state, reason };
    });
  }

  /** Logs each topic whose state has changed. */
  logChanges(): void {
    const { logger } = this.options;
    for (const { topic, queue, state, reason } of this.status()) {
      if (this.#logged.get(topic) === state) continue;
      this.#logged.set(topic, state);
      if (state === 'queue') logger.log(`${topic} is served by the queue "${queue}".`);
      else if (state === 'failing') logger.error(`${topic} is failing. ${reason}`);
      else if (state === 'waiting') logger.error(`${topic} is not being consumed. ${reason}`);
      else
        logger.error(
          `${topic} comes from Kafka alone, so a failing record holds its key. ${reason}`,
        );
    }
  }

  #stateOf(
    name: string,
    { queue, rules, batches }: QueuedTopic,
  ): [TopicStatus['state'], string | null] {
    const { id, failure, isFailing, reasonToWait } = queue;
    const commit = this.#commitFailure;
    if (commit && performance.now() - commit.since > rules.fenceMs)
      return ['waiting', `Kafka does not accept this member's commits: ${commit.text}`];
    if (failure?.how === 'refused') return ['waiting', `Millrace refuses the key: ${failure.text}`];
    const partitions = [...(this.#assignment?.topics.get(name)?.partitions.values() ?? [])];
    const early = partitions.find((each) => each.laterStart !== undefined);
    if (!early && failure?.how !== 'away') {
      if (isFailing) return ['failing', breakerIsOpen(id)];
      const { unproven = [], inARow = 0 } = batches?.isolation ?? {};
      const stuck = unproven.find(({ partition, offset }) =>
        partitions.some((each) => each.number === partition && each.offset <= offset),
      );
      return stuck && inARow > 1 ? ['failing', mayBeOutage(id, stuck)] : ['queue', null];
    }
    const cause = early
      ? `The group's offset in partition ${early.number} lies before ${early.laterStart}, where the queue "${id}" starts.`
      : `The queue "${id}" is not available: ${failure!.text}`;
    if (reasonToWait === null && !partitions.some((each) => each.mustWait)) return ['kafka', cause];
    const limit = reasonToWait ?? 'was paused or had limits';
    return ['waiting', `The queue ${limit}, which reading Kafka would bypass. ${cause}`];
  }

  async #end(assignment: Assignment, graceSeconds: number): Promise<void> {
    const { topics, commits } = assignment;
    await Promise.all(Array.from(topics.values(), (topic) => topic.end(graceSeconds)));
    await this.#lastCommit(commits.stop().then(() => this.#commit(assignment)));
    this.#assignment = this.#commitFailure = undefined;
  }

  async #lastCommit(committing: Promise<void>): Promise<void> {
    await atMost(LAST_COMMIT_MS, committing);
    if (this.#commitFailure)
      this.options.logger.warn(
        `The last commit has failed, so some records may run again: ${this.#commitFailure.text}`,
      );
  }

  async #commit(assignment: Assignment): Promise<void> {
    const { session, topics, uncommitted } = assignment;
    const began = performance.now();
    // A commit can hang for 30 s, but the handlers stop sooner, and the log must say why.
    const watch = setInterval(() => this.#notePending(assignment, began), 1_000).unref();
    try {
      if (topics.size > 0) await this.#checkCommits(assignment);
      await this.#load(assignment);
      const now = performance.now();
      const sent: [Partition, Commit][] = [];
      const plain = new Map(uncommitted);
      const commits = [...plain.values()];
      for (const [topic, { partitions }] of topics)
        for (const [number, partition] of partitions) {
          const commit = partition.commit(now);
          const { mark } = commit;
          const metadata = mark ? encodeHandover(mark, this.#maxEntriesLength) : null;
          commits.push({ topic, partition: number, offset: mark?.offset ?? -1, metadata });
          sent.push([partition, commit]);
        }
      await session.commit(commits);
      for (const [partition, commit] of sent) partition.committed(commit);
      for (const [name, commit] of plain)
        if (uncommitted.get(name) === commit) uncommitted.delete(name);
      if (assignment === this.#assignment) this.#commitFailure = undefined;
    } catch (error) {
      if ((error as { type?: string }).type === 'OFFSET_METADATA_TOO_LARGE')
        this.#maxEntriesLength = 0;
      if (assignment === this.#assignment)
        this.#commitFailure = { since: this.#commitFailure?.since ?? began, text: explain(error) };
    }
    clearInterval(watch);
    for (const [name, { queue }] of this.#topics)
      if (!session.assigned.has(name) && !assignment.ending) queue.recheck(session.clusterId);
    this.update();
    this.logChanges();
  }

  #notePending(assignment: Assignment, since: number): void {
    if (assignment !== this.#assignment) return;
    this.#commitFailure ??= { since, text: 'It does not respond.' };
    this.logChanges();
  }

  /** Reads where the group stands in the newly assigned partitions, and starts them. */
  async #load(assignment: Assignment): Promise<void> {
    const { session, topics } = assignment;
    const { assigned } = session;
    const isNew = (topic: string, partition: number) =>
      !topics.get(topic)?.partitions.has(partition);
    const names = [...assigned.keys()].filter(
      (name) => this.has(name) && assigned.get(name)!.some((partition) => isNew(name, partition)),
    );
    if (names.length === 0 || assignment.ending) return;
    const commits = await session.commitsOf(names);
    // After the commits, so that none of them lies beyond the end.
    const bounds = await Promise.all(
      names.map((name) => Promise.all(BOUNDS.map((at) => session.offsetsOf(name, at)))),
    );
    if (assignment.ending || this.#isDrained || session.assigned !== assigned) return;
    const member = {
      session,
      logger: this.options.logger,
      // After a failure, the next turn is early enough.
      commitSoon: () => void (this.#commitFailure ?? assignment.commits.soon()),
      onNews: () => this.logChanges(),
    };
    for (const { topic, partition, offset: committed, metadata } of commits) {
      if (!isNew(topic, partition)) continue;
      const [start = 0, end = 0, highWatermark = 0] = bounds[names.indexOf(topic)]!.map((each) =>
        each.get(partition),
      );
      if (!topics.has(topic))
        topics.set(topic, new AssignedTopic(this.#topics.get(topic)!, member));
      topics.get(topic)!.add({ partition, committed, metadata, start, end, highWatermark });
    }
  }

  /**
   * Kafka accepts a producer's transactional offsets also while the group has members. This member's
   * next commit would overwrite them.
   */
  async #checkCommits({ session, topics }: Assignment): Promise<void> {
    for (const commit of await session.commitsOf([...topics.keys()])) {
      const partition = topics.get(commit.topic)!.partitions.get(commit.partition);
      const isForeign = commit.offset >= 0 && !decodeMark(commit.offset, commit.metadata);
      // Without a recent commit of its own, this may be the work of its successor.
      if (!isForeign || !partition?.isConfirmedAt(performance.now())) continue;
      partition.serviceCommitted(commit.offset);
      this.options.onForeignCommit();
    }
  }
}
