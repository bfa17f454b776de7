import type { Dispatcher } from 'undici';

import type { Clock } from '#lib/time/clock.js';
import { classifyBatchResponse } from '../domain/batch-response.js';
import {
  classifyResponse,
  responseShownBytes,
  type AttemptResult,
  type WebhookResponse,
} from '../domain/response.js';
import type { AttemptCode } from '../domain/webhooks.errors.js';
import {
  connectionFailure,
  isLostConnection,
  isUnreadable,
  type ConnectionFailure,
} from './connection-failure.js';
import { interimResponses, openEndedBodyMs, responseBodyBytes } from './send-limits.js';

/** The received part of a response. */
class PartialResponse {
  /** 0 until the response starts. */
  status = 0;
  headers: WebhookResponse['headers'] = {};
  private interim = 0;
  private received = 0;
  private readonly shown: Buffer[] = [];

  /** @param ofBatch whether the request is a batch */
  constructor(private readonly ofBatch: boolean) {}

  /** Whether the result depends on the whole body, which may reject events of a batch. */
  get needsBody(): boolean {
    return this.ofBatch && this.successful;
  }

  get successful(): boolean {
    return this.status >= 200 && this.status <= 299;
  }

  /**
   * Whether the headers specify where the body ends (RFC 9112, section 6.3). If not, the body ends
   * only with the connection, so the attempt waits for it only briefly.
   */
  get hasEnd(): boolean {
    const coding = this.headers['transfer-encoding'];
    if (coding !== undefined) return /chunked$/i.test(String(coding));
    return 'content-length' in this.headers;
  }

  /**
   * Whether this is how a server ends a connection after an invalid request or an idle timeout. On
   * a reused connection, such a response may not be meant for this request, which is then repeated.
   */
  get endsConnection(): boolean {
    const isRefusal = this.status === 400 || this.status === 408 || this.status === 501;
    return isRefusal && /^close$/i.test(String(this.headers['connection']));
  }

  /**
   * Counts an interim (1xx) response.
   * @returns whether there were too many
   */
  countInterim(): boolean {
    this.interim += 1;
    return this.interim > interimResponses;
  }

  /**
   * Adds a part of the body. Keeps only what the result needs: the start of a failure's body, or
   * the whole body of a 2xx response to a batch.
   * @returns whether the body is too large
   */
  addBody(chunk: Buffer): boolean {
    const missing = responseShownBytes - this.received;
    // Copy the bytes, so that the chunk's larger buffer can be freed.
    if (this.needsBody) this.shown.push(Buffer.from(chunk));
    else if (missing > 0 && !this.successful)
      this.shown.push(Buffer.from(chunk.subarray(0, missing)));
    this.received += chunk.length;
    return this.received > responseBodyBytes;
  }

  toResponse(): WebhookResponse {
    const { status, headers } = this;
    const tooLarge = this.received > responseBodyBytes;
    return { status, headers, begin: Buffer.concat(this.shown), tooLarge };
  }
}

/** The stages of an attempt, each with the error of its timeout. */
const timeouts = {
  connection: ['WEBHOOKS.TIMEOUT_CONNECT', 'Connecting to the receiver took too long.'],
  headers: ['WEBHOOKS.TIMEOUT_HEADERS', 'The receiver did not answer within timeoutSeconds.'],
  body: [
    'WEBHOOKS.TIMEOUT_BODY',
    'The receiver did not complete its response within timeoutSeconds.',
  ],
} as const;

const failure = ({ outcome, error }: ConnectionFailure, durationMs: number): AttemptResult =>
  outcome === 'refused'
    ? { outcome, error, durationMs }
    : { outcome, error, slowDown: false, durationMs };

/** Is told how an attempt ends, and when its request must be sent again. */
export interface AttemptListener {
  /** The result of the attempt. Either this or `abandoned` is called, once. */
  settle(result: AttemptResult): void;
  abandoned(reason: Error): void;
  /** Sends the request again, over a connection of its own. Called at most once. */
  repeat(): void;
  /**
   * A repeated request got a different response over its own connection, so other requests to this
   * origin should get their own connections too.
   */
  preferSingle(): void;
}

