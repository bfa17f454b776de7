/** A record's headers that are not part of its event: applications add them for their own use. */
import { isUtf8 } from 'node:buffer';
import { ADDED_HEADERS } from '../topics/attribute-sources.js';
import { hasOnlyAttributes, holdsAttribute } from './codec/read-headers.js';
import { headersRange, type KafkaHeader } from './codec/record-bytes.js';
import { AttributeInvalid } from './event.errors.js';

/** A header in JSON: its value as text, or as base64 if the bytes are not UTF-8. */
export type ShownHeader =
  | { readonly name: string; readonly value: string }
  | { readonly name: string; readonly valueBase64: string };

/** Converts headers to JSON in their order; names may repeat. */
export const showHeaders = (headers: readonly KafkaHeader[]): readonly ShownHeader[] =>
  headers.map(({ name, value }) =>
    isUtf8(value)
      ? { name, value: value.toString('utf8') }
      : { name, valueBase64: value.toString('base64') },
  );

const MAX_GIVEN_BYTES = 64 * 1024;

/** The reverse of `showHeaders`, for unchecked JSON. @throws AttributeInvalid */
export function parseRecordHeaders(given: unknown): readonly KafkaHeader[] {
  const invalid = () =>
    new AttributeInvalid(
      `"recordHeaders" must be a list of {name, value} or {name, valueBase64}, of at most ${MAX_GIVEN_BYTES} bytes, and without attributes.`,
    );
  if (!Array.isArray(given) || JSON.stringify(given).length > MAX_GIVEN_BYTES) throw invalid();
  return given.map((header: unknown) => {
    const { name, value, valueBase64 } = Object(header) as Record<string, unknown>;
    const text = value ?? valueBase64;
    if (typeof name !== 'string' || holdsAttribute(name) || typeof text !== 'string')
      throw invalid();
    return { name, value: Buffer.from(text, value === undefined ? 'base64' : 'utf8') };
  });
}

const none: readonly KafkaHeader[] = [];

/** All headers of a record except those that hold attributes of the event. Most have none. */
export const applicationHeaders = (record: {
  readonly headers: readonly KafkaHeader[];
}): readonly KafkaHeader[] =>
  hasOnlyAttributes(headersRange(record))
    ? none
    : record.headers.filter(({ name }) => !holdsAttribute(name));

/** Those that a reader may see. They belong to the producers, so a tenant sees none. */
export const headersShownTo = (
  tenant: string | null,
  record: { readonly headers: readonly KafkaHeader[] },
): readonly KafkaHeader[] => (tenant === null ? applicationHeaders(record) : none);

/**
 * The headers of a record that have one of the names, in any case.
 * @param record without names, its headers are not read, because that would decode them
 * @param names in lower case
 */
export const headersNamed = (
  record: { readonly headers: readonly KafkaHeader[] },
  names: readonly string[],
): readonly KafkaHeader[] =>
  names.length === 0
    ? none
    : record.headers.filter(
        ({ name }) => name !== ADDED_HEADERS && names.includes(name.toLowerCase()),
      );
