import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { LogTooOld, LogTopicGone } from '#kafka/client/log.errors.js';
import type { ClusterOptions } from '#kafka/client/network/connection-options.js';
import { wireIdOf } from '#kafka/client/protocol/fetch.js';
import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateContract } from '#kafka/contracts/contract.js';
import { allContracts } from '#kafka/contracts/index.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { InternalTopics } from '#kafka/transport/connection/internal-topics.js';
import { keyedRecord, RecordSender } from '#kafka/transport/connection/record-sender.js';
import {
  InstallationLog,
  type InstallationChange,
  type InstallationFacts,
} from '#kafka/transport/installation/installation-log.js';
import { InternalTopicMisshapen } from '#kafka/transport/transport.errors.js';
import { recordHeaders } from '#kafka/transport/wire/headers.js';
import { MessageSigner } from '#kafka/transport/wire/message-signer.js';
import { writeRefreshNote } from '#kafka/transport/wire/refresh-note.js';
import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import { retryUntilAborted } from '#lib/async/back-off.js';
import { unlessAborted, within } from '#lib/async/wait.js';
import type { ClusterEpochs } from '#lib/config/kafka.config.js';
import type { KeySettings } from '#lib/config/keys.config.js';
import { keyRingOf } from '#lib/encryption/key-ring.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { messageOf } from '#lib/errors/message-of.js';
import { kafkaGate, type Gate } from '../migrate/gates.js';
import type { PlatformLog } from '../supervised-process.js';
import { KafkaRefused } from './kafka-marks.js';

const RESPONSE_WITHIN_MS = 60_000;
/** No broker counts this far. The embedded one takes its epochs from the clock. */
const FIRST_CLOCK_EPOCH = 2 ** 20;

/** Which Kafka this is, and how far its leader epochs have come. */
export interface Leaders {
  /** Kafka's id of the topic `installation`. */
  readonly topicId: string;
  /** Whether a restore would repeat epochs. If not, `epochs` is empty. */
  readonly canRepeat: boolean;
  /** Sorted by topic id. */
  readonly epochs: ClusterEpochs;
  /** How many partitions Kafka has described. */
  readonly partitions: number;
}

/**
 * The compacted topic with the `InstallationFacts`, over connections of its own. Each method waits
 * up to a minute for Kafka, and then throws StartRefused.
 */
export class InstallationTopic {
  /** The same topic without that patience. */
  readonly records: InstallationLog;
  /** Closed while `millrace migrate` fills this Kafka. Has no patience. */
  readonly gate: Gate;
  private readonly kafka: KafkaEventLog;
  private readonly names: TopicNames;
  private readonly topics: InternalTopics;
  private hasAnswered = false;

  /** @param stopping ends all waiting */
  constructor(
    options: ClusterOptions & { readonly prefix: string },
    private readonly log: PlatformLog,
    private readonly stopping: AbortSignal,
    onChange?: () => void,
  ) {
    this.kafka = new KafkaEventLog({ ...options, readsUncommitted: true, restores: [], moved: [] });
    this.names = new TopicNames(options.prefix);
    this.gate = kafkaGate(this.kafka.admin, options.prefix);
    const topic = this.names.installation();
    // The state topics have the same configs, and the application warns of those.
    this.topics = new InternalTopics(this.kafka.admin, { warn: () => undefined });
    this.records = new InstallationLog(this.kafka, this.topics, topic, {
      onChange,
      onUnreadable: (end) => log.warn(`${topic} is unreadable before offset ${end}.`),
    });
  }

  exists(): Promise<boolean> {
    return this.patiently(() => this.kafka.admin.hasTopic(this.names.installation()));
  }

  /** Creates the topic if it is missing. Logs and skips records that it cannot read. */
  read(): Promise<InstallationFacts> {
    return this.patiently(() => this.records.read());
  }

