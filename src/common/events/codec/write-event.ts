/** Writes the CloudEvents JSON event format into a buffer. */
import type { JsonWriter } from '#common/json/json-writer.js';
import { attributeOf, type CloudEvent } from '../cloud-event.js';
import { toJsonText } from './json-text.js';

/** How to write a payload. */
export interface DataOptions {
  /**
   * Replaces line breaks between the payload's JSON tokens with spaces, for NDJSON and SSE, where a
   * line break ends the event. JSON strings contain none, so no value changes.
   */
  readonly singleLine?: boolean;
}

/** How to write an event. */
export interface EventOptions extends DataOptions {
  /** Becomes the extension `millracemessageid`. */
  readonly messageId?: string;
}

/** Writes an event as a JSON object, with its payload exactly as sent. */
export function writeEvent(out: JsonWriter, event: CloudEvent, options?: EventOptions): void {
  const millracemessageid = options?.messageId;
  const whole =
    millracemessageid === undefined
      ? event
      : { ...event, extensions: { ...event.extensions, millracemessageid } };
  out.text(toJsonText(whole, options));
}

/** Writes `,"data":…` for JSON and text, `,"data_base64":…` for other bytes, or nothing. */
export function writeData(out: JsonWriter, { data }: CloudEvent, options?: DataOptions): void {
  if (data === undefined) return;
  const kind = data.detectKind();
  out.ascii(kind === 'bytes' ? ',"data_base64":' : ',"data":');
  if (kind === 'bytes') out.string(data.bytes.toString('base64'));
  else if (kind === 'text') out.stringOfBytes(data.bytes);
  else if (options?.singleLine === true) out.text(data.bytes.toString().replace(/[\r\n]+/g, ' '));
  else out.raw(data.bytes);
}

/**
 * Writes an attribute's value as a JSON string.
 * @returns false if it is not set; then nothing was written
 */
export function writeAttribute(out: JsonWriter, event: CloudEvent, name: string): boolean {
  const value = attributeOf(event, name);
  if (value !== undefined) out.string(value);
  return value !== undefined;
}
