import type {
  EpochEnd,
  LogAdmin,
  PartitionDescription,
  TopicDescription,
} from '#kafka/client/event-log.js';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { KafkaSettings, MovedPartition } from '#lib/config/kafka.config.js';
import { InstallationTopic } from '../database/installation-topic.js';
import type { PlatformLog } from '../supervised-process.js';

/** The epochs of a partition, oldest first. Kafka names only one for each question. */
async function epochsOf(
  admin: LogAdmin,
  topic: string,
  { partition, leaderEpoch }: PartitionDescription,
): Promise<readonly EpochEnd[]> {
  const ends: EpochEnd[] = [];
  for (let asked = leaderEpoch; asked >= 0;) {
    const end = await admin.epochEnd(topic, partition, asked);
    if (end === undefined) throw new LogUnavailable(`${topic}/${partition} has no epoch ${asked}.`);
    // Only the present epoch can be empty. All epochs before the log's first one end alike.
    if (ends.length > 1 && end.endOffset === ends[0]!.endOffset) break;
    ends.unshift(end);
    asked = end.leaderEpoch - 1;
  }
  return ends;
}

async function describeMove(
  { name, id: formerId, partitions }: TopicDescription,
  from: LogAdmin,
  to: LogAdmin,
): Promise<readonly MovedPartition[]> {
  const copy = await to.describeTopic(name);
  return Promise.all(
    partitions.map(async (original) => {
      const { partition } = original;
      const copiedIn = copy?.partitions[partition]?.leaderEpoch ?? -1;
      if (copy === undefined || copiedIn < 0)
        throw new LogUnavailable(`The copy of ${name}/${partition} is not available.`);
      const formerEpochs = await epochsOf(from, name, original);
      return { topicId: copy.id, formerId, partition, formerEpochs, copiedIn };
    }),
  );
}

/**
 * Stores the source's topic ids and leader epochs in the target's topic `installation`, so that
 * every position from before the move stays valid
 * (docs/design/kafka-client.md#a-log-that-has-moved). Call it after all topics are copied with
 * their offsets. It can be repeated until Millrace starts on the target.
 * @throws StartRefused if a Kafka fails for a minute
 */
export async function keepIdentity(
  source: KafkaSettings,
  target: KafkaSettings,
  log: PlatformLog,
  stopping: AbortSignal,
): Promise<void> {
  const former = new InstallationTopic(source, log, stopping);
  const { restores, moved } = await former.read().finally(() => former.close());
  // Positions hold the ids and epochs that the client has shown, which may differ from the broker's.
  const from = new KafkaEventLog({ ...source, restores, moved });
  const to = new KafkaEventLog({ ...target, restores: [], moved: [] });
  const installation = new InstallationTopic(target, log, stopping);
  try {
    for (const topic of await installation.patiently(() => from.describeTopics())) {
      const described = installation.patiently(() => describeMove(topic, from.admin, to.admin));
      await installation.write({ moved: await described });
    }
  } finally {
    await Promise.all([from.close(), to.close(), installation.close()]);
  }
}
