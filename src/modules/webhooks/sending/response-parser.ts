import { responseHeaderBytes } from './send-limits.js';

/** The bytes are not an HTTP/1.1 response, or their end is ambiguous. */
export class ResponseMalformed extends Error {
  override readonly name = 'ResponseMalformed';
}

/** The response has more than `responseHeaderBytes` of headers. */
export class ResponseHeadersTooLarge extends Error {
  override readonly name = 'ResponseHeadersTooLarge';
}

/** By lower-case name. The values of a repeated header are a list. */
export type ResponseHeaders = Record<string, string | string[] | undefined>;

/** Receives the parts of a response. */
export interface ResponseListener {
  /** Also called for each interim response (1xx). */
  onResponseStart(status: number, headers: ResponseHeaders): void;
  /** @param chunk a part of the body, without the framing of chunks */
  onResponseData(chunk: Buffer): void;
}

/** What the parser expects next. `rest`: a body that ends with the connection. */
type State =
  'status' | 'header' | 'body' | 'rest' | 'size' | 'chunk' | 'chunk-end' | 'trailer' | 'nothing';

const LINE_END = '\r\n';
const VERSION = 'HTTP/1.';
const STATUS_LINE = /^HTTP\/1\.[01] [1-9]\d\d(?: [^\r\n]*)?\r\n$/;
const STATUS_AT = 'HTTP/1.1 '.length;
const FIELD_LINE = /^[!#$%&'*+.^_`|~\w-]+:[\t\x20-\x7e\x80-\xff]*\r\n$/;
/** Both limits keep the number a safe integer. */
const CONTENT_LENGTH = /^\d{1,15}$/;
const CHUNK_SIZE_LINE = /^0*[\da-f]{1,12}(?:;[\t\x20-\x7e\x80-\xff]*)?\r\n$/i;
const CHUNKED_LAST = /(?:^|[\t ,])chunked$/i;
const CLOSE = /(?:^|[\t ,])close(?:$|[\t ,])/i;
const KEEP_ALIVE = /(?:^|[\t ,])keep-alive(?:$|[\t ,])/i;

/**
 * Reads the response to one POST (RFC 9112). It is strict, because the connection carries further
 * requests: a misread length would give them wrong responses. Pure.
 */
export class ResponseParser {
  /** The headers of the latest response. */
  headers = Object.create(null) as ResponseHeaders;
  private state: State = 'status';
  private status = 0;
  private persistent = false;
  /** The start of a line whose end has not arrived. */
  private unfinished = '';
  /** Bytes of lines since the last head or chunk. */
  private lineBytes = 0;
  /** Bytes that the body or the chunk still lacks. */
  private missing = 0;

  constructor(private readonly listener: ResponseListener) {}

  get isComplete(): boolean {
    return this.state === 'nothing';
  }

  /** Whether the end of the connection completes the response. */
  get endsWithConnection(): boolean {
    return this.state === 'rest';
  }

  /** Whether the connection may carry another request after this response. */
  get isPersistent(): boolean {
    return this.isComplete && this.persistent;
  }

  /**
   * Reads the next bytes of the connection.
   * @throws ResponseMalformed, ResponseHeadersTooLarge
   */
  read(bytes: Buffer): void {
    let text: string | undefined;
    let at = 0;
    while (at < bytes.length && !this.isComplete) {
      const isData = this.state === 'body' || this.state === 'chunk' || this.state === 'rest';
      at = isData
        ? this.readData(bytes, at)
        : this.readLine((text ??= bytes.toString('latin1')), at);
    }
    // The receiver sent more than it announced.
    if (at < bytes.length) this.persistent = false;
  }

  /** @returns the position after the data */
  private readData(bytes: Buffer, at: number): number {
    const end = Math.min(bytes.length, at + this.missing);
    this.missing -= end - at;
    if (this.missing === 0) this.state = this.state === 'chunk' ? 'chunk-end' : 'nothing';
    this.listener.onResponseData(bytes.subarray(at, end));
    return end;
  }

  /** @returns the position after the line, or after the text if the line goes on */
  private readLine(text: string, at: number): number {
    const lineFeed = text.indexOf('\n', at);
    const end = lineFeed < 0 ? text.length : lineFeed + 1;
    this.lineBytes += end - at;
    if (this.lineBytes > responseHeaderBytes) throw new ResponseHeadersTooLarge();
    const line = this.unfinished + text.slice(at, end);
    this.unfinished = lineFeed < 0 ? line : '';
    if (lineFeed >= 0) this.useLine(line);
    // A server of another protocol may never end its line.
    else if (this.state === 'status' && !mayStartResponse(line)) throw new ResponseMalformed();
    return end;
  }

  private useLine(line: string): void {
    const isEmpty = line === LINE_END;
    if (this.state === 'status') {
      // Some servers send a line break after their former response.
      if (!isEmpty) this.useStatusLine(line);
    } else if (this.state === 'size') this.useChunkSize(line);
    else if (this.state === 'chunk-end') {
      if (!isEmpty) throw new ResponseMalformed();
      this.state = 'size';
    } else if (!isEmpty) {
      if (!FIELD_LINE.test(line)) throw new ResponseMalformed();
      if (this.state === 'header') this.addHeader(line);
    } else if (this.state === 'header') this.endHead();
    else this.state = 'nothing';
  }

  private useStatusLine(line: string): void {
    if (!STATUS_LINE.test(line)) throw new ResponseMalformed();
    // The head of an interim response came before.
    if (this.status !== 0) this.headers = Object.create(null) as ResponseHeaders;
    this.status = Number(line.slice(STATUS_AT, STATUS_AT + 3));
    this.persistent = line[VERSION.length] === '1';
    this.state = 'header';
  }

  private addHeader(line: string): void {
    const colon = line.indexOf(':');
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 1).trim();
    const former = this.headers[name];
    if (Array.isArray(former)) former.push(value);
    else this.headers[name] = former === undefined ? value : [former, value];
  }

  private endHead(): void {
    const { status, headers } = this;
    const connection = String(headers['connection'] ?? '');
    this.persistent = !CLOSE.test(connection) && (this.persistent || KEEP_ALIVE.test(connection));
    this.lineBytes = 0;
    this.state = status < 200 ? 'status' : this.startOfBody();
    this.listener.onResponseStart(status, headers);
  }

  /** Finds out where the body ends (RFC 9112, section 6.3). */
  private startOfBody(): State {
    const { 'content-length': length, 'transfer-encoding': coding } = this.headers;
    if (length !== undefined && (coding !== undefined || !CONTENT_LENGTH.test(String(length))))
      throw new ResponseMalformed();
    this.missing = length === undefined ? Infinity : Number(length);
    if (this.status === 204 || this.status === 304) {
      // These have no body. If the receiver announces one, it may send it too.
      if (coding !== undefined || Number(length) > 0) this.persistent = false;
      return 'nothing';
    }
    if (length !== undefined) return this.missing === 0 ? 'nothing' : 'body';
    return CHUNKED_LAST.test(String(coding)) ? 'size' : 'rest';
  }

  private useChunkSize(line: string): void {
    if (!CHUNK_SIZE_LINE.test(line)) throw new ResponseMalformed();
    this.missing = Number.parseInt(line, 16);
    this.lineBytes = 0;
    this.state = this.missing === 0 ? 'trailer' : 'chunk';
  }
}

const mayStartResponse = (text: string): boolean =>
  text === '\r' || VERSION.startsWith(text.slice(0, VERSION.length));
