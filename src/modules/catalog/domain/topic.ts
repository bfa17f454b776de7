import * as s from '#lib/json/schema.js';
import {
  topicStateSchema,
  type AttributePlace,
  type CopiedHeaders,
  type CustomerTransform,
  type DecodeMode,
  type HeaderMode,
  type PortalBoundary,
  type TopicState,
} from '#model/topics/topic-state.js';
import { segmentMsFor } from './segments.js';

/** Default limit for the bytes of an event's key, headers and data. */
export const DEFAULT_MAX_EVENT_BYTES = 1_000_000;
export const DEFAULT_PARTITIONS = 4;

/**
 * `creating` and `deleting` are intents. They are stored before the change in Kafka, so that
 * Millrace can finish it after a crash. Callers see only `active` topics.
 */
export type TopicStatus = 'creating' | 'active' | 'deleting';

/** A topic's properties in Kafka. A retention of -1 means unlimited. */
export interface KafkaFacts {
  readonly kafkaTopicId: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly retentionSeconds: number;
  readonly retentionBytes: number;
  readonly maxMessageBytes: number;
  readonly segmentMs: number;
  /** Whether `segmentMs` is the broker's default, which a hosted Kafka may have changed. */
  readonly inheritsSegmentMs?: boolean;
  readonly segmentBytes: number;
}

/**
 * A topic in the catalog. Id, partitions, replication and retention are copies from Kafka, which
 * each read refreshes. During the creation, null means Kafka's default.
 */
export interface Topic extends Pick<
  TopicState,
  'attributesSince' | 'sampledAttributes' | 'schemasSince'
> {
  readonly uid: string;
  readonly name: string;
  readonly status: TopicStatus;
  readonly managed: boolean;
  /** Null until Kafka has created the topic. */
  readonly kafkaTopicId: string | null;
  readonly partitions: number;
  readonly replicationFactor: number | null;
  readonly retentionSeconds: number | null;
  readonly retentionBytes: number | null;
  readonly checkSchemas: boolean;
  readonly enforceSchemas: boolean;
  readonly requireSchemas: boolean;
  readonly requireTenant: boolean;
  readonly openToTenants: boolean;
  readonly portal: boolean;
  readonly portalBoundary?: PortalBoundary | null;
  readonly customerTransform: CustomerTransform | null;
  readonly decode: DecodeMode;
  readonly cloudEventsHeaders: HeaderMode;
  /** Only with `check`. */
  readonly copiedHeaders: CopiedHeaders | null;
  readonly tenantFrom: AttributePlace | null;
  readonly typeFrom: AttributePlace | null;
  readonly maxEventBytes: number;
  /** 0: repeated events are stored again. */
  readonly deduplicationSeconds: number;
  /** The topic was deleted in Kafka. */
  readonly missing: boolean;
  readonly version: number;
  /** See `Versioned`. */
  readonly hiddenChanges?: number;
  readonly createdAt: Date;
}

/** The published state of an active topic. */
export const topicStateOf = (topic: Topic): TopicState =>
  s.pick(topicStateSchema, {
    ...topic,
    kafkaTopicId: topic.kafkaTopicId ?? '',
    portalBoundary: topic.portalBoundary ?? null,
    attributesSince: topic.attributesSince ?? null,
    schemasSince: topic.schemasSince ?? null,
    sampledAttributes: topic.sampledAttributes ?? null,
    retentionSeconds: topic.retentionSeconds ?? undefined,
    retentionBytes: topic.retentionBytes ?? undefined,
    createdAt: topic.createdAt.toISOString(),
  });

/**
 * Whether Millrace has created a topic again, and crashed before it stored the new id. Its segments
 * show that, unless they are Kafka's default.
 */
const isOwnReplacement = (topic: Topic, facts: KafkaFacts): boolean =>
  facts.partitions === topic.partitions &&
  !facts.inheritsSegmentMs &&
  facts.segmentMs === segmentMsFor(facts.retentionSeconds) &&
  facts.segmentMs !== segmentMsFor(-1);

/**
 * Updates a topic with its current facts; undefined if Kafka does not have the topic. If another
 * program's topic has taken its name, it is no longer managed.
 */
export const withFacts = (topic: Topic, facts: KafkaFacts | undefined): Topic => {
  if (facts === undefined) return { ...topic, missing: true };
  const { kafkaTopicId, partitions, replicationFactor, retentionSeconds, retentionBytes } = facts;
  const kept = { kafkaTopicId, partitions, replicationFactor, retentionSeconds, retentionBytes };
  const isSame = (topic.kafkaTopicId ?? kafkaTopicId) === kafkaTopicId;
  const managed = topic.managed && (isSame || isOwnReplacement(topic, facts));
  return { ...topic, ...kept, managed, missing: false };
};

/** Whether two states of a topic differ, ignoring the version. */
export const differs = (a: Topic, b: Topic): boolean =>
  JSON.stringify({ ...a, version: 0 }) !== JSON.stringify({ ...b, version: 0 });
