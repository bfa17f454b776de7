import { Logger } from '@nestjs/common';

import type { LogAdmin } from '#kafka/client/event-log.js';
import { LogRequestInvalid, LogTopicExists } from '#kafka/client/log.errors.js';
import type { EventContract, RequestContract } from '#kafka/contracts/contract.js';
import { InternalTopicMisshapen } from '../transport.errors.js';
import { sharesTopic } from '../wire/topic-names.js';
import pLimit from 'p-limit';

/** The purpose of a topic between modules, which decides its partitions and retention. */
export type TopicPurpose =
  | 'state'
  | 'installation'
  | 'events'
  | 'requests'
  | 'requests-with-events'
  | 'commands'
  | 'management-commands'
  | 'broadcasts'
  | 'replies'
  | 'dead-letters'
  | 'reports';

/** The purpose of the topic that carries an event or a request. */
export function purposeOf(
  contract: EventContract<unknown> | RequestContract<unknown, unknown>,
): TopicPurpose {
  if (contract.kind === 'event') return 'events';
  if (contract.broadcast) return 'broadcasts';
  if (contract.carriesEvents) return 'requests-with-events';
  if (sharesTopic(contract)) return 'requests';
  return contract.partitions === 3 ? 'commands' : 'management-commands';
}

type Configs = Readonly<Record<string, string>>;

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const MIB = 1024 * 1024;
/** The default limit of Kafka's clients and brokers. */
const USUAL_BYTES = 1_048_588;
/** The size limit of a partition of requests or replies. Its readers are seldom a second behind. */
const PASSING_BYTES = 64 * MIB;

/**
 * Millrace sets these on all its topics, because a broker's defaults may differ. The broker's clock
 * sets the timestamps: a record from the future would never expire.
 */
const always = {
  'compression.type': 'producer',
  'message.timestamp.type': 'LogAppendTime',
  'segment.bytes': String(64 * MIB),
};

/**
 * Configs for records that expire, with a limit on each one's size. Kafka deletes only whole
 * segments, and by default writes to one for seven days.
 */
const keptFor = (retentionMs: number, maxBytes: number): Configs => ({
  ...always,
  'cleanup.policy': 'delete',
  'retention.ms': String(retentionMs),
  'retention.bytes': '-1',
  'segment.ms': String(Math.min(retentionMs / 6, 6 * HOUR_MS)),
  'max.message.bytes': String(maxBytes),
});

/** Configs for records whose loss is only a timeout for a waiting caller, so they may go for size. */
const passing = (maxBytes: number): Configs => ({
  ...keptFor(HOUR_MS, maxBytes),
  'retention.bytes': String(PASSING_BYTES),
});

const compacted: Configs = {
  ...always,
  'cleanup.policy': 'compact',
  // A slow reader must still find a deletion when it gets there.
  'delete.retention.ms': String(DAY_MS),
  'max.message.bytes': String(USUAL_BYTES),
};

/**
 * Removes superseded state soon (KIP-354), together with `Reconciliation.rollSegments`. It is set
 * apart from the other configs, because a hosted Kafka may refuse so short a time.
 */
const COMPACTION_LAG = { name: 'max.compaction.lag.ms', ms: HOUR_MS / 4 };

const configsOf: Readonly<Record<TopicPurpose, Configs>> = {
  state: compacted,
  installation: compacted,
  events: keptFor(7 * DAY_MS, USUAL_BYTES),
  requests: passing(USUAL_BYTES),
  // The largest body of a publish request has 16 MiB.
  'requests-with-events': passing(17 * MIB),
  // Commands never go for size: a sender that waits for no reply would not notice the loss.
  commands: keptFor(HOUR_MS, USUAL_BYTES),
  'management-commands': keptFor(HOUR_MS, USUAL_BYTES),
  broadcasts: passing(USUAL_BYTES),
  // A reply may contain an event, even in base64. Workers can receive the same ones without end.
  replies: passing(2 * MIB),
  // Larger than the original message, because it also contains the error.
  'dead-letters': keptFor(90 * DAY_MS, 2 * MIB),
  // Only a buffer for the time in which `activity` or Postgres is down.
  reports: { ...keptFor(DAY_MS, USUAL_BYTES), 'retention.bytes': String(256 * MIB) },
};

/**
 * The partitions of a new topic that a consumer group reads. An existing one may have any number.
 * All other topics are read in one sequence, and must have one.
 */
const partitionsOf: Readonly<Partial<Record<TopicPurpose, number>>> = {
  events: 1,
  requests: 3,
  'requests-with-events': 3,
  commands: 3,
  'management-commands': 1,
};

/** Millrace reads only the first partition, even if somebody else created the topic. */
async function assertOnePartition(admin: LogAdmin, topic: string): Promise<void> {
  const count = (await admin.describeTopic(topic))?.partitions.length ?? 1;
  if (count === 1) return;
  throw new InternalTopicMisshapen(
    `Kafka topic ${topic} has ${count} partitions but must have one, because Millrace reads it in one sequence. Delete it, or set another MILLRACE_KAFKA_PREFIX.`,
  );
}

