import { RecordsError } from '@millrace/kafka-protocol/records/records.errors.js';
import type { ConfigRules, Configs } from '#kafka/client/admin/config-fallback.js';
import { retrying } from '#kafka/client/cluster/retrying.js';
import type { TopicDescription } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { UnreadableBatch } from '#kafka/client/protocol/unreadable-batch.js';
import { USUAL_BYTES } from '#kafka/transport/connection/internal-topics.js';
import { partitionName } from '#model/log/cluster-info.js';
import { MigrationFailed } from '../migrate.errors.js';
import type { KafkaSide } from './kafka-side.js';
import { survey, type Survey } from './survey.js';

const UNLIMITED = '9223372036854775807';
/** After its start, the embedded broker needs a second to abort overdue transactions. */
const ABORTED_WITHIN_MS = 3_000;

/** With these, Kafka neither changes nor removes a record. */
const WHILE_COPYING: Configs = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'compression.type': 'producer',
  'message.timestamp.type': 'CreateTime',
};
/** With these, Kafka takes records of any time. Each version knows only some of them. */
const ANY_TIME: Configs = {
  'message.timestamp.before.max.ms': UNLIMITED,
  'message.timestamp.after.max.ms': UNLIMITED,
  // Before Kafka 3.6.
  'message.timestamp.difference.max.ms': UNLIMITED,
};

const sameFor = (names: readonly string[], text: string) =>
  Object.fromEntries(names.map((name) => [name, text]));

/** The configs that a copy can do without. @param prefix that of the internal topics */
export const copyRules = (prefix: string): ConfigRules => ({
  // An event topic keeps its limit, because its publishers depend on it.
  least: (topic, { 'max.message.bytes': bytes = '' }) => ({
    'max.message.bytes': topic.startsWith(prefix) ? String(USUAL_BYTES) : bytes,
  }),
  preferred: {
    'max.message.bytes':
      'Messages between modules are limited to 1 MiB, and the move stops at a larger one.',
    ...sameFor(
      ['segment.ms', 'segment.bytes', 'max.compaction.lag.ms'],
      'Old records can stay longer in the copies.',
    ),
    ...sameFor(Object.keys(ANY_TIME), 'The move stops at a record whose time Kafka rejects.'),
    'delete.retention.ms':
      "Your consumers of compacted topics must read a deletion within Kafka's default time.",
  },
});

/** A topic of the source, and the configs of its copy. */
export interface TopicPlan {
  readonly topic: TopicDescription;
  readonly partitions: readonly Survey[];
  readonly whileCopying: Configs;
  /** Includes defaults of the source, because those of the target may expire records sooner. */
  readonly afterwards: Configs;
}

async function assertNoTransaction({ admin }: KafkaSide, name: string): Promise<void> {
  const stable = await admin.offsets(name, 'latest');
  const ends = await admin.offsets(name, 'highWatermark');
  if ([...ends].every(([partition, end]) => stable.get(partition) === end)) return;
  throw new LogUnavailable(
    `A producer has left a transaction open in the topic "${name}". Let it finish, or wait for its timeout of at most 15 minutes.`,
  );
}

/**
 * Reads a whole topic of the source.
 * @param known the configs that a topic of the target has
 * @throws MigrationFailed, LogUnavailable
 */
export async function planTopic(
  source: KafkaSide,
  topic: TopicDescription,
  known: Configs,
  report: (partition: string, soFar: number) => void,
): Promise<TopicPlan> {
  await retrying(() => assertNoTransaction(source, topic.name), ABORTED_WITHIN_MS);
  const partitions: Survey[] = [];
  for (const { partition } of topic.partitions) {
    const address = { topic: topic.name, topicId: topic.id, partition };
    const onBytes = (bytes: number) => report(partitionName(address), bytes);
    try {
      partitions.push(await survey(source, address, { onBytes }));
    } catch (error) {
      if (!(error instanceof UnreadableBatch || error instanceof RecordsError)) throw error;
      const reason = error instanceof UnreadableBatch ? error.reason : error.message;
      throw new MigrationFailed(
        `${partitionName(address)} has damaged records: ${reason}. Delete them, or let them expire.`,
      );
    }
  }
  const own = await source.admin.ownTopicConfigs(topic.name);
  const effective = await source.admin.topicConfigs(topic.name);
  // With room for a batch's header, and for a compression that does not pay.
  const sizes = partitions.map(({ largestBytes }) => Math.ceil(largestBytes * 1.001));
  const whileCopying = {
    ...own,
    ...WHILE_COPYING,
    ...Object.fromEntries(Object.entries(ANY_TIME).filter(([name]) => name in known)),
    'max.message.bytes': String(Math.max(USUAL_BYTES, ...sizes)),
  };
  const afterwards = Object.entries(effective).filter(([name]) => name in whileCopying);
  return { topic, partitions, whileCopying, afterwards: Object.fromEntries(afterwards) };
}
