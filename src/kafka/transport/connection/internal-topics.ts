import { Logger } from '@nestjs/common';

import {
  ConfigFallback,
  isRefusal,
  type ConfigRules,
  type Configs,
} from '#kafka/client/admin/config-fallback.js';
import { retrying } from '#kafka/client/cluster/retrying.js';
import type { LogAdmin } from '#kafka/client/event-log.js';
import { LogForbidden, LogRequestInvalid, LogTopicExists } from '#kafka/client/log.errors.js';
import type { EventContract, RequestContract } from '#kafka/contracts/contract.js';
import { MIB } from '#lib/quota/units.js';
import { DAY_MS, HOUR_MS } from '#lib/time/units.js';
import { InternalTopicMisshapen, InternalTopicRefused } from '../transport.errors.js';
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
  | 'announcements'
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

/** The default limit of Kafka's clients and brokers. */
export const USUAL_BYTES = 1_048_588;
/** The size limit of a partition of requests or replies. Its readers are seldom a second behind. */
const PASSING_BYTES = 64 * MIB;
/** A broker answers changes one by one, so more of them would wait until they time out. */
const TOPICS_AT_ONCE = 16;
/** For this long, a start repeats a creation that Kafka cannot serve yet. */
const RETRY_WITHIN_MS = 10_000;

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

/** Only `cleanup.policy` and records of the usual size are required. */
const rules: ConfigRules = {
  least: () => ({ 'max.message.bytes': String(USUAL_BYTES) }),
  preferred: {
    // First, because a policy may refuse each topic that lacks a retention.
    'retention.ms':
      "Kafka's default retention applies: commands with their API keys can stay longer, and domain events and the modules' dead letters can expire sooner.",
    'retention.bytes':
      "Kafka's default size limit applies: requests and replies can take more disk, and unread commands and domain events can be deleted for size.",
    'segment.ms':
      'Commands with their API keys, and replies with their events, can stay in Kafka much longer than an hour.',
    'segment.bytes':
      "Requests, replies and attempts can exceed their size limit by a segment of Kafka's default size.",
    'delete.retention.ms':
      "If Kafka's default is short, a process that reads state slowly is not ready until the owning module has published that state again.",
    'max.compaction.lag.ms':
      'The former state of a changed or deleted entity can stay in Kafka longer than an hour.',
    'max.message.bytes':
      'Messages between modules can be limited to 1 MiB, and with them scheduled events and those of sources and SQS clients.',
    'message.timestamp.type':
      "A sender's wrong clock can make its commands expire early, or stay in Kafka longer than an hour.",
    'compression.type':
      'If Kafka compresses by default, your programs need that codec to read replies and domain events.',
  },
};

const configsOf: Readonly<Record<TopicPurpose, Configs>> = {
  // The lag removes superseded state soon (KIP-354), together with `Reconciliation.rollSegments`.
  state: { ...compacted, 'max.compaction.lag.ms': String(HOUR_MS / 4) },
  installation: compacted,
  events: keptFor(7 * DAY_MS, USUAL_BYTES),
  requests: passing(USUAL_BYTES),
  // The largest body of a publish request has 16 MiB.
  'requests-with-events': passing(17 * MIB),
  // Commands never go for size: a sender that waits for no reply would not notice the loss.
  commands: keptFor(HOUR_MS, USUAL_BYTES),
  'management-commands': keptFor(HOUR_MS, USUAL_BYTES),
  broadcasts: passing(USUAL_BYTES),
  announcements: passing(USUAL_BYTES),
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
  requests: 1,
  'requests-with-events': 1,
  commands: 3,
  'management-commands': 1,
};

/** A start goes on if Kafka refuses these, so that a full quota does not stop what has worked. */
const dispensable: ReadonlySet<TopicPurpose> = new Set(['dead-letters', 'announcements']);

/** The number of partitions of a new topic. */
export const partitionsFor = (purpose: TopicPurpose): number => partitionsOf[purpose] ?? 1;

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

/** How `InternalTopics` works. */
export interface InternalTopicsOptions {
  /** Gets the warnings about configs. Default: the log. */
  readonly warn?: (text: string) => void;
  /** Whether Kafka only checks what `ensure` would do. */
  readonly validateOnly?: boolean;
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
  private readonly needed = new Map<string, TopicPurpose>();
  private readonly fallback: ConfigFallback;
  private readonly warn: (text: string) => void;
  private readonly validateOnly: boolean;

