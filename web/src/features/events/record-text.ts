/** Turns the bytes of a record into text, where people can read them. */

/** A CloudEvent in its JSON format. */
export type CloudEvent = Record<string, unknown>;

// oxlint-disable-next-line no-control-regex -- the pattern searches for them
const UNREADABLE = /[\0-\x08\x0e-\x1a\x1c-\x1f\ufffd]/;
/** Short Avro and Protobuf values often look like text. */
const BINARY_TYPE = /octet-stream|avro|proto/i;

/** The text of bytes in base64; undefined: they are none. */
export function textOf(base64: string): string | undefined {
  const bytes = Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0));
  const text = new TextDecoder().decode(bytes);
  return UNREADABLE.test(text) ? undefined : text;
}

/** The text of a payload that comes in base64, such as broken JSON; undefined: it is binary. */
export const payloadTextOf = ({ data_base64: base64, datacontenttype }: CloudEvent) =>
  typeof base64 === 'string' && !BINARY_TYPE.test(String(datacontenttype))
    ? textOf(base64)
    : undefined;

/** The content type that Millrace gives the payload of a record without one. */
export function impliedTypeOf(event: CloudEvent): string {
  if ('data_base64' in event) return 'application/octet-stream';
  return typeof event['data'] === 'string' ? 'text/plain; charset=utf-8' : 'application/json';
}
