/** Gives an event the key of its record. */
import type { ByteRange } from '../byte-range.js';
import { noExtensions } from '../cloud-event.js';
import { isTextKey, KEY_BASE64, TOMBSTONE } from '../event-key.js';
import { indexOf, type StoredAttributes, type StoredExtensions } from './event-view.js';

/**
 * Sets `partitionkey` if the event has none and the key is text. The record alone decides about the
 * two extensions of event-key.ts, so no header can make an event with data a tombstone.
 * @param attributes as the record has them, before any default
 * @param isNull whether the record's value is null
 * @returns the event's extensions
 */
export function withRecordKey(
  attributes: StoredAttributes,
  extensions: StoredExtensions,
  key: ByteRange | undefined,
  isNull: boolean,
): StoredExtensions {
  if (attributes[indexOf.partitionkey] === undefined && key !== undefined && isTextKey(key))
    attributes[indexOf.partitionkey] = key;
  const isBinary = key !== undefined && attributes[indexOf.partitionkey] === undefined;
  // The binding writes every CloudEvent without data as a null value, so it has to say more.
  const isTombstone =
    isNull &&
    key !== undefined &&
    (attributes[indexOf.specversion] === undefined || extensions[TOMBSTONE]?.toString() === 'true');
  const hasOwn =
    extensions !== noExtensions && (KEY_BASE64 in extensions || TOMBSTONE in extensions);
  if (!isBinary && !isTombstone && !hasOwn) return extensions;
  const { [KEY_BASE64]: _key, [TOMBSTONE]: _mark, ...others } = extensions;
  const keyed: Record<string, StoredExtensions[string]> = others;
  if (isBinary) keyed[KEY_BASE64] = key.bytes.toString('base64');
  if (isTombstone) keyed[TOMBSTONE] = true;
  return keyed;
}
