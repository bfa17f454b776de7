import type { KafkaHeader } from '#model/events/codec/kafka-binding.js';

/** Many servers accept 8 KiB of headers in total, and the other headers need space too. */
const MOST_BYTES = 4_096;

/** Valid field values (RFC 9110, section 5.5) that every server accepts. */
const VISIBLE = /^(?:[\x21-\x7e](?:[\x20-\x7e]*[\x21-\x7e])?)?$/;

/** Encodes all bytes except letters, digits and `-._~` as `%XX`. */
const percentEncoded = (value: Buffer): string =>
  value
    .toString('latin1')
    .replace(
      /[^\w.~-]/g,
      (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
    );

/**
 * Headers of a record as headers of a request, names and values in turn. A value of visible ASCII
 * characters stays as it is. Others are percent-encoded as a whole. Headers that would make the
 * request too large are left out.
 */
export const passedHeaders = (headers: readonly KafkaHeader[]): readonly string[] => {
  let space = MOST_BYTES;
  return headers.flatMap(({ name, value }) => {
    if (value.length > space) return [];
    const text = value.toString('latin1');
    const field = [name.toLowerCase(), VISIBLE.test(text) ? text : percentEncoded(value)];
    const bytes = field.join(': ').length;
    if (bytes > space) return [];
    space -= bytes;
    return field;
  });
};
