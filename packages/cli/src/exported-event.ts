import type { NewEvent, StoredMessage } from '@millrace/client';
import { isDeepStrictEqual } from 'node:util';
import { parseKeepingDigits } from '../../../src/lib/json/long-numbers.js';

import { dataTextOf } from './payload.js';

type Exported = StoredMessage & { readonly headers?: readonly { readonly name: string }[] };

/** Whether a line's JSON is one that `export` writes, and not a payload. */
export function isExported(line: unknown): line is Exported {
  const { messageId, topic, partition, offset, storedAt, event } = Object(line);
  return [messageId, topic, partition, offset, storedAt, event?.specversion].every(
    (each) => each !== undefined,
  );
}

function isTextOf(data: unknown, text: string): boolean {
  try {
    return isDeepStrictEqual(parseKeepingDigits(text), data);
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

function bytesOf(line: string, message: Exported): Buffer | undefined {
  const { data, data_base64, datacontenttype = '' } = message.event;
  if (data_base64 !== undefined) return Buffer.from(data_base64, 'base64');
  if (data === undefined) return undefined;
  if (!/[/+]json\s*(;|$)/i.test(datacontenttype)) return Buffer.from(data as string);
  const { event } = parseKeepingDigits(line) as StoredMessage;
  const text = dataTextOf(line.trim(), message)!;
  // A tool such as jq may have moved or changed the payload. Then the original text is void.
  return Buffer.from(isTextOf(event.data, text) ? text : JSON.stringify(event.data));
}

/** The event of an exported line, with the headers of its record. */
export function eventOfExport(line: string, message: Exported) {
  const { specversion: _, data: _data, data_base64: _bytes, ...attributes } = message.event;
  const { id, source, type, subject, time, tenant, partitionkey: key, ...extensions } = attributes;
  const bytes = bytesOf(line, message);
  const data = bytes && Uint8Array.from(bytes);
  const event = { id, source, type, subject, time, tenant, key, extensions, data, cause: null };
  // This header names the call that stored the original.
  const headers = message.headers?.filter(({ name }) => name !== 'millrace-call');
  return { event: event as NewEvent, recordHeaders: headers?.length ? headers : undefined };
}
