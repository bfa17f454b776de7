import { setMaxListeners } from 'node:events';
import { Client, errors, type buildConnector, type Dispatcher } from 'undici';

import { unlessAborted, waitAtMost } from '#lib/async/wait.js';
import { AccessTokens, type AccessToken } from '#lib/oauth2/access-tokens.js';
import { tokenRequestOf, type TokenGrant } from '#lib/oauth2/client-credentials.js';
import type { Clock } from '#lib/time/clock.js';
import { withoutInjectedTracing } from '#lib/tracing/injected-sdk.js';
import type { OAuth2Client } from '#model/subscriptions/webhook-credentials.js';
import type { AttemptResult } from '../domain/response.js';
import { readTokenResponse, tokenFailure, type TokenFailure } from '../domain/token-grant.js';
import { connectionFailure } from './connection-failure.js';
import { responseBodyBytes, responseHeaderBytes } from './send-limits.js';
import { defaultHeaders, type WebhookTarget } from './webhook-target.js';

const TOO_LATE = tokenFailure('The token endpoint did not answer within timeoutSeconds.');
const TOO_LARGE = tokenFailure("The token endpoint's response has more than 64 KiB.");

function failureOf(error: Error): TokenFailure {
  if (error instanceof errors.ClientDestroyedError) return TOO_LATE;
  if (error instanceof errors.ResponseExceededMaxSizeError) return TOO_LARGE;
  const { code, message } = connectionFailure(error).error;
  // A failure of Millrace's own proxy keeps its code, so it does not count against the endpoint.
  const kept = code === 'WEBHOOKS.PROXY_FAILED' ? code : undefined;
  return tokenFailure(message.replace(/(?<=[Tt]he )receiver\b/g, 'token endpoint'), kept);
}

/**
 * A copy of the target that sends the access token, and hides it in results.
 * @param timeoutMs what remains of the attempt's time after the wait for the token
 */
const withToken = (
  target: WebhookTarget,
  token: AccessToken,
  timeoutMs: number,
): WebhookTarget => ({
  ...target,
  oauth2: undefined,
  headers: [...target.headers, 'authorization', `Bearer ${token.value}`],
  confidential: [...target.confidential, ...token.confidential],
  timeoutMs,
});

/** Makes the attempts of webhooks that need an OAuth 2.0 access token. */
export class OAuth2Attempts {
  /**
   * Keyed by object identity: a token belongs to one version of one subscription, and ends with it.
   */
  private readonly tokens = new WeakMap<OAuth2Client, AccessTokens<TokenFailure>>();
  private readonly requesting = new Set<Client>();

  /** @param connectorOf opens guarded connections, with the certificate if one is given */
  constructor(
    private readonly connectorOf: (tls: WebhookTarget['tls']) => buildConnector.connector,
    private readonly clock: Clock,
  ) {}

  /**
   * Sends with the present token. After a 401 it sends once more, if it can get a different token.
   * The target's timeout covers all of this. Nothing is sent without a token.
   * @param signal aborts the attempt, which then rejects with the signal's reason. A token request
   *   goes on, because other attempts share it.
   */
  async attempt(
    target: WebhookTarget,
    client: OAuth2Client,
    send: (target: WebhookTarget) => Promise<AttemptResult>,
    signal?: AbortSignal,
  ): Promise<AttemptResult> {
    const tokens = this.tokensOf(target, client);
    const startedMs = this.clock.monotonicMs();
    const elapsedMs = (): number => Math.round(this.clock.monotonicMs() - startedMs);
    const leftMs = (): number => Math.max(target.timeoutMs - elapsedMs(), 1);
    const timed = (result: AttemptResult) => ({ ...result, durationMs: elapsedMs() });

    const token = await waitForToken(tokens, leftMs(), signal);
    if ('error' in token) return timed(token);
    const authorized = withToken(target, token, leftMs());
    const result = await send(authorized);
    if (result.outcome !== 'failed' || result.error.status !== 401) return timed(result);

    tokens.discard(token);
    const renewed = await waitForToken(tokens, leftMs(), signal);
    if ('error' in renewed) return timed(renewed);
    if (renewed.value === token.value) return timed(result);
    const { confidential } = authorized;
    return timed(await send(withToken({ ...target, confidential }, renewed, leftMs())));
  }

  hasToken(client: OAuth2Client): boolean {
    return this.tokens.get(client)?.hasToken === true;
  }

  /** Aborts the token requests that still run, for a shutdown. */
  async close(): Promise<void> {
    await Promise.all([...this.requesting].map((http) => http.destroy()));
  }

  private tokensOf(
    { tls, timeoutMs }: WebhookTarget,
    client: OAuth2Client,
  ): AccessTokens<TokenFailure> {
    return this.tokens.getOrInsertComputed(client, () => {
      const used = client.useClientCertificate ? tls : undefined;
      return new AccessTokens(() => this.requestToken(client, used, timeoutMs), this.clock);
    });
  }

  /**
   * Uses a connection of its own instead of the pool, because the next token request is minutes
   * away.
   */
  private async requestToken(
    client: OAuth2Client,
    tls: WebhookTarget['tls'],
    timeoutMs: number,
  ): Promise<TokenGrant | TokenFailure> {
    const { origin, pathname, search } = new URL(client.tokenUrl);
    const http = new Client(origin, {
      connect: (options, callback) => this.connectorOf(tls)(options, callback),
      maxHeaderSize: responseHeaderBytes,
      maxResponseSize: responseBodyBytes,
    });
    this.requesting.add(http);
    // Undici's own timeouts restart with every byte, and an abort signal does not stop it while it
    // connects.
    const deadline = setTimeout(() => void http.destroy(), timeoutMs);
    try {
      const { statusCode: status, headers, body } = await post(http, pathname + search, client);
      const begin = Buffer.from(await body.arrayBuffer());
      return readTokenResponse({ status, headers, begin }, client, this.clock.now());
    } catch (error) {
      return failureOf(error as Error);
    } finally {
      clearTimeout(deadline);
      this.requesting.delete(http);
      void http.destroy();
    }
  }
}

function post(http: Client, path: string, client: OAuth2Client): Promise<Dispatcher.ResponseData> {
  const { headers, body } = tokenRequestOf(client);
  const request = { method: 'POST', path, headers: { ...defaultHeaders, ...headers }, body };
  return new Promise((resolve) => withoutInjectedTracing(() => resolve(http.request(request))));
}

async function waitForToken(
  tokens: AccessTokens<TokenFailure>,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<AccessToken | TokenFailure> {
  const token = tokens.current();
  if ('value' in token) return token;
  // All attempts of a subscription share one signal, so Node would warn of too many listeners.
  if (signal !== undefined) setMaxListeners(Infinity, signal);
  return (await unlessAborted(waitAtMost(timeoutMs, token), signal)) ?? TOO_LATE;
}
