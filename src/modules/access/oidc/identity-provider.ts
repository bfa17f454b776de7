import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { randomBytes } from 'node:crypto';
import type { ClientAuth, Configuration } from 'openid-client';

import { signInConfig, type OidcSettings } from '#common/config/sign-in.config.js';
import { quoteWithout } from '#common/errors/hide-secrets.js';
import { ProviderUnavailable, SignInFailed, SignInNotConfigured } from '../domain/access.errors.js';
import { valuesOf, withUserInfo, type Claims } from '../domain/person.js';

/** For each request to the provider. */
const TIMEOUT_SECONDS = 5;

/** The random values that tie the provider's answer to one sign-in. */
export interface Challenge {
  readonly state: string;
  readonly nonce: string;
  /** Of PKCE. */
  readonly verifier: string;
}

/** The fields that the library's errors and their causes may have. */
interface Fault {
  readonly message?: string;
  readonly code?: string;
  readonly status?: number;
  readonly error?: string;
  readonly error_description?: string;
  readonly body?: { readonly issuer?: string };
  readonly cause?: Fault;
}

/** An installation without sign-in never loads it. */
const library = () => import('openid-client');

const random = (): string => randomBytes(32).toString('base64url');

const chainOf = (fault: Fault | undefined): Fault[] =>
  fault ? [fault, ...chainOf(fault.cause)] : [];

const isOutage = ({ code, status = 0, message }: Fault): boolean =>
  code === 'OAUTH_TIMEOUT' || status >= 500 || message === 'fetch failed';

/** The library's own messages are general; their causes name the claim or the address. */
function wordsOf(fault: Fault): (string | undefined)[] {
  if (fault.error !== undefined) return [fault.error, fault.error_description];
  return chainOf(fault).map(({ message, code, status, body }) =>
    status === undefined ? message || code || body?.issuer : `status ${status}`,
  );
}

/** Speaks OpenID Connect: the code flow with PKCE. It keeps none of the provider's tokens. */
@Injectable()
export class IdentityProvider {
  private discovering: Promise<Configuration> | undefined;

  constructor(@Inject(signInConfig.KEY) private readonly config: ConfigType<typeof signInConfig>) {}

  /** @throws SignInNotConfigured */
  get settings(): OidcSettings {
    if (this.config.oidc === undefined) throw new SignInNotConfigured();
    return this.config.oidc;
  }

  /** The provider's page for a new sign-in. @throws SignInNotConfigured, ProviderUnavailable */
  async challenge(): Promise<Challenge & { readonly url: string }> {
    const [provider, oidc] = [await this.discover(), await library()];
    const [state, nonce, verifier] = [random(), random(), random()];
    const { href: url } = oidc.buildAuthorizationUrl(provider, {
      redirect_uri: this.settings.redirectUri,
      scope: this.settings.scopes ?? this.defaultScopes(provider),
      state,
      nonce,
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
    return { url, state, nonce, verifier };
  }

  /**
   * Redeems the code, and checks the ID token. Asks userinfo if the token lacks a claim.
   * @param query the whole query with which the provider has sent the browser back
   * @throws SignInNotConfigured, ProviderUnavailable, SignInFailed
   */
  async claimsOf(query: string, { state, nonce, verifier }: Challenge): Promise<Claims> {
    const [provider, oidc] = [await this.discover(), await library()];
    const url = Object.assign(new URL(this.settings.redirectUri), { search: query });
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    const wanted = ['email', 'email_verified', ...this.settings.rules.map(({ claim }) => claim)];
    try {
      const tokens = await oidc.authorizationCodeGrant(provider, url, checks);
      // With a nonce, the library insists on an ID token.
      const claims = tokens.claims()!;
      const isComplete = wanted.every((claim) => valuesOf(claims, claim).length > 0);
      if (isComplete || !provider.serverMetadata().userinfo_endpoint) return claims;
      const info = await oidc.fetchUserInfo(provider, tokens.access_token, claims.sub);
      return withUserInfo(claims, info);
    } catch (error) {
      throw this.failure('The sign-in has failed', error as Fault);
    }
  }

  /**
   * Redeems an invented code. A provider that accepts the client objects only to that code.
   * @throws SignInNotConfigured, ProviderUnavailable, SignInFailed
   */
  async tryClient(): Promise<void> {
    const [provider, oidc] = [await this.discover(), await library()];
    const { redirectUri } = this.settings;
    const grant = { code: random(), code_verifier: random(), redirect_uri: redirectUri };
    await oidc.genericGrantRequest(provider, 'authorization_code', grant).catch((fault: Fault) => {
      if (fault.error !== 'invalid_grant')
        throw this.failure("The provider rejects the client's id or secret", fault);
    });
  }

  /** Some providers send groups only for this scope, and others refuse a scope that they lack. */
  private defaultScopes(provider: Configuration): string {
    const asksForGroups =
      this.settings.rules.some(({ claim }) => claim === 'groups') &&
      provider.serverMetadata().scopes_supported?.includes('groups');
    return `openid email profile${asksForGroups ? ' groups' : ''}`;
  }

  /** Sign-ins are rare, so no cache can go stale. A flood of them shares one request at a time. */
  private discover(): Promise<Configuration> {
    this.discovering ??= this.readMetadata(this.settings).finally(() => {
      this.discovering = undefined;
    });
    return this.discovering;
  }

  private async readMetadata({ issuer, clientId, clientSecret }: OidcSettings) {
    const oidc = await library();
    // The body comes first, because providers disagree on how to decode the header.
    const authenticate: ClientAuth = (server, ...request) => {
      const inBody = server.token_endpoint_auth_methods_supported?.includes('client_secret_post');
      return (inBody ? oidc.ClientSecretPost : oidc.ClientSecretBasic)(clientSecret)(
        server,
        ...request,
      );
    };
    // Otherwise the library would trust the connection, and not check the token's signature.
    const execute = [oidc.enableNonRepudiationChecks];
    if (issuer.startsWith('http:')) execute.push(oidc.allowInsecureRequests);
    const provider = await oidc
      .discovery(new URL(issuer), clientId, {}, authenticate, { execute, timeout: TIMEOUT_SECONDS })
      .catch((fault: Fault) => {
        throw this.unavailable(fault);
      });
    // The library accepts Entra's `common`, with which every other company could assign roles.
    const named = provider.serverMetadata().issuer;
    if (new URL(named).href === new URL(issuer).href) return provider;
    throw this.unavailable({ message: `it calls itself ${named}` });
  }

  private failure(what: string, fault: Fault): Error {
    if (chainOf(fault).some(isOutage)) return this.unavailable(fault);
    return new SignInFailed(`${what} (${this.reasonOf(fault)}).`);
  }

  private unavailable(fault: Fault): Error {
    const { issuer } = this.settings;
    return new ProviderUnavailable(`Cannot use the issuer ${issuer} (${this.reasonOf(fault)}).`);
  }

  private reasonOf(fault: Fault): string {
    return quoteWithout(wordsOf(fault).filter(Boolean).join(': '), [this.settings.clientSecret]);
  }
}
