import { MachineCredentials } from '#lib/aws/machine-credentials.js';
import type { SaslSettings } from '#lib/config/kafka-sign-in.js';
import { quoteWithout } from '#lib/errors/hide-secrets.js';
import { messageOf } from '#lib/errors/message-of.js';
import { AccessTokens, type AccessToken } from '#lib/oauth2/access-tokens.js';
import type { TokenGrant } from '#lib/oauth2/client-credentials.js';
import { systemClock } from '#lib/time/clock.js';
import { LogSignInFailed, type LogUnavailable } from '../log.errors.js';
import { requestToken, signMskToken } from './bearer-tokens.js';

/** A connection signs in again after this share of its session. */
export const RENEW_SESSION_AT = 0.5;
/** Early, so that the issuer can be away for almost half of a token's life. */
const OAUTH_TIMES = { renewAt: 0.5, useUntil: 0.95 };
/** Signing costs nothing, and MSK refuses credentials that are about to end. */
const MSK_TIMES = { ...OAUTH_TIMES, renewAt: 0.05 };
/** AWS's library renews credentials earlier than this before their end, and hides its failures. */
const MSK_STALE_MS = 180_000;

interface TokenFailure {
  readonly error: string;
}

function tokenSourceOf(settings: SaslSettings): (() => Promise<TokenGrant>) | undefined {
  if ('password' in settings) return undefined;
  if ('client' in settings) return () => requestToken(settings.client);
  const machine = new MachineCredentials();
  return async () => signMskToken(settings.region, await machine.get());
}

function adviceOn(settings: SaslSettings): string {
  if ('password' in settings) return 'Check the KAFKA_SASL_ variables.';
  return 'client' in settings
    ? "Check the KAFKA_OAUTH_ variables: the broker's log says what is wrong with the token."
    : 'Check that the role may do kafka-cluster:Connect, and that the port is the one for IAM.';
}

/** The token and the outcomes of sign-ins. All connections of a process share them. */
export class Sasl {
  /** Kafka's name of the mechanism. */
  readonly mechanism: string;
  /** Sign-ins of our own client, by outcome. */
  readonly counts = { new: 0, renewed: 0, failed: 0 };
  /** When the latest token expires. */
  tokenExpiresAt: Date | undefined;
  private readonly tokens: AccessTokens<TokenFailure> | undefined;
  private tokenProblem: string | undefined;
  private refusal: string | undefined;
  /** 0 until a broker has granted one. */
  private latestSessionMs = 0;

  constructor(readonly settings: SaslSettings) {
    const source = tokenSourceOf(settings);
    const times = 'region' in settings ? MSK_TIMES : OAUTH_TIMES;
    this.tokens = source && new AccessTokens(() => this.ask(source), systemClock, times);
    this.mechanism = source ? 'OAUTHBEARER' : settings.mechanism.toUpperCase();
  }

  /** Why the last token request or the last sign-in failed; undefined: neither did. */
  get problem(): string | undefined {
    return this.tokenProblem ?? this.refusal;
  }

  /** Starts a token request if one is due. @returns whether a sign-in need not wait for it */
  refresh(): boolean {
    return !(this.tokens?.current() instanceof Promise);
  }

  /** The token; undefined for a mechanism with a password. @throws LogUnavailable */
  async token(): Promise<AccessToken | undefined> {
    const token = await this.tokens?.current();
    if (token !== undefined && 'error' in token) throw new LogSignInFailed(token.error);
    return token;
  }

  /**
   * Sends a token (RFC 7628).
   * @param exchange sends bytes in SaslAuthenticate, and returns those of the response
   * @throws Error with the broker's challenge. A refusal is no error of the protocol at this point.
   */
  async present(token: AccessToken, exchange: (bytes: Buffer) => Promise<Buffer>): Promise<void> {
    const extensions = 'extensions' in this.settings ? this.settings.extensions : [];
    const fields = ['n,,', `auth=Bearer ${token.value}`, ...extensions, '', ''];
    const challenge = await exchange(Buffer.from(fields.join('\x01')));
    if (challenge.length > 0) throw new Error(challenge.toString());
    this.refusal = undefined;
  }

  /** Notes a sign-in. @param sessionMs Infinity: the broker sets no limit */
  accepted(outcome: 'new' | 'renewed', sessionMs: number): void {
    this.counts[outcome] += 1;
    this.latestSessionMs = sessionMs;
    this.refusal = undefined;
  }

  /** Notes that a broker refused a new connection, and returns the error for it. */
  refused(broker: string, reason: string, token: AccessToken | undefined): LogUnavailable {
    const { settings } = this;
    // The issuer may have revoked the token, or changed its keys. Or it is away, and only this
    // broker needs it to check a token.
    if (token !== undefined) this.tokens?.replace(token);
    const secrets = 'password' in settings ? [settings.password] : (token?.confidential ?? []);
    this.refusal = `Kafka at ${broker} refused the sign-in with ${this.mechanism} (${quoteWithout(reason, secrets)}). ${adviceOn(settings)}`;
    return new LogSignInFailed(this.refusal);
  }

  /** When a session that begins now will probably be due, on the monotonic clock. */
  expectedRenewalMs(): number {
    const tokenMs = (this.tokenExpiresAt?.getTime() ?? Infinity) - Date.now();
    return performance.now() + Math.min(this.latestSessionMs, tokenMs) * RENEW_SESSION_AT;
  }

  private async ask(source: () => Promise<TokenGrant>): Promise<TokenGrant | TokenFailure> {
    const askedAt = Date.now();
    try {
      const grant = await source();
      this.tokenExpiresAt = new Date(askedAt + grant.lifetimeMs);
      const isStale = 'region' in this.settings && grant.lifetimeMs < MSK_STALE_MS;
      this.tokenProblem = isStale
        ? "The machine's AWS credentials end soon, and are not renewed."
        : undefined;
      return grant;
    } catch (error) {
      this.tokenProblem = `Millrace got no token for Kafka. ${messageOf(error)}`;
      return { error: this.tokenProblem };
    }
  }
}
