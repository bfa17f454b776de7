import type { StoredMessage } from '@millrace/client';

const DATA = ',"data":';

/**
 * The JSON text of an event's `data` as it was published; undefined: it has none. `data` is the
 * last member of a line. No earlier text matches, because strings escape their quotes.
 */
export function dataTextOf(line: string, { event, dataText }: StoredMessage): string | undefined {
  if (event.data === undefined) return undefined;
  return dataText ?? line.slice(line.indexOf(DATA) + DATA.length, -'}}'.length);
}

/** A key in a line or a table. */
export const keyTextOf = ({ key, keyBase64 }: { key?: string | null; keyBase64?: string }) =>
  keyBase64 === undefined ? key : `(base64) ${keyBase64}`;

/** A key in a table that does not show the payload. */
export const keyCellOf = (event: Parameters<typeof keyTextOf>[0] & { tombstone?: boolean }) =>
  event.tombstone ? `${keyTextOf(event)} (tombstone)` : keyTextOf(event);

/** The body that Millrace sends to a webhook with the payload `standard`. */
export function webhookBodyOf(line: string, message: StoredMessage): string {
  const { type, time, data_base64 } = message.event;
  const { key, keyBase64, tombstone } = message;
  const about = JSON.stringify({
    type,
    timestamp: time ?? message.storedAt ?? undefined,
    key,
    keyBase64,
    tombstone,
    data_base64,
  });
  const data = dataTextOf(line, message);
  return data === undefined ? about : `${about.slice(0, -1)}${DATA}${data}}`;
}
