import type { EventLog } from '#kafka/client/event-log.js';
import { sleep } from '#lib/async/wait.js';
import type { ClusterEpochs, KafkaRestore, MovedPartition } from '#lib/config/kafka.config.js';
import type { Heartbeat } from '#lib/database/failover/heartbeat.js';
import { newUid } from '#lib/entities/ids.js';
import * as s from '#lib/json/schema.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { InternalTopics } from '../connection/internal-topics.js';
import { keyedRecord, RecordSender } from '../connection/record-sender.js';
import { PartitionFollower } from '../follow/partition-follower.js';
import { assertFits, parseValue } from '../wire/contract-schemas.js';

/** The keys of the records. Any other key is the name of a module, with its home. */
const KEYS = 'encryption-key';
const SOLE_KEY = 'encryption-key.sole';
const TOKEN_SALT = 'token-salt';
const ROLL_CALL = 'roll-call';
const PROCESS = 'process.';
const MARK = 'mark.';
const RESTORE = 'restore.';
const MOVED = 'moved.';
const HEARTBEAT = 'heartbeat.';
const DATABASE_RESTORE = 'database-restore.';
const PROBE = 'probe';

/** A process has this long to answer a roll call. Kafka waits as long for a member of a group. */
const ANSWER_WITHIN_MS = 10_000;
const POLL_MS = 50;

const texts = s.array(s.string());
const keysSchema = s.object({
  fingerprint: s.string(),
  others: texts,
  retired: texts,
});
const soleKeySchema = s.object({ fingerprint: s.string(), since: s.time() });
const textSchema = s.string();
const signalSchema = s.anyObject();
const epochsSchema = s.record(s.array(s.integer()));
const restoreSchema = s.object({
  epochs: epochsSchema,
  shift: s.integer(),
  follows: s.integer('The shift of the restore before it, or 0.'),
  name: s.optional(s.string()),
});
const movedSchema = s.object({
  topicId: s.string(),
  formerId: s.string(),
  partition: s.integer(),
  formerEpochs: s.array(s.object({ leaderEpoch: s.integer(), endOffset: s.integer() })),
  copiedIn: s.integer(),
});
const heartbeatSchema = s.object({ epoch: s.integer(), number: s.integer() });
const homeSchema = s.object({ place: s.string(), database: s.string(), left: texts });
const processSchema = s.object({
  host: s.string(),
  pid: s.integer(),
  modules: texts,
  keys: texts,
  format: s.optional(s.integer('The format of its data.')),
  vouchesFor: s.optional(s.string('A promoted Postgres that has all its commits.')),
  objectsTo: s.optional(s.string('A promoted Postgres that it counts as a failover.')),
});

type RestoreRecord = s.Infer<typeof restoreSchema>;
type Home = s.Infer<typeof homeSchema>;
/** Since when all processes write with the same key. */
export type SoleKey = s.Infer<typeof soleKeySchema>;
/** A process, with the fingerprints of its key ring. */
export type RegisteredProcess = s.Infer<typeof processSchema>;

/** The installation's encryption keys, as fingerprints. */
export interface SharedKeys {
  /** Stored data or a running process may use these, so every process must have them. Not empty. */
  readonly needed: readonly string[];
  /** A rotation has replaced these. */
  readonly retired: readonly string[];
}

/** The facts that all processes must agree on, although they may share no database. */
export interface InstallationFacts {
  readonly keys?: SharedKeys;
  readonly soleKey?: SoleKey;
  /** Is signed with each link, session and read token. A new one ends them all. */
  readonly tokenSalt?: string;
  /** By module. */
  readonly homes: ReadonlyMap<string, Home>;
  /** By module: a heartbeat that its schema has had, about a minute old at most. */
  readonly heartbeats: ReadonlyMap<string, Heartbeat>;
  /** By module: the name of the last restore of its database that the operator has declared. */
  readonly databaseRestores: ReadonlyMap<string, string>;
  /** By id. A killed process stays here until the next roll call. */
  readonly processes: ReadonlyMap<string, RegisteredProcess>;
  /** By module: the leader epochs that it saw last, and the offset of that record (ADR 136). */
  readonly marks: ReadonlyMap<string, { readonly offset: number; readonly epochs: ClusterEpochs }>;
  /** Oldest first. If several processes have recorded the same restore, only the first counts. */
  readonly restores: readonly KafkaRestore[];
  /** The names under which the operator has declared restores. */
  readonly restoreNames: readonly string[];
  /** The partitions that came from another Kafka. */
  readonly moved: readonly MovedPartition[];
}

