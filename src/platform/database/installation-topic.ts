import { retryUntilAborted } from '#common/async/back-off.js';
import { unlessAborted, within } from '#common/async/wait.js';
import { StartRefused } from '#common/config/start-refused.js';
import { messageOf } from '#common/errors/message-of.js';
import * as s from '#common/json/schema.js';
import type { LogRecord } from '#kafka/client/event-log.js';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import type { ClusterOptions } from '#kafka/client/network/connection-options.js';
import { allContracts } from '#kafka/contracts/index.js';
import { InternalTopics } from '#kafka/transport/connection/internal-topics.js';
import { RecordSender } from '#kafka/transport/connection/record-sender.js';
import { PartitionFollower } from '#kafka/transport/follow/partition-follower.js';
import { InternalTopicMisshapen } from '#kafka/transport/transport.errors.js';
import { assertFits, parseValue } from '#kafka/transport/wire/contract-schemas.js';
import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import type { PlatformLog } from '../supervised-process.js';
import type { Home } from './module-homes.js';

const RESPONSE_WITHIN_MS = 60_000;
const KEY = 'encryption-key';
const keySchema = s.object({ fingerprint: s.string() });
const homeSchema = s.object({ place: s.string(), database: s.string(), left: s.array(s.string()) });

/** The facts that all processes must agree on, although they may share no database. */
export interface InstallationFacts {
  /** Of the encryption key. */
  fingerprint?: string;
  /** By module. */
  readonly homes: Map<string, Home>;
}

function take(facts: InstallationFacts, { topic, key, value }: LogRecord): void {
  const name = String(key);
  const content = parseValue(topic, value);
  assertFits(topic, name === KEY ? keySchema : homeSchema, content);
  if (name === KEY) facts.fingerprint = (content as s.Infer<typeof keySchema>).fingerprint;
  else facts.homes.set(name, content as Home);
}

/**
 * The compacted topic with the `InstallationFacts`, over connections of its own. Each method waits
 * up to a minute for Kafka, and then throws StartRefused.
 */
export class InstallationTopic {
  private readonly kafka: KafkaEventLog;
  private readonly topics: InternalTopics;
  private readonly names: TopicNames;

  /** @param stopping ends all waiting */
  constructor(
    options: ClusterOptions & { readonly prefix: string },
    private readonly log: PlatformLog,
    private readonly stopping: AbortSignal,
  ) {
    this.kafka = new KafkaEventLog({ ...options, readsUncommitted: true });
    this.topics = new InternalTopics(this.kafka.admin);
    this.names = new TopicNames(options.prefix);
  }

  /** Creates the topic if it is missing. Logs and skips records that it cannot read. */
  read(): Promise<InstallationFacts> {
    const topic = this.names.installation();
    return this.patiently(async (signal) => {
      await this.topics.ensure(new Map([[topic, 'state']]));
      const facts: InstallationFacts = { homes: new Map() };
      const follower = new PartitionFollower(this.kafka, {
        topic,
        partition: 0,
        from: 'earliest',
        onRecord: (record) => take(facts, record),
        onUnreadable: (end) => this.log.warn(`${topic} is unreadable before offset ${end}.`),
      });
      signal.throwIfAborted();
      signal.addEventListener('abort', () => follower.stop());
      follower.start();
      await follower.caughtUp().finally(() => follower.stop());
      return facts;
    });
  }

  /** Replaces the given facts, and leaves the others. */
  async write({ fingerprint, homes }: InstallationFacts): Promise<void> {
    const entries = [...homes, ...(fingerprint ? [[KEY, { fingerprint }] as const] : [])];
    if (entries.length === 0) return;
    const records = entries.map(([name, content]) => {
      const key = Buffer.from(name);
      return { key, value: Buffer.from(JSON.stringify(content)), headers: [], partitionBy: key };
    });
    const sender = new RecordSender(this.kafka.publisher);
    await this.patiently(() => sender.send([{ topic: this.names.installation(), records }]));
  }

  /** Those of the modules whose state topics have ever had a record. */
  publishersAmong(modules: readonly string[]): Promise<readonly string[]> {
    const { admin } = this.kafka;
    const states = allContracts.filter(
      ({ kind, owner }) => kind === 'state' && modules.includes(owner),
    );
    return this.patiently(async () => {
      const found: string[] = [];
      for (const state of states) {
        const topic = this.names.of(state);
        if ((await admin.describeTopic(topic)) === undefined) continue;
        if ((await admin.offsets(topic, 'latest')).get(0)) found.push(state.owner);
      }
      return found;
    });
  }

  close(): Promise<void> {
    return this.kafka.close();
  }

  private async patiently<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const ended = new AbortController();
    const signal = AbortSignal.any([ended.signal, this.stopping]);
    let result!: T;
    let reason = '';
    const attempts = retryUntilAborted(
      signal,
      async () => {
        result = await work(signal);
      },
      (error, failures) => {
        if (error instanceof InternalTopicMisshapen) throw new StartRefused(error.message);
        reason = ` (${messageOf(error)})`;
        if (failures === 1 && !signal.aborted)
          this.log.warn(`Cannot get ${this.names.installation()} yet${reason}`);
      },
    );
    // A silent broker can hold one attempt for longer than a process may take to stop.
    await within(RESPONSE_WITHIN_MS, unlessAborted(attempts, this.stopping), () => {
      return new StartRefused(
        `Kafka did not serve ${this.names.installation()} within ${RESPONSE_WITHIN_MS / 1_000} s${reason}. Check KAFKA_BROKERS, KAFKA_SSL and the KAFKA_SASL_ variables.`,
      );
    }).finally(() => ended.abort());
    this.stopping.throwIfAborted();
    return result;
  }
}
