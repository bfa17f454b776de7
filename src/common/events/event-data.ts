import { isUtf8 } from 'node:buffer';
import { skipSpace } from './codec/json-scan.js';
import { contentClassOf } from './content-type.js';

/** How a format that must choose represents data: as JSON, as a string, or as base64. */
export type DataKind = 'json' | 'text' | 'bytes';

const impliedTypes: Readonly<Record<DataKind, string>> = {
  json: 'application/json',
  text: 'text/plain; charset=utf-8',
  bytes: 'application/octet-stream',
};

interface Reading {
  readonly kind: DataKind;
  readonly value: unknown;
}

/** The largest body of a publish request. Parsing much more would block the whole process. */
const MAX_JSON_BYTES = 16 * 1024 * 1024;

const parseJson = (bytes: Buffer): Reading | undefined => {
  if (bytes.length > MAX_JSON_BYTES || !isUtf8(bytes)) return undefined;
  try {
    return { kind: 'json', value: JSON.parse(bytes.toString('utf8')) as unknown };
  } catch {
    // The caller represents the same bytes as text or base64.
    return undefined;
  }
};

const asText = (bytes: Buffer): { kind: 'text'; value: string } | undefined =>
  isUtf8(bytes) ? { kind: 'text', value: bytes.toString('utf8') } : undefined;

/** Whether text begins like a JSON object or array. */
const startsDocument = (bytes: Buffer): boolean => {
  const first = bytes[skipSpace(bytes, 0)];
  return first === 0x7b || first === 0x5b;
};

/** Control characters that are valid UTF-8, but do not occur in text. */
// oxlint-disable-next-line no-control-regex -- the pattern searches for them
const unreadable = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;

/** Detects the kind of bytes without a content type: a JSON object or array, or readable text. */
const detect = (bytes: Buffer): Reading | undefined => {
  const document = startsDocument(bytes) ? parseJson(bytes) : undefined;
  if (document !== undefined) return document;
  const text = asText(bytes);
  return text === undefined || unreadable.test(text.value) ? undefined : text;
};

const read = (bytes: Buffer, contentType: string | undefined): Reading => {
  const raw: Reading = { kind: 'bytes', value: bytes };
  switch (contentClassOf(contentType)) {
    case 'json':
      return parseJson(bytes) ?? raw;
    case 'text':
      return asText(bytes) ?? raw;
    case 'unknown':
      return detect(bytes) ?? raw;
    default:
      return raw;
  }
};

/** A number with this many digits and points may not fit a double exactly. */
const LONG_RUN = 16;

/** Checks only every 16th byte: each long run contains one of them. */
const hasLongRun = (json: Buffer): boolean => {
  const isPart = (at: number): boolean => {
    const byte = json[at]!;
    return (byte >= 0x30 && byte <= 0x39) || byte === 0x2e;
  };
  for (let at = LONG_RUN - 1; at < json.length; at += LONG_RUN) {
    if (!isPart(at)) continue;
    let [start, end] = [at, at + 1];
    while (start > 0 && isPart(start - 1)) start -= 1;
    while (isPart(end)) end += 1;
    if (end - start >= LONG_RUN) return true;
  }
  return false;
};

/**
 * An event's payload: unchanged bytes, which are parsed at the first access to `kind` or `value`.
 * A payload that nobody accesses is never parsed.
 */
export class EventData {
  private detected: DataKind | undefined;
  private longNumbers: boolean | undefined;

  private constructor(
    /** The payload exactly as sent. */
    readonly bytes: Buffer,
    private readonly contentType: string | undefined,
    private reading: Reading | undefined,
  ) {}

  /**
   * Received bytes with their content type. If the bytes contradict a JSON or text type, their kind
   * is `bytes`. Without a content type, a JSON object or array is `json` and other text is `text`.
   */
  static received(bytes: Buffer, contentType?: string): EventData {
    return new EventData(bytes, contentType, undefined);
  }

  /** JSON text that was already parsed: `value` must be the result of parsing `bytes`. */
  static parsedJson(bytes: Buffer, value: unknown): EventData {
    return new EventData(bytes, undefined, { kind: 'json', value });
  }

  /** Bytes that the caller has proved to be JSON in UTF-8. */
  static provedJson(bytes: Buffer): EventData {
    const data = new EventData(bytes, 'application/json', undefined);
    data.detected = 'json';
    return data;
  }

  /** A JSON value that was created in this process and has no bytes yet. */
  static json(value: unknown): EventData {
    return EventData.parsedJson(Buffer.from(JSON.stringify(value)), value);
  }

  /** The same payload in other memory. @param bytes equal to the current ones */
  movedTo(bytes: Buffer): EventData {
    const { reading } = this;
    const kept = reading?.kind === 'bytes' ? undefined : reading;
    return new EventData(bytes, this.contentType, kept);
  }

  /** How a format that must choose represents this payload. */
  get kind(): DataKind {
    return this.read().kind;
  }

  /** Like `kind`, but does not keep the parsed value in memory. */
  detectKind(): DataKind {
    return this.reading?.kind ?? (this.detected ??= read(this.bytes, this.contentType).kind);
  }

  /** The media type of data that was sent without one. */
  get impliedType(): string {
    return impliedTypes[this.detectKind()];
  }

  /** The parsed JSON value, the string or the bytes, depending on `kind`. */
  get value(): unknown {
    return this.read().value;
  }

  /** Whether the JSON may contain numbers that lose digits in `value`, which has doubles. */
  get mayHaveLongNumbers(): boolean {
    return (this.longNumbers ??= hasLongRun(this.bytes));
  }

  private read(): Reading {
    return (this.reading ??= read(this.bytes, this.contentType));
  }
}
