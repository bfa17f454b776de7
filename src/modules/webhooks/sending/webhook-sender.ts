import { setImmediate as nextTurn } from 'node:timers/promises';

import { ShuttingDown } from '#lib/http/request-errors.js';
import type { AddressGuard } from '#lib/net/address-guard.js';
import type { EgressProxy } from '#lib/net/egress-proxy.js';
import { ExpiringSet } from '#lib/net/expiring-set.js';
import { guardedConnector, type TargetTls } from '#lib/net/guarded-connector.js';
import { systemClock, type Clock } from '#lib/time/clock.js';
import { withoutInjectedTracing } from '#lib/tracing/injected-sdk.js';
import { withoutTexts } from '../domain/hidden-values.js';
import {
  batchIdOf,
  batchPayloadOf,
  payloadOf,
  traceOfAttempt,
  withoutChain,
  type OutgoingEvent,
  type Payload,
} from '../domain/payload.js';
import type { AttemptResult } from '../domain/response.js';
import { sign } from '../domain/signature.js';
import { Attempt, type AttemptListener, type Post } from './attempt.js';
import { Connections } from './connections.js';
import { IdleConnections } from './idle-connections.js';
import { OAuth2Attempts } from './oauth2-attempts.js';
import { Renewals } from './renewals.js';
import type { TargetOrigin } from './runtime/ports.js';
import {
  assumedHandshakeMs,
  shortLivedMs,
  singleConnectionOrigins,
  singleConnectionsMs,
} from './send-limits.js';
import type { ClientTls, WebhookTarget } from './webhook-target.js';

/**
 * The running attempts that one signal aborts. When an attempt ends, the last one in the array
 * moves to its index. A Map would keep removed attempts from being garbage collected, because its
 * old hash tables link to new ones.
 */
export class AttemptsUnderWay {
  private readonly attempts: Attempt[] = [];

  /** Abandons all added attempts when the signal aborts, with a single listener on the signal. */
  constructor(signal: AbortSignal) {
    signal.addEventListener('abort', () => this.breakOff(signal.reason as Error), { once: true });
  }

  add(attempt: Attempt): void {
    attempt.index = this.attempts.length;
    this.attempts.push(attempt);
  }

  delete({ index }: Attempt): void {
    const last = this.attempts.pop();
    if (last === undefined || last.index === index) return;
    this.attempts[index] = last;
    last.index = index;
  }

  private breakOff(reason: Error): void {
    for (const attempt of this.attempts.splice(0)) attempt.abandon(reason);
  }
}

/** An event for a target. */
export interface WebhookRequest {
  readonly target: WebhookTarget;
  readonly event: OutgoingEvent;
  /** Further headers of this request only, as alternating names and values. */
  readonly headers?: readonly string[];
  /** The trace context of the attempt's span. If it is missing, the receiver gets the event's. */
  readonly traceparent?: string | undefined;
}

/** Events for a target, in one request. */
export interface WebhookBatchRequest {
  readonly target: WebhookTarget;
  readonly items: readonly OutgoingEvent[];
}

type AnyRequest = WebhookRequest | WebhookBatchRequest;

/** An attempt with an expired client certificate is retried, because a user may still renew it. */
const expired = ({ expiresAt }: ClientTls): AttemptResult => ({
  outcome: 'failed',
  error: {
    code: 'WEBHOOKS.CERTIFICATE_EXPIRED',
    message: `The client certificate expired at ${new Date(expiresAt).toISOString()}. Give the webhook a new one.`,
  },
  slowDown: false,
  durationMs: 0,
});

/**
 * Sends signed webhooks (Standard Webhooks 1.0) over pooled connections. Each running attempt has
 * its own connection, which the next attempt to that origin takes over. So no attempt waits for
 * another, even if many subscriptions share a host. Callers must limit the number of running
 * attempts, and pace those that need a new connection: see `originOf`.
 *
 * A request that is repeated within its attempt uses a new connection. If that helps, every request
 * to that origin gets a new connection for an hour.
 */
