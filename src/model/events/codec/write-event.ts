/** Writes the CloudEvents JSON event format into a buffer. */
import {
  CARRIAGE_RETURN,
  CLOSE_BRACE,
  COLON,
  COMMA,
  LINE_FEED,
  OPEN_BRACE,
  QUOTE,
  SPACE,
} from '#lib/json/json-bytes.js';
import { Fragment, type JsonWriter } from '#lib/json/json-writer.js';
import type { ByteRange } from '../byte-range.js';
import { knownAttributes, noExtensions, type CloudEvent } from '../cloud-event.js';
import { messageIdBytes } from '../message-id.js';
import {
  indexOf,
  storedAt,
  storedAttribute,
  storedExtensionsOf,
  type StoredExtensions,
  type StoredText,
} from './event-view.js';

/** How to write a payload. */
export interface DataOptions {
  /**
   * Replaces line breaks between the payload's JSON tokens with spaces, for NDJSON and SSE, where a
   * line break ends the event. JSON strings contain none, so no value changes.
   */
  readonly singleLine?: boolean;
  /** Leaves the payload out, because the caller sends it apart. Its content type stays. */
  readonly isApart?: boolean;
}

/** How to write an event. */
export interface EventOptions extends DataOptions {
  /** Becomes the extension `millracemessageid`. */
  readonly messageId?: string;
}

const MESSAGE_ID = 'millracemessageid';
const MAX_ARRAY_INDEX = 2 ** 32 - 2;

/** The text before the value of each known attribute. */
const memberStarts = knownAttributes.map((name) => new Fragment(`,"${name}":`));
const SPECVERSION = new Fragment('"specversion":"1.0"');
const DATA = new Fragment(',"data":');

/** Whether a byte ends a line of NDJSON or SSE. */
export const isLineBreak = (byte: number): boolean =>
  byte === LINE_FEED || byte === CARRIAGE_RETURN;

function writeRaw(out: JsonWriter, { buffer, start, length }: ByteRange): void {
  out.raw(buffer, start, start + length);
}

/** Writes text as a JSON string, without decoding it. */
export function writeString(out: JsonWriter, text: StoredText): void {
  if (typeof text === 'string') return out.string(text);
  const { buffer, start, length } = text;
  out.stringOfBytes(buffer, start, start + length);
}

/** Writes JSON with one space for each run of line breaks. */
function writeOnOneLine(out: JsonWriter, { buffer, start, length }: ByteRange): void {
  const end = start + length;
  for (let at = start; at < end;) {
    const lineStart = at;
    while (at < end && !isLineBreak(buffer[at]!)) at += 1;
    out.raw(buffer, lineStart, at);
    if (at < end) out.byte(SPACE);
    while (at < end && isLineBreak(buffer[at]!)) at += 1;
  }
}

function writeMember(out: JsonWriter, name: string, value: StoredExtensions[string]): void {
  out.string(name);
  out.byte(COLON);
  if (typeof value === 'number' || typeof value === 'boolean') out.ascii(String(value));
  else writeString(out, value);
}

const isArrayIndex = (name: string): boolean =>
  /^(?:0|[1-9]\d*)$/.test(name) && Number(name) <= MAX_ARRAY_INDEX;

function writeKnown(out: JsonWriter, event: CloudEvent): void {
  out.fragment(SPECVERSION);
  for (let index = indexOf.id; index < knownAttributes.length; index += 1) {
    const value = storedAt(event, index);
    if (value === undefined) continue;
    out.fragment(memberStarts[index]!);
    writeString(out, value);
  }
}

/**
 * Writes the attributes in the order of a JavaScript object, where names that are numbers come
 * first. The id of a batched webhook is a hash of these bytes, so the order must never change.
 */
function writeAttributes(out: JsonWriter, event: CloudEvent, messageId: string | undefined): void {
  const extensions = storedExtensionsOf(event);
  const names = extensions === noExtensions ? [] : Object.keys(extensions);
  let at = 0;
  for (; at < names.length && isArrayIndex(names[at]!); at += 1) {
    writeMember(out, names[at]!, extensions[names[at]!]!);
    out.byte(COMMA);
  }
  writeKnown(out, event);
  if (messageId !== undefined && !names.includes(MESSAGE_ID)) names.push(MESSAGE_ID);
  for (; at < names.length; at += 1) {
    const name = names[at]!;
    out.byte(COMMA);
    writeMember(out, name, (name === MESSAGE_ID ? messageId : undefined) ?? extensions[name]!);
  }
}

/** Writes an event as a JSON object, with its payload exactly as sent. */
export function writeEvent(out: JsonWriter, event: CloudEvent, options?: EventOptions): void {
  out.byte(OPEN_BRACE);
  writeAttributes(out, event, options?.messageId);
  writeData(out, event, options);
  out.byte(CLOSE_BRACE);
}

/**
 * Writes `,"data":…` for JSON and text, `,"data_base64":…` for other bytes, or nothing. A payload
 * is copied unescaped only if it was proved to be one JSON value.
 */
export function writeData(out: JsonWriter, { data }: CloudEvent, options?: DataOptions): void {
  if (data === undefined || options?.isApart) return;
  const { kind, range } = data;
  if (kind === 'bytes') {
    out.ascii(',"data_base64":"');
    out.base64(data.bytes);
    return out.byte(QUOTE);
  }
  out.fragment(DATA);
  if (kind === 'text') writeString(out, range);
  else if (options?.singleLine === true && !data.isOneLineJson) writeOnOneLine(out, range);
  else writeRaw(out, range);
}

/**
 * Writes an attribute's value (see `attributeOf`) as a JSON string.
 * @returns false if it is not set; then nothing was written
 */
export function writeAttribute(out: JsonWriter, event: CloudEvent, name: string): boolean {
  const value = storedAttribute(event, name);
  if (value !== undefined) writeString(out, value);
  return value !== undefined;
}

/** Like `writeAttribute`, but writes plain UTF-8, without quotes and escapes. */
export function writeAttributeText(out: JsonWriter, event: CloudEvent, name: string): boolean {
  const value = storedAttribute(event, name);
  if (typeof value === 'string') out.text(value);
  else if (value !== undefined) writeRaw(out, value);
  return value !== undefined;
}

/** Writes an event's message id without quotes. */
export function writeMessageId(out: JsonWriter, topic: string, event: CloudEvent): void {
  out.raw(messageIdBytes(topic, event));
}