  /** Replaces the given facts, and leaves the others. */
  write(change: InstallationChange): Promise<void> {
    return this.patiently(() => this.records.write(change));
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

  /** Makes the owners of keys and subscriptions suspend them, before any process uses one. */
  async noteRestore(keys: KeySettings): Promise<void> {
    const { admin, publisher } = this.kafka;
    const signer = new MessageSigner(...keyRingOf(keys));
    for (const contract of [keysState, subscriptionsState] as StateContract<unknown>[])
      await this.patiently(async () => {
        const topic = this.names.of(contract);
        await this.topics.ensure(new Map([[topic, 'state']]));
        // Beyond the note itself, so that it counts in an empty topic too.
        const offset = (await admin.offsets(topic, 'latest')).get(0)! + 1;
        const note = writeRefreshNote(contract, { kind: 'restored', offset }, signer);
        const record = keyedRecord(note.key, note.value, recordHeaders(note.headers));
        await new RecordSender(publisher).send([{ topic, records: [record] }]);
      });
  }

  /** Kafka's own epochs, without shifts. Has no patience. @throws LogTopicGone, LogUnavailable */
  async leaders(): Promise<Leaders> {
    const own = await this.kafka.admin.describeTopic(this.names.installation());
    if (own === undefined) throw new LogTopicGone(`${this.names.installation()} does not exist.`);
    const canRepeat = own.partitions.every(({ leaderEpoch }) => leaderEpoch < FIRST_CLOCK_EPOCH);
    const topics = canRepeat ? await this.kafka.describeTopics() : [];
    const epochs = topics
      .map(
        ({ id, partitions }) =>
          [wireIdOf(id), partitions.map(({ leaderEpoch }) => Math.max(0, leaderEpoch))] as const,
      )
      .filter(([, ofTopic]) => ofTopic.some((epoch) => epoch > 0))
      .sort(([one], [other]) => (one < other ? -1 : 1));
    const partitions = topics.reduce((sum, topic) => sum + topic.partitions.length, 0);
    return { topicId: own.id, canRepeat, epochs: Object.fromEntries(epochs), partitions };
  }

  /** Has no patience. @throws LogTopicGone, LogUnavailable */
  async endOffset(): Promise<number | undefined> {
    return (await this.kafka.admin.offsets(this.names.installation(), 'latest')).get(0);
  }

  close(): Promise<void> {
    this.records.stop();
    return this.kafka.close();
  }

  /** Repeats work on Kafka until it succeeds, or refuses that Kafka. */
  async patiently<T>(work: () => Promise<T>): Promise<T> {
    const ended = new AbortController();
    const signal = AbortSignal.any([ended.signal, this.stopping]);
    let result!: T;
    let reason = ' (a request is still unanswered)';
    const attempts = retryUntilAborted(
      signal,
      async () => {
        result = await work();
        this.hasAnswered = true;
      },
      (error, failures) => {
        if (error instanceof LogTooOld) throw new StartRefused(error.message);
        if (error instanceof KafkaRefused) throw error;
        if (error instanceof InternalTopicMisshapen) throw new StartRefused(error.message);
        reason = ` (${messageOf(error)})`;
        if (failures === 1 && !signal.aborted)
          this.log.warn(`Cannot get ${this.names.installation()} yet${reason}`);
      },
    );
    // A silent broker can hold one attempt for longer than a process may take to stop.
    await within(RESPONSE_WITHIN_MS, unlessAborted(attempts, this.stopping), () => {
      const advice = this.hasAnswered
        ? 'Kafka has answered earlier requests, so check its brokers and their logs.'
        : 'Check KAFKA_BROKERS, KAFKA_SSL and the KAFKA_SASL_ variables.';
      return new StartRefused(
        `Kafka did not serve ${this.names.installation()} within ${RESPONSE_WITHIN_MS / 1_000} s${reason}. ${advice}`,
      );
    }).finally(() => ended.abort());
    this.stopping.throwIfAborted();
    return result;
  }
}
