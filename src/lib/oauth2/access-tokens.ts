import type { Clock } from '#lib/time/clock.js';
import { formsOf, type TokenGrant } from './client-credentials.js';

/** Shares of a token's lifetime. */
export interface TokenTimes {
  /** From here on, the next token is requested while this one is still used. */
  readonly renewAt: number;
  /** From here on, the token could expire on its way to the receiver. */
  readonly useUntil: number;
}

/** The result of a token request, also a failure, stands for this long. */
const REQUEST_PAUSE_MS = 1_000;
/** A receiver that refuses every token causes one token request in this time. */
const DISCARD_PAUSE_MS = 10_000;

/** A token, with its times on the monotonic clock. */
export interface AccessToken {
  readonly value: string;
  /** Texts that no result may contain. */
  readonly confidential: readonly string[];
  readonly renewAtMs: number;
  readonly useUntilMs: number;
}

const isGrant = (result: object): result is TokenGrant => !('error' in result);

/** The token of one client. All callers share it, and at most one token request runs. */
export class AccessTokens<Failure extends { readonly error: unknown }> {
  private token: AccessToken | undefined;
  private latestRequest: Promise<AccessToken | Failure> | undefined;
  /** Infinity while a request runs. */
  private nextRequestMs = -Infinity;
  private nextDiscardMs = -Infinity;

  /** @param request asks the token endpoint; it ends in bounded time and never rejects */
  constructor(
    private readonly request: () => Promise<TokenGrant | Failure>,
    private readonly clock: Clock,
    private readonly times: TokenTimes = { renewAt: 0.75, useUntil: 0.9 },
  ) {}

  /** Whether it has a token that may still be used. */
  get hasToken(): boolean {
    return this.token !== undefined && this.clock.monotonicMs() < this.token.useUntilMs;
  }

  /** The cached token, or the result of a request. A failed renewal leaves a valid token in use. */
  current(): AccessToken | Promise<AccessToken | Failure> {
    const { token } = this;
    const now = this.clock.monotonicMs();
    if (token !== undefined && now < token.renewAtMs) return token;
    if (this.latestRequest === undefined || now >= this.nextRequestMs)
      this.latestRequest = this.renew();
    return token !== undefined && now < token.useUntilMs ? token : this.latestRequest;
  }

  /** Drops a token that the receiver has refused, unless another one was dropped a moment ago. */
  discard(refused: AccessToken): void {
    if (!this.heeds(refused)) return;
    this.token = undefined;
    if (this.nextRequestMs !== Infinity) this.latestRequest = undefined;
  }

  /** Like `discard`, for a token that other receivers may accept: it stays until the next is here. */
  replace(refused: AccessToken): void {
    if (!this.heeds(refused)) return;
    this.token = { ...refused, renewAtMs: -Infinity };
    if (this.nextRequestMs !== Infinity) this.latestRequest = this.renew();
  }

  /** Whether a refusal concerns the present token, and is the first after the pause. */
  private heeds(refused: AccessToken): boolean {
    const now = this.clock.monotonicMs();
    if (refused !== this.token || now < this.nextDiscardMs) return false;
    this.nextDiscardMs = now + DISCARD_PAUSE_MS;
    return true;
  }

  private async renew(): Promise<AccessToken | Failure> {
    const startedMs = this.clock.monotonicMs();
    this.nextRequestMs = Infinity;
    const grant = await this.request();
    this.nextRequestMs = this.clock.monotonicMs() + REQUEST_PAUSE_MS;
    if (!isGrant(grant)) return grant;
    this.token = {
      value: grant.value,
      confidential: formsOf(grant.value),
      renewAtMs: startedMs + grant.lifetimeMs * this.times.renewAt,
      useUntilMs: startedMs + grant.lifetimeMs * this.times.useUntil,
    };
    return this.token;
  }
}
