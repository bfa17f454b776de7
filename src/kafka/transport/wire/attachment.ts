/** `JSON.stringify` writes none, so the first one ends a request's JSON. */
const LINE_BREAK = '\n';

/** The value of an internal request: its JSON, and after a line break any bytes. */
export const joinValue = (json: string, attachment: readonly Buffer[] = []): Buffer =>
  attachment.length === 0
    ? Buffer.from(json)
    : Buffer.concat([Buffer.from(json + LINE_BREAK), ...attachment]);

/** The reverse of `joinValue`. Both parts share the value's bytes. */
export function splitValue(value: Buffer | null): { json: Buffer | null; attachment?: Buffer } {
  const end = value?.indexOf(LINE_BREAK) ?? -1;
  if (value === null || end < 0) return { json: value };
  return { json: value.subarray(0, end), attachment: value.subarray(end + 1) };
}