  constructor(
    private readonly admin: LogAdmin,
    options: InternalTopicsOptions = {},
  ) {
    this.warn = options.warn ?? ((text) => this.logger.warn(text));
    this.validateOnly = options.validateOnly ?? false;
    this.fallback = new ConfigFallback(admin, rules, this.warn);
  }

  /**
   * Resolves when all topics exist. It asks Kafka only about unknown ones. @throws
   * InternalTopicMisshapen, InternalTopicRefused
   */
  ensure(topics: ReadonlyMap<string, TopicPurpose>): Promise<void> {
    if ([...topics.keys()].every((topic) => this.known.has(topic))) return Promise.resolve();
    for (const [topic, purpose] of topics)
      if (!dispensable.has(purpose)) this.needed.set(topic, purpose);
    return this.serially(() => this.ensureNow(topics));
  }

  /** Waits for the topics that `ensure` was called with so far. @throws InternalTopicRefused */
  async assertNoneRefused(): Promise<void> {
    try {
      await retrying(() => this.ensure(this.needed), RETRY_WITHIN_MS);
    } catch (error) {
      // The callers of `ensure` retry after other errors, and /readyz reports those.
      if (error instanceof InternalTopicRefused) throw error;
    }
  }

  /**
   * Like `ensure`, but does not wait for other callers. After a first start, those create dozens of
   * topics, and a slow disk makes that take longer than a request may wait.
   */
  async ensureNow(topics: ReadonlyMap<string, TopicPurpose>): Promise<void> {
    const missing = [...topics].filter(([topic]) => !this.known.has(topic));
    if (missing.length === 0) return;
    const existing = new Set(await this.admin.listTopics());
    const limit = pLimit(TOPICS_AT_ONCE);
    await Promise.all(
      missing.map(([topic, purpose]) =>
        limit(() =>
          existing.has(topic) ? this.check(topic, purpose) : this.create(topic, purpose),
        ),
      ),
    ).finally(() => limit.clearQueue());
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
      await this.fallback.setTopicConfigs(topic, Object.fromEntries(limits));
    } catch (error) {
      this.logger.warn(`${topic} may keep replies for long. Set its retention: ${String(error)}`);
    }
  }

  /** Call this after a failed send: somebody may have deleted a topic. */
  forget(topics: Iterable<string>): void {
    for (const topic of topics) this.known.delete(topic);
  }

  private async create(name: string, purpose: TopicPurpose): Promise<void> {
    const topic = { name, partitions: partitionsFor(purpose), configs: configsOf[purpose] };
    try {
      await (this.validateOnly
        ? this.fallback.validateTopic(topic)
        : this.fallback.createTopic(topic));
    } catch (error) {
      if (error instanceof LogTopicExists) return this.check(name, purpose);
      if (!isRefusal(error)) throw error;
      throw new InternalTopicRefused(
        `${error.message} Change Kafka's topic policy, or raise its quota. Millrace needs up to 70 topics with 78 partitions, or 44 with MILLRACE_KAFKA_COMMANDS=false, and this one with cleanup.policy=${topic.configs['cleanup.policy']} and max.message.bytes=${USUAL_BYTES}. See "Hosted Kafka" in docs/reference/kafka-cluster.md.`,
      );
    }
  }

  private async check(topic: string, purpose: TopicPurpose): Promise<void> {
    const { admin, validateOnly } = this;
    if (partitionsOf[purpose] === undefined) await assertOnePartition(admin, topic);
    const wanted = configsOf[purpose];
    const isCompacted = wanted['cleanup.policy'] === 'compact';
    const own = await admin.ownTopicConfigs(topic);
    if (isCompacted) assertCompacted(topic, own['cleanup.policy'] ?? 'compact');
    const open = Object.fromEntries(Object.entries(wanted).filter(([name]) => !(name in own)));
    try {
      await this.fallback.setTopicConfigs(topic, open, { validateOnly });
    } catch (error) {
      // Apart from compaction, most brokers' defaults work too. So missing permissions are no error.
      if (isCompacted && 'cleanup.policy' in open) {
        if (!(error instanceof LogRequestInvalid || error instanceof LogForbidden)) throw error;
        assertCompacted(topic, (await admin.topicConfigs(topic))['cleanup.policy'] ?? 'delete');
      }
      this.warn(`${topic} does not get ${JSON.stringify(open)}: ${String(error)}`);
    }
  }
}
