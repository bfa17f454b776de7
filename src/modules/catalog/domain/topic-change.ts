import type { TopicInput } from '#model/topics/topic-state.js';
import {
  PartitionsCannotShrink,
  ReorderNotAllowed,
  ReplicationFixed,
  TopicNotManaged,
} from './catalog.errors.js';
import { schemaSettings } from './schema-settings.js';
import { segmentBytesFor, segmentConfigs, segmentMsFor } from './segments.js';
import {
  DEFAULT_MAX_EVENT_BYTES,
  DEFAULT_PARTITIONS,
  type KafkaFacts,
  type Topic,
} from './topic.js';

/** Kafka's overhead for a batch with a single event, with room for many small headers. */
const RECORD_OVERHEAD_BYTES = 48_588;
/** Kafka's default of max.message.bytes. A lower value would make batches small. */
const MIN_MESSAGE_BYTES = DEFAULT_MAX_EVENT_BYTES + RECORD_OVERHEAD_BYTES;

/** A change of a topic in Kafka. */
export interface KafkaChange {
  /** New total number of partitions. */
  readonly partitions?: number;
  readonly configs: Readonly<Record<string, string>>;
}

const retentionConfigs = (input: {
  readonly retentionSeconds?: number | null;
  readonly retentionBytes?: number | null;
}): Record<string, string> => {
  const configs: Record<string, string> = {};
  const { retentionSeconds, retentionBytes } = input;
  if (typeof retentionSeconds === 'number')
    configs['retention.ms'] = String(retentionSeconds < 0 ? -1 : retentionSeconds * 1000);
  if (typeof retentionBytes === 'number') configs['retention.bytes'] = String(retentionBytes);
  return configs;
};

const messageBytesFor = (maxEventBytes: number, atLeast: number): number =>
  Math.max(atLeast, maxEventBytes + RECORD_OVERHEAD_BYTES);

/**
 * Kafka configs of a new topic. They override the broker's defaults on which publishing depends: a
 * compacted topic would reject events without a key.
 */
export const configsOfNew = (topic: Topic): Readonly<Record<string, string>> => {
  const { retentionSeconds, retentionBytes } = topic;
  const maxMessageBytes = messageBytesFor(topic.maxEventBytes, MIN_MESSAGE_BYTES);
  return {
    'cleanup.policy': 'delete',
    'max.message.bytes': String(maxMessageBytes),
    ...retentionConfigs(topic),
    ...(retentionSeconds !== null && { 'segment.ms': String(segmentMsFor(retentionSeconds)) }),
    ...(retentionBytes !== null && {
      'segment.bytes': String(segmentBytesFor(retentionBytes, maxMessageBytes)),
    }),
  };
};

/** The settings of a new topic. */
export const newTopicSettings = (input: TopicInput) => ({
  partitions: input.partitions ?? DEFAULT_PARTITIONS,
  replicationFactor: input.replicationFactor ?? null,
  retentionSeconds: input.retentionSeconds ?? null,
  retentionBytes: input.retentionBytes ?? null,
  ...schemaSettings(input),
  requireTenant: input.requireTenant ?? false,
  openToTenants: input.openToTenants ?? false,
  portal: input.portal ?? false,
  customerTransform: input.customerTransform ?? null,
  decode: input.decode ?? 'none',
  cloudEventsHeaders: input.cloudEventsHeaders ?? 'check',
  tenantFrom: input.tenantFrom ?? null,
  typeFrom: input.typeFrom ?? null,
  maxEventBytes: input.maxEventBytes ?? DEFAULT_MAX_EVENT_BYTES,
  deduplicationSeconds: input.deduplicationSeconds ?? 0,
});

const kafkaSettings = [
  'partitions',
  'replicationFactor',
  'retentionSeconds',
  'retentionBytes',
] as const;

/** The facts of a topic after Kafka has made the change that a request asks for. */
export const factsAfter = (facts: KafkaFacts, input: TopicInput): KafkaFacts => ({
  ...facts,
  ...Object.fromEntries(kafkaSettings.map((field) => [field, input[field] ?? facts[field]])),
});

