/** A topic's `tenantFrom` and `typeFrom`, as its readers use them. Pure. */
import type { KafkaHeader } from '../events/codec/record-bytes.js';
import type { AttributeRule, AttributeRules } from './record-attributes.generated.js';
import type { TopicState } from './topic-state.js';

/** The settings of a topic that give plain records attributes, and where each began. */
export type AttributeSources = Pick<TopicState, 'tenantFrom' | 'typeFrom' | 'attributesSince'>;

/** The attributes that a topic can take from plain records. */
export const sourcedAttributes = ['tenant', 'type'] as const;

/** Only these settings of a topic; undefined: it has never had one. */
export const attributeSourcesOf = ({
  tenantFrom,
  typeFrom,
  attributesSince,
}: AttributeSources): AttributeSources | undefined =>
  tenantFrom || typeFrom || attributesSince ? { tenantFrom, typeFrom, attributesSince } : undefined;

/** What a topic says about its records' headers, as `EventLog.setHeaderMode` takes it. */
export const headerRulesOf = (topic: TopicState) =>
  [topic.cloudEventsHeaders ?? 'check', attributeSourcesOf(topic)] as const;

/**
 * The rules of a partition; undefined: it has never had any. Under another id, the topic may be new
 * or a mirror with old records, so their time decides, and no value is taken for an event.
 */
export function attributeRulesOf(
  sources: AttributeSources | undefined,
  { topicId, partition }: { readonly topicId: string; readonly partition: number },
): AttributeRules | undefined {
  if (!sources || !attributeSourcesOf(sources)) return undefined;
  const startOf = (name: keyof AttributeRules): AttributeRule => {
    const since = sources.attributesSince?.[name];
    if (since?.kafkaTopicId !== topicId)
      return { offset: 0, time: name === 'data' ? undefined : since?.time };
    return { offset: since.offsets[partition] ?? 0, leaderEpoch: since.leaderEpochs[partition] };
  };
  const rules = sourcedAttributes.flatMap((name) => {
    const place = sources[`${name}From`];
    return place ? [[name, { ...place, ...startOf(name) }] as const] : [];
  });
  return { ...Object.fromEntries(rules), data: startOf('data') };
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
