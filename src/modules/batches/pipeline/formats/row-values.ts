/** The rules that decide between the text column and the binary column of a pair. */
import { isUtf8 } from 'node:buffer';

import type { FileEvent } from '../../domain/ports.js';

/** JSON needs up to six characters for a byte of text, and readers limit the length of a string. */
const MAX_TEXT_BYTES = 16 * 1024 * 1024;

/** Whether a key or the value of a header goes to the text column. */
export const isText = (bytes: Buffer | null): boolean =>
  bytes !== null && bytes.length <= MAX_TEXT_BYTES && isUtf8(bytes);

/** An empty value is no tombstone, although the event of neither has data. */
export const payloadOf = ({ record, event }: FileEvent): Buffer | null =>
  event.data?.bytes ?? (record.value?.length === 0 ? record.value : null);

/** Whether the payload goes to the text column. */
export const hasTextPayload = ({ event: { data } }: FileEvent): boolean =>
  data !== undefined && data.bytes.length <= MAX_TEXT_BYTES && data.kind !== 'bytes';
