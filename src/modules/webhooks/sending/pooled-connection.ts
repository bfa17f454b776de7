import type { Socket } from 'node:net';
import { errorCode } from '#common/errors/error-code.js';
import type { Attempt, Post } from './attempt.js';
import { ConnectionClosed } from './connection-failure.js';
import { ResponseParser, type ResponseHeaders, type ResponseListener } from './response-parser.js';
import { idleConnectionMs, idleMarginMs, longestIdleConnectionMs } from './send-limits.js';

/** A header would change the meaning of the request. The checks of subscriptions prevent that. */
export class RequestHeaderInvalid extends Error {
  override readonly name = 'RequestHeaderInvalid';
}

/** A token (RFC 9110, section 5.1), but no header of the connection or of the body's length. */
const FIELD_NAME =
  /^(?!(?:host|connection|keep-alive|upgrade|expect|content-length|transfer-encoding)$)[!#$%&'*+.^_`|~\w-]+$/i;
const FIELD_VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;

/**
 * The request line and the headers of a request.
 * @throws RequestHeaderInvalid
 */
export function headOf(
  { path, headers, body }: Pick<Post, 'path' | 'headers' | 'body'>,
  host: string,
  isLast: boolean,
): string {
  let head = `POST ${path} HTTP/1.1\r\nhost: ${host}\r\nconnection: ${isLast ? 'close' : 'keep-alive'}\r\n`;
  for (let index = 0; index < headers.length; index += 2) {
    const name = headers[index]!;
    const value = headers[index + 1]!;
    if (!FIELD_NAME.test(name) || !FIELD_VALUE.test(value)) throw new RequestHeaderInvalid();
    head += `${name}: ${value}\r\n`;
  }
  return `${head}content-length: ${body.length}\r\n\r\n`;
}

/** How long a connection may stay idle after this response: less than the receiver waits. */
function idleMsAfter({ 'keep-alive': hint }: ResponseHeaders): number {
  const seconds = hint === undefined ? undefined : /timeout=(\d+)/.exec(String(hint))?.[1];
  if (seconds === undefined) return idleConnectionMs;
  return Math.min(Number(seconds) * 1_000 - idleMarginMs, longestIdleConnectionMs);
}

/** What a connection tells its pool. */
export interface ConnectionPool {
  /** It can carry the next request. */
  onIdle(connection: PooledConnection): void;
  /** Called once. */
  onClosed(connection: PooledConnection): void;
}

/**
 * One HTTP/1.1 connection that carries one request after the other. It closes after anything
 * unexpected, so no bytes of one exchange reach the next one.
 */
export class PooledConnection implements ResponseListener {
  isOpen = true;
  /** Maintained by its pool: whether it may stay open between requests. */
  isKept = false;
  private carried = 0;
  private isLast = false;
  /** Both are set while a request is under way. */
  private attempt: Attempt | undefined;
  private parser: ResponseParser | undefined;
  private idleTimer: NodeJS.Timeout | undefined;
  private idleMs = 0;

  /** @param openedAt monotonic milliseconds */
  constructor(
    private readonly socket: Socket,
    private readonly host: string,
    readonly openedAt: number,
    private readonly pool: ConnectionPool,
  ) {
    socket.on('data', (bytes: Buffer) => this.onData(bytes));
    socket.on('error', (error) => this.onEnd(error));
    socket.on('end', () => this.onEnd());
    socket.on('close', () => this.onEnd());
    // The deadline of a running attempt keeps the process alive.
    socket.unref();
  }

  /** @param isLast whether the connection closes after this request */
  send(post: Post, isLast: boolean): void {
    const { attempt, body } = post;
    const { socket } = this;
    this.attempt = attempt;
    this.parser = new ResponseParser(this);
    this.isLast = isLast;
    const abort = (): void => void (this.attempt === attempt && this.close());
    attempt.onRequestStart({ abort, carriedBefore: this.carried });
    this.carried += 1;
    try {
      const head = headOf(post, this.host, isLast);
      socket.cork();
      socket.write(head, 'latin1');
      socket.write(body);
      socket.uncork();
    } catch (error) {
      this.fail(error as Error);
    }
  }

  /** Waits for the next request, and closes if none comes. */
  rest(idleMs = idleConnectionMs): void {
    if (idleMs === this.idleMs) this.idleTimer?.refresh();
    else {
      clearTimeout(this.idleTimer);
      this.idleMs = idleMs;
      this.idleTimer = setTimeout(() => this.attempt ?? this.close(), idleMs).unref();
    }
    this.pool.onIdle(this);
  }

  /** A running attempt hears nothing of it. */
  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.release();
    clearTimeout(this.idleTimer);
    this.socket.destroy();
    this.pool.onClosed(this);
  }

  onResponseStart(status: number, headers: ResponseHeaders): void {
    this.attempt?.onResponseStart(status, headers);
  }

  onResponseData(chunk: Buffer): void {
    this.attempt?.onResponseData(chunk);
  }

  private onData(bytes: Buffer): void {
    const { attempt, parser } = this;
    // Nobody asked for these bytes, and they must not count as the next response.
    if (attempt === undefined || parser === undefined) return this.close();
    try {
      attempt.onResponseStarted();
      parser.read(bytes);
    } catch (error) {
      return this.fail(error as Error);
    }
    if (!parser.isComplete || !this.isOpen) return;
    this.release();
    const idleMs = parser.isPersistent && !this.isLast ? idleMsAfter(parser.headers) : 0;
    if (idleMs > 0) this.rest(idleMs);
    else this.close();
    attempt.onResponseEnd();
  }

  private onEnd(error?: Error): void {
    if (!this.isOpen) return;
    const { attempt, parser } = this;
    // A receiver that closes without reading the whole request causes a reset.
    const isRegular = error === undefined || errorCode(error) === 'ECONNRESET';
    if (attempt === undefined) return this.close();
    if (!isRegular || !parser?.endsWithConnection)
      return this.fail(error ?? new ConnectionClosed());
    this.close();
    attempt.onResponseEnd();
  }

  private fail(error: Error): void {
    const { attempt } = this;
    this.close();
    attempt?.onResponseError(error);
  }

  private release(): void {
    this.attempt = undefined;
    this.parser = undefined;
  }
}