/** Facts to replace; null removes one. */
export interface InstallationChange {
  readonly keys?: SharedKeys;
  readonly soleKey?: SoleKey | null;
  readonly tokenSalt?: string;
  readonly homes?: ReadonlyMap<string, Home>;
  readonly heartbeats?: ReadonlyMap<string, Heartbeat | null>;
  readonly databaseRestores?: ReadonlyMap<string, string>;
  readonly processes?: ReadonlyMap<string, RegisteredProcess | null>;
  readonly marks?: ReadonlyMap<string, ClusterEpochs>;
  /** One to add. */
  readonly restore?: RestoreRecord;
  readonly moved?: readonly MovedPartition[];
}

type Entry = readonly [name: string, content: unknown];

const prefixed = (prefix: string, entries: Iterable<Entry> = []): readonly Entry[] =>
  Array.from(entries, ([name, content]) => [prefix + name, content]);

function entriesOf(change: InstallationChange): readonly Entry[] {
  const { keys, soleKey, tokenSalt, homes, processes, marks, restore } = change;
  // A start that finds a new home, or a restore's name, must not find the heartbeat from before.
  const entries: Entry[] = [
    ...prefixed(HEARTBEAT, change.heartbeats),
    ...prefixed(DATABASE_RESTORE, change.databaseRestores),
    ...(homes ?? []),
  ];
  if (keys !== undefined) {
    const [fingerprint, ...others] = keys.needed;
    entries.push([KEYS, { fingerprint, others, retired: keys.retired }]);
  }
  if (soleKey !== undefined) entries.push([SOLE_KEY, soleKey]);
  if (tokenSalt !== undefined) entries.push([TOKEN_SALT, tokenSalt]);
  if (restore !== undefined) entries.push([RESTORE + newUid(), restore]);
  for (const each of change.moved ?? [])
    entries.push([`${MOVED}${each.formerId}.${each.partition}`, each]);
  return [...entries, ...prefixed(PROCESS, processes), ...prefixed(MARK, marks)];
}

function schemaOf(name: string): s.Schema {
  if (name === KEYS) return keysSchema;
  if (name === SOLE_KEY) return soleKeySchema;
  if (name === TOKEN_SALT || name.startsWith(DATABASE_RESTORE)) return textSchema;
  if (name.startsWith(HEARTBEAT)) return heartbeatSchema;
  if (name === ROLL_CALL || name === PROBE) return signalSchema;
  if (name.startsWith(MARK)) return epochsSchema;
  if (name.startsWith(RESTORE)) return restoreSchema;
  if (name.startsWith(MOVED)) return movedSchema;
  return name.startsWith(PROCESS) ? processSchema : homeSchema;
}

/** An InstallationLog reports to its user through these callbacks. */
export interface InstallationListener {
  readonly onChange?: () => void;
  /** The records before this offset are skipped. */
  readonly onUnreadable?: (toOffset: number) => void;
}

/**
 * The compacted topic with the `InstallationFacts` (docs/design/start.md, ADR 173). It follows the
 * topic from the first `read` until `stop`. Each method fails or waits while Kafka is down.
 */
export class InstallationLog {
  /** The newest record of each key. */
  private readonly records = new Map<string, { offset: number; content: unknown }>();
  private readonly stopping = new AbortController();
  private readonly follower: PartitionFollower;
  private isFollowing = false;
  private departed = 0;

  constructor(
    private readonly log: EventLog,
    private readonly topics: InternalTopics,
    private readonly topic: string,
    private readonly listener: InstallationListener = {},
  ) {
    this.follower = new PartitionFollower(log, {
      topic,
      partition: 0,
      from: 'earliest',
      onRecord: (record) => this.take(record),
      onReset: () => this.reset(),
      onUnreadable: listener.onUnreadable,
    });
  }

  /** The facts as of the call. Creates a missing topic. Logs and skips records that do not fit. */
  async read(): Promise<InstallationFacts> {
    await this.topics.ensure(new Map([[this.topic, 'installation']]));
    this.stopping.signal.throwIfAborted();
    if (!this.isFollowing) this.follower.start();
    this.isFollowing = true;
    await this.follower.caughtUp().catch((error: unknown) => {
      this.topics.forget([this.topic]);
      throw error;
    });
    return this.facts();
  }

  /** Like `read`, after a write. A former leader may still answer reads, but completes no write. */
  async readFromLeader(): Promise<InstallationFacts> {
    await this.send([[PROBE, {}]]);
    return this.read();
  }

