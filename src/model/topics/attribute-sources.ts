/** A topic's `tenantFrom` and `typeFrom`, as its readers use them. Pure. */
import type { KafkaHeader } from '../events/codec/record-bytes.js';
import type { AttributeRules } from './record-attributes.generated.js';
import type { TopicState } from './topic-state.js';

/** The settings of a topic that give plain records attributes, and where each began. */
export type AttributeSources = Pick<TopicState, 'tenantFrom' | 'typeFrom' | 'attributesSince'>;

/** The attributes that a topic can take from plain records. */
export const sourcedAttributes = ['tenant', 'type'] as const;

/** Only these settings of a topic; undefined: it has none. */
export const attributeSourcesOf = ({
  tenantFrom,
  typeFrom,
  attributesSince,
}: AttributeSources): AttributeSources | undefined =>
  tenantFrom || typeFrom ? { tenantFrom, typeFrom, attributesSince } : undefined;

/** What a topic says about its records' headers, as `EventLog.setHeaderMode` takes it. */
export const headerRulesOf = (topic: TopicState) =>
  [topic.cloudEventsHeaders ?? 'check', attributeSourcesOf(topic)] as const;

/** The rules of a partition; undefined: it has none. A recreated topic has only newer records. */
export function attributeRulesOf(
  sources: AttributeSources | undefined,
  { topicId, partition }: { readonly topicId: string; readonly partition: number },
): AttributeRules | undefined {
  if (!sources?.tenantFrom && !sources?.typeFrom) return undefined;
  const rules = sourcedAttributes.flatMap((name) => {
    const [place, since] = [sources[`${name}From`], sources.attributesSince?.[name]];
    const { offsets, leaderEpochs } = (since?.kafkaTopicId === topicId && since) || {};
    const start = { offset: offsets?.[partition] ?? 0, leaderEpoch: leaderEpochs?.[partition] };
    return place ? [[name, { ...place, ...start }] as const] : [];
  });
  return Object.fromEntries(rules);
}

/** Says that a record's `ce_` headers are not in Kafka. No attribute can have this name. */
export const ADDED_HEADERS = 'ce_millrace-added';

/** The headers that give a plain record these attributes. */
export const addedHeaders = (topic: string, attributes: Record<string, string>): KafkaHeader[] => [
  { name: ADDED_HEADERS, value: Buffer.alloc(0) },
  ...Object.entries({ source: `/topics/${topic}`, ...attributes }).map(([name, text]) => ({
    name: `ce_${name}`,
    value: Buffer.from(text),
  })),
];

/** A record's headers without `addedHeaders`. */
export const writtenHeaders = (headers: readonly KafkaHeader[]): readonly KafkaHeader[] =>
  headers[0]?.name === ADDED_HEADERS
    ? headers.filter(({ name }) => !name.startsWith('ce_'))
    : headers;