/** A connection that can serve several attempts, one after the other. */
export interface SharedConnection {
  /** Number of its attempts, including the present one. */
  carried: number;
  /**
   * Whether the connection had been idle for so long before the present attempt that it may be
   * dead.
   */
  readonly hadLongBeenIdle: boolean;
  /**
   * Closes the idle connections to the same origin. If this connection was silently dropped while
   * it was idle, they probably were too.
   */
  closeIdleSiblings(): void;
  /**
   * Lets the connection leave its pool if it is closed or its server has failed.
   * @param status the status of the attempt's response, or 0 if no response has begun
   */
  attemptEnded(status: number): void;
}

/** The functions of an HTTP client that an attempt uses. */
interface Controller {
  abort(reason: Error): void;
}

/**
 * One attempt with undici's events, from its start to its result. It has exactly one result.
 *
 * An error on a shared connection may have nothing to do with this request. The request is then
 * sent a second time, within the same deadline and over a connection of its own, if:
 * - The connection served another attempt before, and ended without a response: a receiver may
 *   close an idle connection at any moment, even while a request is on its way.
 * - It served another attempt before, and the receiver ends it with a 400, 408 or 501: it waited
 *   too long, or mistook the unread body of the former request for the next one.
 * - Undici cannot parse the response. A client that reads only one response may be less strict.
 *
 * One deadline covers connection, headers and body. Undici's own timeouts are accurate to half a
 * second and restart with every byte, so a slow receiver could block an attempt for ever.
 *
 * If the body of a response is incomplete:
 * - Because it is too large: the status decides. The limit is ours, and the receiver has succeeded.
 * - After 2xx, because of the deadline or a lost connection: the attempt failed. A response is
 *   complete only with its body (RFC 9112, section 8), and the receiver may have failed after its
 *   headers. The message id lets it detect a duplicate.
 * - After any other status: the status decides, because no body could make it a success.
 *
 * A body without a length ends with the connection. Some receivers omit the length and keep the
 * connection open, so such a response counts as complete after a moment.
 *
 * A 2xx response to a batch counts only with its whole body, which may reject events.
 */
export class Attempt implements Dispatcher.DispatchHandler {
  /** The attempt's index in `AttemptsUnderWay`, which maintains this field. */
  index = -1;
  private done = false;
  private waitsFor: keyof typeof timeouts = 'connection';
  private connection: SharedConnection | undefined;
  private controller: Controller | undefined;
  private answered = false;
  private readonly startedMs: number;
  private readonly deadline: NodeJS.Timeout;
  private openEnd: NodeJS.Timeout | undefined;
  private response: PartialResponse;
  /**
   * Set if the request was repeated because of a doubtful response: the status of a response that
   * seemed to belong to another request, or 0 if the response could not be parsed.
   */
  private doubted: number | undefined;

  /** @param batchEvents how many events the request's batch has, or 0 if it is not a batch */
  constructor(
    timeoutMs: number,
    private readonly clock: Clock,
    private readonly listener: AttemptListener,
    private readonly batchEvents = 0,
  ) {
    this.response = new PartialResponse(batchEvents > 0);
    this.startedMs = clock.monotonicMs();
    // After a stall of this process, timers run before the responses that arrived in time are read.
    this.deadline = setTimeout(() => setImmediate(() => this.expire()), timeoutMs);
  }

  /** Whether the attempt has a result or was abandoned. */
  get ended(): boolean {
    return this.done;
  }

  /** Aborts the attempt without a result. It stays unknown whether the receiver has the event. */
  abandon(reason: Error): void {
    if (this.done) return;
    this.end();
    this.hangUp();
    this.listener.abandoned(reason);
  }

  /**
   * Notes the pooled connection that will carry the attempt. Its earlier use decides whether a
   * failed request is repeated.
   */
  useConnection(connection: SharedConnection): void {
    this.connection = connection;
  }

  onRequestStart(controller: Controller): void {
    if (this.connection !== undefined) this.connection.carried += 1;
    this.controller = controller;
    if (this.done) this.hangUp();
    else this.waitsFor = 'headers';
  }

  /**
   * Undici calls this at the first byte of a response. From then on, a lost connection or a timeout
   * is no longer blamed on a connection that died while it was idle.
   */
  onResponseStarted(): void {
    this.answered = true;
  }

  onResponseStart(_: Controller, status: number, headers: WebhookResponse['headers']): void {
    if (status < 200) return this.onInterim(status);
    this.waitsFor = 'body';
    this.response.status = status;
    this.response.headers = headers;
    // Complete without a body, whatever length the headers specify (RFC 9110, section 15.3.5).
    if (status === 204) this.finishByStatus();
    else if (!this.response.hasEnd && !this.response.needsBody)
      this.openEnd = setTimeout(() => this.endByStatus(), openEndedBodyMs);
  }