  write(change: InstallationChange): Promise<void> {
    return this.send(entriesOf(change));
  }

  /** Rises whenever a process leaves or is removed, and when the topic may have lost such a record. */
  get departures(): number {
    return this.departed;
  }

  /** Whether a process has registered after the last roll call, as of the last `read`. */
  hasAnswered(id: string): boolean {
    return this.offsetOf(PROCESS + id) > this.offsetOf(ROLL_CALL);
  }

  /**
   * Asks all processes to register again, and removes those that do not within 10 s.
   * @returns the facts, with only the processes that run
   */
  async callRoll(): Promise<InstallationFacts> {
    await this.read();
    const calledAt = this.follower.nextOffset;
    await this.send([[ROLL_CALL, {}]]);
    const until = performance.now() + ANSWER_WITHIN_MS;
    for (;;) {
      const facts = await this.read();
      const ids = [...facts.processes.keys()];
      const silent = ids.filter((id) => this.offsetOf(PROCESS + id) < calledAt);
      if (silent.length === 0) return facts;
      if (performance.now() > until) {
        await this.write({ processes: new Map(silent.map((id) => [id, null])) });
        return this.read();
      }
      await sleep(POLL_MS, this.stopping.signal);
    }
  }

  stop(): void {
    this.stopping.abort();
    this.follower.stop();
  }

  private async send(entries: readonly Entry[]): Promise<void> {
    if (entries.length === 0) return;
    const records = entries.map(([name, content]) =>
      keyedRecord(name, content === null ? null : JSON.stringify(content)),
    );
    await new RecordSender(this.log.publisher).send([{ topic: this.topic, records }]);
  }

  private offsetOf(name: string): number {
    return this.records.get(name)?.offset ?? -1;
  }

  private take({ offset, key, value }: LogRecord): void {
    const name = String(key);
    if (value === null && name.startsWith(PROCESS)) this.departed += 1;
    if (value === null) this.records.delete(name);
    else {
      const content = parseValue(this.topic, value);
      assertFits(this.topic, schemaOf(name), content);
      this.records.set(name, { offset, content });
    }
    this.listener.onChange?.();
  }

  private reset(): void {
    this.records.clear();
    this.departed += 1;
    this.topics.forget([this.topic]);
    this.listener.onChange?.();
  }

  private facts(): InstallationFacts {
    const homes = new Map<string, Home>();
    for (const [name, { content }] of this.records)
      if (schemaOf(name) === homeSchema) homes.set(name, content as Home);
    const stored = this.records.get(KEYS)?.content as s.Infer<typeof keysSchema> | undefined;
    const keys = stored && {
      needed: [stored.fingerprint, ...stored.others],
      retired: stored.retired,
    };
    const soleKey = this.records.get(SOLE_KEY)?.content as SoleKey | undefined;
    const tokenSalt = this.records.get(TOKEN_SALT)?.content as string | undefined;
    return {
      keys,
      soleKey,
      tokenSalt,
      homes,
      processes: this.allWith<RegisteredProcess>(PROCESS),
      heartbeats: this.allWith<Heartbeat>(HEARTBEAT),
      databaseRestores: this.allWith<string>(DATABASE_RESTORE),
      ...this.history(),
    };
  }

  /** The contents of the records whose keys have a prefix, by the rest of the key. */
  private allWith<Content>(prefix: string): ReadonlyMap<string, Content> {
    const found = new Map<string, Content>();
    for (const [name, { content }] of this.records)
      if (name.startsWith(prefix)) found.set(name.slice(prefix.length), content as Content);
    return found;
  }

  private history(): Pick<InstallationFacts, 'marks' | 'restores' | 'restoreNames' | 'moved'> {
    const marks = new Map<string, { offset: number; epochs: ClusterEpochs }>();
    const restores: KafkaRestore[] = [];
    const restoreNames: string[] = [];
    const moved: MovedPartition[] = [];
    // Each restore has a key of its own, so they come in the order of their offsets.
    for (const [key, { offset, content }] of this.records) {
      if (key.startsWith(MARK))
        marks.set(key.slice(MARK.length), { offset, epochs: content as ClusterEpochs });
      if (key.startsWith(MOVED)) moved.push(content as MovedPartition);
      if (!key.startsWith(RESTORE)) continue;
      const { follows, name, ...restore } = content as RestoreRecord;
      if (follows >= (restores.at(-1)?.shift ?? 0)) restores.push(restore);
      if (name !== undefined) restoreNames.push(name);
    }
    return { marks, restores, restoreNames, moved };
  }
}