/** A state topic with retention by age would lose entities that do not change. */
function assertCompacted(topic: string, policy: string): void {
  if (policy === configsOf.state['cleanup.policy']) return;
  throw new InternalTopicMisshapen(
    `Kafka topic ${topic} must have cleanup.policy=compact. Change it, or set another MILLRACE_KAFKA_PREFIX.`,
  );
}

/**
 * Creates missing topics of the installation, with the broker's default replication. An existing
 * topic must be usable. It keeps the configs that are set on it, and gets the missing ones.
 */
export class InternalTopics {
  private readonly logger = new Logger(InternalTopics.name);
  private readonly known = new Set<string>();
  /** Modules often need the same topics at once: one creates them, the others find them. */
  private readonly serially = pLimit(1);

  constructor(private readonly admin: LogAdmin) {}

  /**
   * Resolves when all topics exist. It asks Kafka only about unknown ones. @throws
   * InternalTopicMisshapen
   */
  ensure(topics: ReadonlyMap<string, TopicPurpose>): Promise<void> {
    if ([...topics.keys()].every((topic) => this.known.has(topic))) return Promise.resolve();
    return this.serially(() => this.ensureNow(topics));
  }

  /**
   * Like `ensure`, but does not wait for other callers. After a first start, those create dozens of
   * topics, and a slow disk makes that take longer than a request may wait.
   */
  async ensureNow(topics: ReadonlyMap<string, TopicPurpose>): Promise<void> {
    const missing = [...topics].filter(([topic]) => !this.known.has(topic));
    if (missing.length === 0) return;
    const existing = new Set(await this.admin.listTopics());
    await Promise.all(
      missing.map(([topic, purpose]) =>
        existing.has(topic) ? this.check(topic, purpose) : this.create(topic, purpose),
      ),
    );
    for (const [topic] of missing) this.known.add(topic);
  }

  /** Recreates a topic that somebody deleted. Never rejects: its users call this again. */
  async remake(topic: string, purpose: TopicPurpose): Promise<void> {
    this.forget([topic]);
    try {
      await this.ensure(new Map([[topic, purpose]]));
    } catch (error) {
      this.logger.warn(`${topic} cannot be recreated yet: ${String(error)}`);
    }
  }

  /**
   * Gives a caller's reply topic the retention of replies, unless it has another. A broker that
   * creates topics by itself would keep the events in them for days. Never rejects.
   */
  async limitRetention(topic: string): Promise<void> {
    try {
      const own = await this.admin.ownTopicConfigs(topic);
      const { replies } = configsOf;
      if ((own['retention.ms'] ?? replies['retention.ms']) !== replies['retention.ms']) return;
      const limits = Object.entries(replies).filter(
        ([name]) => /^(retention|segment)\./.test(name) && own[name] === undefined,
      );
      if (limits.length > 0) await this.admin.setTopicConfigs(topic, Object.fromEntries(limits));
    } catch (error) {
      this.logger.warn(`${topic} may keep replies for long. Set its retention: ${String(error)}`);
    }
  }

  /** Call this after a failed send: somebody may have deleted a topic. */
  forget(topics: Iterable<string>): void {
    for (const topic of topics) this.known.delete(topic);
  }

  private async create(topic: string, purpose: TopicPurpose): Promise<void> {
    try {
      await this.admin.createTopic({
        name: topic,
        partitions: partitionsOf[purpose] ?? 1,
        configs: configsOf[purpose],
      });
      if (purpose === 'state') await this.limitCompactionLag(topic);
    } catch (error) {
      if (error instanceof LogRequestInvalid && purpose === 'requests-with-events') {
        // A hosted Kafka may not allow large records. Then no event topic has them either.
        this.logger.warn(`${topic} is limited to records of 1 MiB: ${String(error)}`);
        return this.create(topic, 'requests');
      }
      if (!(error instanceof LogTopicExists)) throw error;
      await this.check(topic, purpose);
    }
  }

  private async check(topic: string, purpose: TopicPurpose): Promise<void> {
    if (partitionsOf[purpose] === undefined) await assertOnePartition(this.admin, topic);
    const wanted = configsOf[purpose];
    const own = await this.admin.ownTopicConfigs(topic);
    if (wanted === compacted) assertCompacted(topic, own['cleanup.policy'] ?? 'compact');
    const open = Object.entries(wanted).filter(([name]) => own[name] === undefined);
    if (open.length > 0) await this.set(topic, Object.fromEntries(open));
    if (purpose === 'state' && own[COMPACTION_LAG.name] === undefined)
      await this.limitCompactionLag(topic);
  }

  private limitCompactionLag(topic: string): Promise<void> {
    return this.set(topic, { [COMPACTION_LAG.name]: String(COMPACTION_LAG.ms) });
  }

  /** Most brokers' defaults work too, so missing permissions are no error. */
  private async set(topic: string, configs: Configs): Promise<void> {
    try {
      await this.admin.setTopicConfigs(topic, configs);
    } catch (error) {
      this.logger.warn(`${topic} does not get ${JSON.stringify(configs)}: ${String(error)}`);
    }
  }
}
