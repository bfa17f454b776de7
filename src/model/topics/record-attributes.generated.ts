/** `npm run generate` copies this file from packages/client/src/kafka/record-attributes.ts. Do not edit it. */
/**
 * Finds the tenant and the type of a plain record where its topic says that they stand
 * (docs/design/topics.md#a-tenant-from-the-record). The server and a member must agree. Pure.
 */
import { isUtf8 } from 'node:buffer';

/** Where an attribute stands in the records of one partition. It has a header or a field, except in `data`. */
export interface AttributeRule {
  readonly header?: string | undefined;
  readonly field?: string | undefined;
  /** The first offset to which it applies. */
  readonly offset: number;
  /** The records of later leaders came after the rule, even if a truncated log reuses offsets. */
  readonly leaderEpoch?: number | undefined;
  /** The earliest timestamp to which it applies. Set if the topic's offsets have been renumbered. */
  readonly time?: number | undefined;
}

/** The rules of a partition. `data` begins with the topic's first rule, and outlasts the others. */
export type AttributeRules = Partial<Readonly<Record<'tenant' | 'type' | 'data', AttributeRule>>>;

/** The parts of a record that the rules read. */
interface PlainRecord {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly timestamp: number;
  readonly value: Buffer | null;
}
type Headers = readonly { readonly name: string; readonly value: Buffer }[];

const TEXT = /^[^\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]{1,256}$/u;
export const EVENT_FORMAT = /^\s*application\/cloudevents/i;
/** Confluent's serializers put a zero byte and a schema's id before the payload. */
export const FRAME_BYTES = 5;

/** Whether a record's headers say nothing of a CloudEvent. */
export const isPlain = (headers: Headers): boolean =>
  !headers.some(
    ({ name, value }) =>
      name.startsWith('ce_') ||
      (name.toLowerCase() === 'content-type' && EVENT_FORMAT.test(value.toString())),
  );

/** A header that repeats with different values names nobody. */
function inHeader(headers: Headers, header: string): string | undefined {
  const [first, ...more] = headers.filter(({ name }) => name === header);
  if (!first || more.some(({ value }) => !value.equals(first.value))) return undefined;
  return isUtf8(first.value) ? first.value.toString() : undefined;
}

/** An integer keeps its digits, because a rounded one could be another tenant's. */
const withDigits = (_: string, value: unknown, context?: { source?: string }): unknown =>
  typeof value === 'number' ? /^-?\d+$/.exec(context?.source ?? '')?.[0] : value;

function inField(value: Buffer | null, field: string): unknown {
  const json = value?.subarray(value[0] === 0 ? FRAME_BYTES : 0);
  if (!json || !isUtf8(json)) return undefined;
  const find = (reviver?: typeof withDigits): unknown =>
    field
      .split('.')
      .reduce<unknown>(
        (at, step) => (at && typeof at === 'object' ? Reflect.get(at, step) : undefined),
        JSON.parse(json.toString(), reviver),
      );
  try {
    const found = find();
    return typeof found === 'number' ? find(withDigits) : found;
  } catch {
    // A value that is no JSON has no fields.
    return undefined;
  }
}

/**
 * The attributes that the rules find in a record.
 * @returns undefined if it is not plain, or older than each rule. Otherwise its value is data, even
 *   if it looks like an event: a customer's input could name any tenant there.
 */
export function attributesByRules(
  rules: AttributeRules,
  record: PlainRecord,
  headers: Headers,
): Record<string, string> | undefined {
  const inForce = Object.entries(rules).filter(
    ([, rule]) =>
      (record.offset >= rule.offset || record.leaderEpoch > (rule.leaderEpoch ?? Infinity)) &&
      record.timestamp >= (rule.time ?? -Infinity),
  );
  if (inForce.length === 0 || !isPlain(headers)) return undefined;
  const attributes: Record<string, string> = {};
  for (const [name, { header, field }] of inForce) {
    if (name === 'data') continue;
    const found = header === undefined ? inField(record.value, field!) : inHeader(headers, header);
    if (typeof found === 'string' && TEXT.test(found)) attributes[name] = found;
  }
  return attributes;
}
