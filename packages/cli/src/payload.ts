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

/** The body that Millrace sends to a webhook with the payload `standard`. */
export function webhookBodyOf(line: string, message: StoredMessage): string {
  const { type, time, data_base64 } = message.event;
  const about = JSON.stringify({
    type,
    timestamp: time ?? message.storedAt ?? undefined,
    data_base64,
  });
  const data = dataTextOf(line, message);
  return data === undefined ? about : `${about.slice(0, -1)}${DATA}${data}}`;
}