export class WebhookSender {
  private static count = 0;
  private readonly number = (WebhookSender.count += 1);
  private readonly connections: Connections;
  private readonly oauth2: OAuth2Attempts;
  /** Origins that need a connection per request. */
  private readonly singleOrigins: ExpiringSet;
  private readonly shortLived: ExpiringSet;
  private closing: Promise<void> | undefined;
  private readonly abortable = new WeakMap<AbortSignal, AttemptsUnderWay>();

  /**
   * @param idle the budget of the connections that stay open between requests
   * @param proxy carries every connection
   */
  constructor(
    guard: AddressGuard,
    private readonly clock: Clock = systemClock,
    idle = new IdleConnections(Infinity),
    proxy?: EgressProxy,
  ) {
    const connectorFor = (pem?: TargetTls) => guardedConnector(guard, { ...pem, proxy });
    const shortLived = (this.shortLived = new ExpiringSet(shortLivedMs, clock));
    const renewals = new Renewals(clock);
    this.connections = new Connections(connectorFor, { guard, clock, idle, shortLived, renewals });
    this.oauth2 = new OAuth2Attempts((tls) => this.connections.of(tls).connect, clock);
    this.singleOrigins = new ExpiringSet(singleConnectionsMs, clock, singleConnectionOrigins);
  }

  /**
   * Makes one attempt. Every error of the receiver or the network becomes a result. An attempt ends
   * within the target's timeout.
   * @param signal aborts the attempt: the promise rejects with its reason, and it is unknown
   * whether the receiver has the event
   * @throws ShuttingDown
   */
  send(request: AnyRequest, signal?: AbortSignal): Promise<AttemptResult> {
    const { target } = request;
    if (this.closing !== undefined) return Promise.reject(new ShuttingDown());
    if (target.refusal !== undefined)
      return Promise.resolve({ outcome: 'refused', error: target.refusal, durationMs: 0 });
    if (signal?.aborted === true) return Promise.reject(signal.reason as Error);
    const { tls, oauth2 } = target;
    if (tls !== undefined && tls.expiresAt < this.clock.now().getTime())
      return Promise.resolve(expired(tls));
    if (oauth2 === undefined) return this.attempt(request, signal);
    // Once there is a token, `send` runs again and repeats the checks above. The `authorized`
    // target has the token in its headers and no `oauth2`, so the recursion ends there.
    const send = (authorized: WebhookTarget) =>
      this.send({ ...request, target: authorized }, signal);
    return this.oauth2.attempt(target, oauth2, send, signal);
  }

  /** Accepts no more attempts, waits for running ones and closes all connections. */
  close(): Promise<void> {
    return (this.closing ??= this.closeConnections());
  }

  private attempt(request: AnyRequest, signal: AbortSignal | undefined): Promise<AttemptResult> {
    const { target } = request;
    return new Promise((resolve, reject) => {
      const underWay = signal && this.underWay(signal);
      const listener: AttemptListener = {
        settle: (result) => {
          underWay?.delete(attempt);
          if (result.outcome === 'delivered') resolve(result);
          else resolve({ ...result, error: withoutTexts(result.error, target.confidential) });
        },
        abandoned: reject,
        // Signed again, because the timestamp must be the time of sending.
        repeat: () => this.transmit(this.postOf(request, attempt), target.tls, 'single'),
        preferSingle: () => this.singleOrigins.add(target.origin),
      };
      const batchEvents = 'items' in request ? request.items.length : 0;
      const attempt = new Attempt(target.timeoutMs, this.clock, listener, batchEvents);
      underWay?.add(attempt);
      this.dispatch(this.postOf(request, attempt), target.tls);
    });
  }

