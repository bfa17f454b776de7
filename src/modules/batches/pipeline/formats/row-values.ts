/** The rules that decide between the text column and the binary column of a pair. */
import { ByteRange } from '#model/events/byte-range.js';
import { keyRange } from '#model/events/codec/record-bytes.js';
import { isTextKey, keyBytesOf } from '#model/events/event-key.js';
import type { FileEvent } from '../../domain/ports.js';

/** JSON needs up to six characters for a byte of text, and readers limit the length of a string. */
const MAX_TEXT_BYTES = 16 * 1024 * 1024;
const EMPTY = ByteRange.of(Buffer.alloc(0));

/** Whether the value of a header goes to the text column. */
export const isText = (bytes: ByteRange | undefined): boolean =>
  bytes !== undefined && bytes.length <= MAX_TEXT_BYTES && bytes.isUtf8();

/** The record's key. The decoded one is the event's. */
export const keyOf = ({ record, event, decoding }: FileEvent): ByteRange | undefined =>
  decoding === undefined || record.key === null
    ? keyRange(record)
    : ByteRange.of(keyBytesOf(event)!);

/** Whether a key goes to the text column. The Java long 42 is valid UTF-8, but 200 is not. */
export const isKeyText = (key: ByteRange | undefined): boolean =>
  key !== undefined && key.length <= MAX_TEXT_BYTES && isTextKey(key);

/** An empty value is no tombstone, although the event of neither has data. */
export const payloadOf = ({ record, event }: FileEvent): ByteRange | undefined =>
  event.data?.range ?? (record.value?.length === 0 ? EMPTY : undefined);

/** Whether the payload goes to the text column. */
export const hasTextPayload = ({ event: { data } }: FileEvent): boolean =>
  data !== undefined && data.length <= MAX_TEXT_BYTES && data.kind !== 'bytes';
