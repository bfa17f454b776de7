import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { randomBytes } from 'node:crypto';
import type { Configuration, ServerMetadata } from 'openid-client';

import { signInConfig, type OidcSettings } from '#lib/config/sign-in.config.js';
import { quoteWithout } from '#lib/errors/hide-secrets.js';
import { ProviderUnavailable, SignInFailed, SignInNotConfigured } from '../domain/access.errors.js';
import { lacks, needsUserInfo, withUserInfo, type Claims } from '../domain/person.js';

/** For each request to the provider. */
const TIMEOUT_SECONDS = 5;

/** The ways to send the client's secret, with the library's function for each. */
const METHODS = {
  client_secret_post: 'ClientSecretPost',
  client_secret_basic: 'ClientSecretBasic',
} as const;
type Method = keyof typeof METHODS;

/** The provider has signed a person in, but withholds the claims that decide their role. */
export class UserInfoRefused extends SignInFailed {
  /** @param token the claims of the verified ID token */
  constructor(
    message: string,
    readonly token: Claims,
  ) {
    super(message);
  }
}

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
  code === 'OAUTH_TIMEOUT' ||
  status >= 500 ||
  [408, 429].includes(status) ||
  message === 'fetch failed';

/** Whether the provider has refused a request for tokens, and not because of its code. */
const isRefusal = (fault: Fault): boolean =>
  fault.error !== 'invalid_grant' &&
  chainOf(fault).some(({ status }) => status === 400 || status === 401);

const blamesClient = (fault: Fault): boolean =>
  chainOf(fault).some(({ error, status }) => error === 'invalid_client' || status === 401);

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
  private readonly logger = new Logger('SignIn');
  private discovering: Promise<Configuration> | undefined;
  /** The method that the provider last accepted. */
  private method: Method | undefined;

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
    const tokens = await this.redeem(provider, (client) =>
      oidc.authorizationCodeGrant(client, url, checks),
    ).catch((fault: Fault) => {
      throw this.failure('The sign-in has failed', fault);
    });
    // With a nonce, the library insists on an ID token.
    return this.complete(provider, tokens.claims()!, tokens.access_token);
  }

  /**
   * Redeems an invented code. A provider that accepts the client objects only to that code.
   * @throws SignInNotConfigured, ProviderUnavailable, SignInFailed
   */
  async tryClient(): Promise<void> {
    const [provider, oidc] = [await this.discover(), await library()];
    const { redirectUri } = this.settings;
    const grant = { code: random(), code_verifier: random(), redirect_uri: redirectUri };
    await this.redeem(provider, (client) =>
      oidc.genericGrantRequest(client, 'authorization_code', grant),
    ).catch((fault: Fault) => {
      if (fault.error !== 'invalid_grant')
        throw this.failure('The provider refuses to redeem a code', fault);
    });
  }

  /**
   * Asks for tokens, and after a refusal again with the other method. The metadata lists the methods
   * of all clients, but a provider may hold each client to the one that it is registered for.
   * @throws SignInFailed if the provider refuses both, and the library's other errors
   */
  private async redeem<Tokens>(
    provider: Configuration,
    ask: (client: Configuration) => Promise<Tokens>,
  ): Promise<Tokens> {
    const server = provider.serverMetadata();
    const refusals = new Map<Method, Fault>();
    for (const method of this.methodsFor(server)) {
      try {
        const tokens = await ask(await this.clientOf(server, method));
        this.method = method;
        return tokens;
      } catch (error) {
        const fault = error as Fault;
        // If the refused request has used up the code, at least the next sign-in starts right.
        if (fault.error === 'invalid_grant') this.method = method;
        if (!isRefusal(fault)) throw error;
        refusals.set(method, fault);
      }
    }
    const what = [...refusals.values()].every(blamesClient)
      ? "rejects the client's id or secret"
      : 'refuses to redeem a code';
    const reasons = [...refusals].map(([method, fault]) => `${method}: ${this.reasonOf(fault)}`);
    throw new SignInFailed(`The provider ${what} (${reasons.join('; ')}).`);
  }

  /** A listed `client_secret_post` comes first, because providers disagree on how to decode the header. */
  private methodsFor({ token_endpoint_auth_methods_supported: listed }: ServerMetadata): Method[] {
    const all = Object.keys(METHODS) as Method[];
    const first = this.method ?? all.find((method) => listed?.includes(method));
    return first === all[0] ? all : all.toReversed();
  }

  private async clientOf(server: ServerMetadata, method: Method): Promise<Configuration> {
    const [{ issuer, clientId, clientSecret }, oidc] = [this.settings, await library()];
    const client = new oidc.Configuration(
      server,
      clientId,
      {},
      oidc[METHODS[method]](clientSecret),
    );
    client.timeout = TIMEOUT_SECONDS;
    // Otherwise the library would trust the connection, and not check the token's signature.
    oidc.enableNonRepudiationChecks(client);
    if (issuer.startsWith('http:')) oidc.allowInsecureRequests(client);
    return client;
  }

  /** Adds the claims that the ID token lacks. Only a role that depends on them fails with userinfo. */
  private async complete(provider: Configuration, token: Claims, access: string): Promise<Claims> {
    const [{ rules }, oidc] = [this.settings, await library()];
    const wanted = ['email', ...rules.map(({ claim }) => claim)];
    const isComplete = !wanted.some((claim) => lacks(token, claim));
    if (isComplete || !provider.serverMetadata().userinfo_endpoint) return token;
    try {
      return withUserInfo(token, await oidc.fetchUserInfo(provider, access, token.sub));
    } catch (error) {
      const fault = error as Fault;
      const failed = `The provider's userinfo has failed (${this.reasonOf(fault)})`;
      if (needsUserInfo(rules, token)) {
        const message = `${failed}, and the ID token lacks a claim that decides the role.`;
        if (chainOf(fault).some(isOutage)) throw new ProviderUnavailable(message);
        throw new UserInfoRefused(message, token);
      }
      this.logger.warn(`${failed}, so the sign-in uses only the ID token.`);
      return token;
    }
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

  private async readMetadata({ issuer, clientId }: OidcSettings) {
    const oidc = await library();
    const execute = [oidc.enableNonRepudiationChecks];
    if (issuer.startsWith('http:')) execute.push(oidc.allowInsecureRequests);
    const provider = await oidc
      .discovery(new URL(issuer), clientId, {}, undefined, { execute, timeout: TIMEOUT_SECONDS })
      .catch((fault: Fault) => {
        throw this.unavailable(fault);
      });
    // The library accepts Entra's `common`, with which every other company could assign roles.
    const named = provider.serverMetadata().issuer;
    if (new URL(named).href === new URL(issuer).href) return provider;
    throw this.unavailable({ message: `it calls itself ${named}` });
  }

  private failure(what: string, fault: Fault): Error {
    if (fault instanceof SignInFailed) return fault;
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