  /**
   * A live view of the connections that a target's attempts can take over. From it, `Handshakes`
   * tells whether an attempt would have to open a connection, and so must wait for permission.
   */
  originOf({ origin, tls }: WebhookTarget): TargetOrigin {
    const { connections, singleOrigins, shortLived } = this;
    const pool = () => connections.existing(tls)?.pooled.poolOf(origin);
    return {
      id: `${this.number} ${origin} ${tls?.id ?? ''}`,
      isSecure: origin.startsWith('https:'),
      connections: () => (singleOrigins.has(origin) ? 0 : (pool()?.connections.size ?? 0)),
      handshakeMs: () =>
        singleOrigins.has(origin) || shortLived.has(origin)
          ? undefined
          : (pool()?.handshakeMs ?? assumedHandshakeMs),
    };
  }

  /**
   * Whether the target has an OAuth access token that is still usable. A subscriber with a token
   * stays in memory, because providers limit or bill new tokens. Sending does not depend on this
   * check.
   */
  hasToken({ oauth2 }: WebhookTarget): boolean {
    return oauth2 !== undefined && this.oauth2.hasToken(oauth2);
  }

  private async closeConnections(): Promise<void> {
    // Wait for the attempts that were started in this turn of the event loop.
    await nextTurn();
    await this.oauth2.close();
    await this.connections.close();
  }

  private underWay(signal: AbortSignal): AttemptsUnderWay {
    return this.abortable.getOrInsertComputed(signal, () => new AttemptsUnderWay(signal));
  }

  private postOf(request: AnyRequest, attempt: Attempt): Post {
    const { origin, path } = request.target;
    const { headers, body } = this.contentOf(request);
    return { attempt, origin, path, method: 'POST', headers, body };
  }

  /**
   * The headers and the body that a request would carry now, with their secret values. They are
   * used both for sending and for showing a request to a user, for whom the caller must hide the
   * secrets.
   */
  contentOf(request: AnyRequest): Pick<Post, 'headers' | 'body'> {
    const { target } = request;
    const shown = (event: OutgoingEvent) => (target.traceHeaders ? event : withoutChain(event));
    const payload =
      'items' in request
        ? batchPayloadOf(request.items.map(shown))
        : payloadOf(target.payload, shown(request.event));
    return { headers: this.headersOf(request, payload), body: payload.body };
  }

  private dispatch(post: Post, tls: ClientTls | undefined): void {
    const kind = this.singleOrigins.has(post.origin) ? 'single' : 'pooled';
    // A connection becomes free only after the turn of the event loop in which its response ended.
    // Sending at once would open a second connection.
    setImmediate(() => {
      if (!post.attempt.ended) this.transmit(post, tls, kind);
    });
  }

  private transmit(post: Post, tls: ClientTls | undefined, kind: 'pooled' | 'single'): void {
    try {
      const connections = this.connections.of(tls)[kind];
      withoutInjectedTracing(() => connections.send(post));
    } catch (error) {
      // This can happen if this process has a stricter OpenSSL than the process that accepted the
      // client certificate.
      post.attempt.onResponseError(undefined, error as Error);
    }
  }

  private headersOf(request: AnyRequest, payload: Payload): string[] {
    const { target } = request;
    const id = 'items' in request ? batchIdOf(payload.body) : request.event.messageId;
    const timestamp = Math.floor(this.clock.now().getTime() / 1_000);
    const headers = [
      'webhook-id',
      id,
      'webhook-timestamp',
      String(timestamp),
      'webhook-signature',
      sign(target.secrets, id, timestamp, payload.body),
    ];
    if (payload.contentType !== undefined) headers.push('content-type', payload.contentType);
    if ('items' in request) return headers.concat(target.headers);
    const trace = target.traceHeaders ? traceOfAttempt(payload, request.traceparent) : [];
    // No spread: a record from another producer may have more headers than a call can have
    // arguments.
    return headers.concat(target.headers, payload.headers, trace, request.headers ?? []);
  }
}
