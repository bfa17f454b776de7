import { isDeepStrictEqual } from 'node:util';

import { FieldInvalid } from '#lib/http/request-errors.js';
import { isPlainText } from '#model/events/attribute-values.js';
import { sourcedAttributes } from '#model/topics/attribute-sources.js';
import {
  ignoresHeaders,
  usesRegistry,
  type RuleStart,
  type TopicInput,
} from '#model/topics/topic-state.js';
import { HeadersInUse } from './catalog.errors.js';
import type { Topic } from './topic.js';

/** The valid names of a header and of a field that hold an attribute. */
const PLACES = {
  header: /^(?!ce_)[!-~]{1,100}$/u,
  field: /^(?=.{1,100}$)[^.]+(\.[^.]+)*$/u,
};

const FOR_TENANTS = ['requireTenant', 'openToTenants', 'portal', 'tenantFrom', 'typeFrom'] as const;

/** Requires that each place of a request names one header or one field. @throws FieldInvalid */
export function requireAttributePlaces(input: TopicInput): void {
  for (const name of ['tenantFrom', 'typeFrom'] as const) {
    if (!input[name]) continue;
    const [[kind, text] = [], ...others] = Object.entries(input[name]);
    const form = kind === 'header' || kind === 'field' ? PLACES[kind] : undefined;
    if (others.length > 0 || typeof text !== 'string' || !form?.test(text) || !isPlainText(text))
      throw new FieldInvalid(
        name,
        `"${name}" must be {"header": "a-name"} or {"field": "a.path"}, of up to 100 characters. The header cannot begin with ce_.`,
      );
  }
}

/** The attributes whose place in plain records a request changes. */
export const movedAttributes = (topic: Topic, input: Pick<TopicInput, 'tenantFrom' | 'typeFrom'>) =>
  sourcedAttributes.filter((name) => {
    const place = input[`${name}From`];
    return place !== undefined && !isDeepStrictEqual(place && { ...place }, topic[`${name}From`]);
  });

/** A topic's `attributesSince` after these attributes have moved at `end`. */
export function attributeStarts(
  topic: Pick<Topic, 'tenantFrom' | 'typeFrom' | 'attributesSince'>,
  moved: readonly (typeof sourcedAttributes)[number][],
  end: RuleStart,
): Topic['attributesSince'] {
  const beginning = { kafkaTopicId: end.kafkaTopicId, offsets: {}, leaderEpochs: {} };
  // A place without a start was given with the topic, and so has applied to all records.
  const data = topic.tenantFrom || topic.typeFrom ? beginning : end;
  const starts = Object.fromEntries(moved.map((name) => [name, end]));
  return { data, ...topic.attributesSince, ...starts };
}

/**
 * Requires that a topic without headers promises nothing to tenants, and that no attribute stands in
 * a payload that needs the registry. A reader must know a record's tenant before it asks there.
 * @throws HeadersInUse
 */
export function requireUsableHeaders(
  topic: Pick<Topic, 'cloudEventsHeaders' | 'decode' | (typeof FOR_TENANTS)[number]>,
): void {
  const encoded = sourcedAttributes.find((name) => topic[`${name}From`]?.field);
  if (encoded !== undefined && usesRegistry(topic))
    throw new HeadersInUse(`With "decode", "${encoded}From" cannot name a field. Use a header.`, {
      field: `${encoded}From`,
    });
  const field = FOR_TENANTS.find((name) => topic[name]);
  if (field !== undefined && ignoresHeaders(topic))
    throw new HeadersInUse(
      `With "cloudEventsHeaders": "ignore", no event has a tenant. Turn "${field}" off, or let the processor set fresh headers.`,
      { field },
    );
}
