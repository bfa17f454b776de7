import { checkJson } from '#lib/json/json-check.js';
import { parseKeepingDigits } from '#lib/json/long-numbers.js';
import { ByteRange } from './byte-range.js';
import { skipSpace } from './codec/json-scan.js';
import { contentClassOf } from './content-type.js';

/** How a format that must choose represents data: as JSON, as a string, or as base64. */
export type DataKind = 'json' | 'text' | 'bytes';

const impliedTypes: Readonly<Record<DataKind, string>> = {
  json: 'application/json',
  text: 'text/plain; charset=utf-8',
  bytes: 'application/octet-stream',
};

/** A payload's kind, and for JSON whether it may contain a line break. */
export type DataForm = 'one-line-json' | DataKind;

/** Keeps the form of a payload. Events that are read from the same record share it. */
export interface DataMemo {
  dataForm: DataForm | undefined;
  /** See `EventData.isUndecodable`. */
  readonly isUndecodable?: boolean;
}

/** The largest body of a publish request. Parsing much more would block the whole process. */
const MAX_JSON_BYTES = 16 * 1024 * 1024;

function asJson({ buffer, start, length }: ByteRange): DataForm | undefined {
  if (length > MAX_JSON_BYTES) return undefined;
  const verdict = checkJson(buffer, start, start + length);
  if (verdict === 'invalid') return undefined;
  return verdict === 'one-line' ? 'one-line-json' : 'json';
}

/** Whether text begins like a JSON object or array. */
const startsDocument = (bytes: Buffer): boolean => {
  const first = bytes[skipSpace(bytes, 0)];
  return first === 0x7b || first === 0x5b;
};

/** Control characters that are valid UTF-8, but do not occur in text. */
// oxlint-disable-next-line no-control-regex -- the pattern searches for them
const unreadable = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;

/** Whether people can read these bytes as text. */
export const isReadable = (range: ByteRange): boolean =>
  range.isUtf8() && !unreadable.test(range.bytes.toString('latin1'));

/** Detects the form of bytes without a content type: a JSON object or array, or readable text. */
function detect(range: ByteRange): DataForm {
  const document = startsDocument(range.bytes) ? asJson(range) : undefined;
  if (document !== undefined) return document;
  return isReadable(range) ? 'text' : 'bytes';
}

function formOf(range: ByteRange, contentType: string | undefined): DataForm {
  switch (contentClassOf(contentType)) {
    case 'json':
      return asJson(range) ?? 'bytes';
    case 'text':
      return range.isUtf8() ? 'text' : 'bytes';
    case 'unknown':
      return detect(range);
    case 'binary':
      return 'bytes';
  }
}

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

/** An event's payload: unchanged bytes. Only an access to `value` parses them. */
export class EventData {
  /** The JSON value or the text, once it is needed. */
  private parsed: unknown;
  private longNumbers: boolean | undefined;

  private constructor(
    /** Where the payload is. */
    readonly range: ByteRange,
    private readonly contentType: string | undefined,
    private readonly memo: DataMemo,
  ) {}

  /**
   * Received bytes with their content type. If the bytes contradict a JSON or text type, their kind
   * is `bytes`. Without a content type, a JSON object or array is `json` and other text is `text`.
   */
  static received(bytes: Buffer, contentType?: string): EventData {
    return EventData.at(ByteRange.of(bytes), contentType);
  }

  /**
   * Like `received`, for bytes in a record.
   * @param memo share it only between payloads with the same bytes and the same content type
   */
  static at(
    range: ByteRange,
    contentType: string | undefined,
    memo: DataMemo = { dataForm: undefined },
  ): EventData {
    return new EventData(range, contentType, memo);
  }

  /** Bytes that the caller has proved to be JSON in UTF-8. */
  static provedJson(bytes: Buffer): EventData {
    return new EventData(ByteRange.of(bytes), undefined, { dataForm: 'json' });
  }

  /** A JSON value that was created in this process and has no bytes yet. */
  static json(value: unknown): EventData {
    return EventData.provedJson(Buffer.from(JSON.stringify(value)));
  }

  /** The payload exactly as sent. Each access may create a slice. */
  get bytes(): Buffer {
    return this.range.bytes;
  }

  /** The payload's size in bytes. */
  get length(): number {
    return this.range.length;
  }

  /** How a format that must choose represents this payload. */
  get kind(): DataKind {
    const { form } = this;
    return form === 'one-line-json' ? 'json' : form;
  }

  /** Whether the payload is JSON that is known to contain no line break. */
  get isOneLineJson(): boolean {
    return this.form === 'one-line-json';
  }

  /** Whether these bytes name a schema that could not decode them. No producer can forge this. */
  get isUndecodable(): boolean {
    return this.memo.isUndecodable === true;
  }

  /** The media type of data that was sent without one. */
  get impliedType(): string {
    return impliedTypes[this.kind];
  }

  /** The parsed JSON value, the string or the bytes, depending on `kind`. */
  get value(): unknown {
    const { kind } = this;
    if (kind === 'bytes') return this.bytes;
    if (this.parsed !== undefined) return this.parsed;
    const text = this.bytes.toString('utf8');
    return (this.parsed = kind === 'json' ? (JSON.parse(text) as unknown) : text);
  }

  /** Like `value`, with a `LongNumber` for each number that it rounds. */
  get exactValue(): unknown {
    return this.kind === 'json' ? parseKeepingDigits(this.bytes.toString('utf8')) : this.value;
  }

  /** Whether the JSON may contain numbers that lose digits in `value`, which has doubles. */
  get mayHaveLongNumbers(): boolean {
    return (this.longNumbers ??= hasLongRun(this.bytes));
  }

  private get form(): DataForm {
    return (this.memo.dataForm ??= formOf(this.range, this.contentType));
  }
}