  onResponseData(_: Controller, chunk: Buffer): void {
    if (this.response.addBody(chunk)) this.endByStatus();
  }

  onResponseEnd(): void {
    if (this.done) return;
    const { endsConnection, status } = this.response;
    if (!endsConnection || !this.isNext) this.finishByStatus();
    // A 408 only ends an idle connection, so it does not show that the origin needs a connection
    // for each request.
    else this.repeat(status === 408 ? undefined : status);
  }

  onResponseError(_: Controller | undefined, error: Error): void {
    if (this.done) return;
    const { status, successful } = this.response;
    if (status !== 0 && !successful) this.finishByStatus();
    else if (this.connection !== undefined && isUnreadable(error)) this.repeat(0);
    else if (this.isNext && !this.answered && isLostConnection(error)) this.repeat();
    else this.finish((durationMs) => failure(connectionFailure(error), durationMs));
  }

  /**
   * Whether the connection has served an earlier attempt, so that an error may have nothing to do
   * with this request. `carried` includes this attempt only once it has started.
   */
  private get isNext(): boolean {
    const { carried = 0 } = this.connection ?? {};
    return carried > (this.controller === undefined ? 0 : 1);
  }

  private repeat(doubted?: number): void {
    this.doubted = doubted;
    clearTimeout(this.openEnd);
    this.connection = undefined;
    this.controller = undefined;
    this.waitsFor = 'connection';
    this.response = new PartialResponse(this.batchEvents > 0);
    this.listener.repeat();
  }

  private onInterim(status: number): void {
    const tooMany = this.response.countInterim();
    if (status === 101)
      this.fail('WEBHOOKS.ANSWER_INVALID', 'The receiver tried to switch to another protocol.');
    else if (tooMany)
      this.fail('WEBHOOKS.ANSWER_INVALID', 'The receiver sent too many interim responses.');
    if (this.done) this.hangUp();
  }

  private expire(): void {
    if (this.done) return;
    if (this.waitsFor === 'body' && !this.response.successful) return this.endByStatus();
    const [code, message] = timeouts[this.waitsFor];
    const isSuspect = this.connection?.hadLongBeenIdle === true && !this.answered;
    if (isSuspect) this.connection?.closeIdleSiblings();
    this.finish((durationMs) => ({
      ...failure({ outcome: 'failed', error: { code, message } }, durationMs),
      ...(isSuspect && { isConnectionSuspect: true }),
    }));
    this.hangUp();
  }

  /**
   * Ends the attempt with the result that its status implies, without reading the rest of the body.
   */
  private endByStatus(): void {
    this.finishByStatus();
    this.hangUp();
  }

  private finishByStatus(): void {
    const response = this.response.toResponse();
    const isBetter = this.doubted !== undefined && this.doubted !== response.status;
    if (isBetter && !this.done) this.listener.preferSingle();
    this.finish((durationMs) =>
      this.response.needsBody
        ? classifyBatchResponse(response, this.batchEvents, durationMs)
        : classifyResponse(response, durationMs, this.clock.now()),
    );
  }

  private fail(code: AttemptCode, message: string): void {
    const failed: ConnectionFailure = { outcome: 'failed', error: { code, message } };
    this.finish((durationMs) => failure(failed, durationMs));
  }

  private finish(result: (durationMs: number) => AttemptResult): void {
    if (this.done) return;
    this.end();
    this.listener.settle(result(Math.round(this.clock.monotonicMs() - this.startedMs)));
  }

  private end(): void {
    this.done = true;
    this.connection?.attemptEnded(this.response.status);
    clearTimeout(this.deadline);
    clearTimeout(this.openEnd);
  }

  /** Closes the connection, if there is one, without reading the rest of the response. */
  private hangUp(): void {
    this.controller?.abort(new Error('The attempt has ended.'));
  }
}

/** The request of an attempt, for either HTTP client. */
export interface Post {
  readonly attempt: Attempt;
  /** `https://host:port`. */
  readonly origin: string;
  /** Path and query. */
  readonly path: string;
  readonly method: 'POST';
  /** Alternating names and values, without the headers for host, length and connection. */
  readonly headers: string[];
  readonly body: Buffer;
}