/** The names of the fields in which two states of a topic differ, as REST has them. */
export const changedFields = (before: Topic, after: Topic): readonly string[] =>
  (Object.keys(before) as (keyof Topic)[])
    .filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]))
    .map((name) => (name === 'missing' ? 'status' : name));

/** Whether a change affects the events that Kafka has or will have. */
export const changesKafka = (before: Topic, after: Topic): boolean =>
  before.missing || kafkaSettings.some((field) => before[field] !== after[field]);

/**
 * Requires that a request does not change an adopted topic in Kafka.
 * @throws TopicNotManaged
 */
export const requireSameInKafka = (name: string, input: TopicInput, facts: KafkaFacts): void => {
  for (const field of kafkaSettings)
    if (input[field] !== undefined && input[field] !== facts[field])
      throw new TopicNotManaged(
        `Millrace adopted "${name}" and does not change it in Kafka, where its ${field} is ${facts[field]}.`,
        { topic: name, field, inKafka: facts[field] },
      );
};

const requireGrowth = (name: string, wanted: number, input: TopicInput, now: number): void => {
  const details = { topic: name, partitions: now, wanted };
  if (wanted < now)
    throw new PartitionsCannotShrink(
      `"${name}" has ${now} partitions. Kafka cannot remove partitions.`,
      details,
    );
  if (wanted > now && input.allowReorder !== true)
    throw new ReorderNotAllowed(
      `"${name}" has ${now} partitions. Adding more breaks the order by key between older and newer events, so a debounced key can end with its older event. Confirm this with "allowReorder": true.`,
      details,
    );
};

/**
 * Converts a change of a managed topic to a change in Kafka.
 * @throws PartitionsCannotShrink, ReorderNotAllowed, ReplicationFixed
 */
export const planKafkaChange = (
  name: string,
  input: TopicInput,
  facts: KafkaFacts,
  maxEventBytes: number,
): KafkaChange => {
  const { partitions = facts.partitions, replicationFactor = facts.replicationFactor } = input;
  if (replicationFactor !== facts.replicationFactor)
    throw new ReplicationFixed(
      `"${name}" has replication factor ${facts.replicationFactor}, which cannot change after a topic is created.`,
      { topic: name, replicationFactor: facts.replicationFactor },
    );
  requireGrowth(name, partitions, input, facts.partitions);
  const { retentionSeconds = facts.retentionSeconds, retentionBytes = facts.retentionBytes } =
    input;
  const maxMessageBytes = messageBytesFor(maxEventBytes, facts.maxMessageBytes);
  const changed = {
    retentionSeconds: retentionSeconds === facts.retentionSeconds ? null : retentionSeconds,
    retentionBytes: retentionBytes === facts.retentionBytes ? null : retentionBytes,
  };
  return {
    ...(partitions > facts.partitions ? { partitions } : {}),
    configs: {
      ...retentionConfigs(changed),
      ...(maxMessageBytes > facts.maxMessageBytes && {
        'max.message.bytes': String(maxMessageBytes),
      }),
      ...segmentConfigs(facts, { retentionSeconds, retentionBytes, maxMessageBytes }),
    },
  };
};

/**
 * Whether a topic in Kafka matches the intent to create it. Otherwise, another program has created
 * a topic with the same name.
 */
export const isAsIntended = (intent: Topic, facts: KafkaFacts): boolean =>
  facts.partitions === intent.partitions &&
  facts.maxMessageBytes === messageBytesFor(intent.maxEventBytes, MIN_MESSAGE_BYTES) &&
  (intent.replicationFactor ?? facts.replicationFactor) === facts.replicationFactor &&
  (intent.retentionSeconds ?? facts.retentionSeconds) === facts.retentionSeconds &&
  (intent.retentionBytes ?? facts.retentionBytes) === facts.retentionBytes;
