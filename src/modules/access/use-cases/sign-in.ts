import { Inject, Injectable, Logger } from '@nestjs/common';
import { randomBytes } from 'node:crypto';

import { principalOf, type Principal } from '#kits/auth/principal.js';
import { ROLE_SCOPES } from '#kits/auth/roles.js';
import { MAX_SECONDS } from '#kits/auth/sessions/session.dto.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { newUid } from '#lib/entities/ids.js';
import { messageOf } from '#lib/errors/message-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { NoRole, ProviderUnavailable, SignInFailed } from '../domain/access.errors.js';
import { keyStateOf } from '../domain/api-key-record.js';
import {
  mappingOf,
  nameOf,
  personIdOf,
  roleOf,
  type Claims,
  type PersonKey,
} from '../domain/person.js';
import { IdentityProvider, UserInfoRefused, type Challenge } from '../oidc/identity-provider.js';
import { PersonStore } from '../persistence/person.store.js';
import { SETTINGS_ACTOR } from './end-sign-ins.js';

/** How long a person may take at the provider. */
export const ATTEMPT_SECONDS = 900;

const CONTEXT = 'sign-in';

/** A sign-in under way. The browser keeps it encrypted, so any instance can finish it. */
interface Attempt extends Challenge {
  readonly next: string;
  readonly untilMs: number;
}

/** Signs a person in through the identity provider (ADR 320). */
@Injectable()
export class SignIn {
  private readonly logger = new Logger('SignIn');

  constructor(
    private readonly provider: IdentityProvider,
    private readonly people: PersonStore,
    private readonly cipher: Cipher,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * @param next the console's page to open afterwards
   * @returns the provider's page, and the encrypted attempt for `finish`
   * @throws SignInNotConfigured, ProviderUnavailable
   */
  async start(next: string): Promise<{ url: string; state: string; sealed: string }> {
    const { url, ...challenge } = await this.provider.challenge();
    const untilMs = this.clock.now().getTime() + ATTEMPT_SECONDS * 1_000;
    const attempt: Attempt = { ...challenge, next, untilMs };
    const sealed = this.cipher.encrypt(JSON.stringify(attempt), CONTEXT);
    return { url, state: challenge.state, sealed };
  }

  /**
   * Checks the provider's answer, and stores the person's key.
   * @throws SignInNotConfigured, SignInFailed, ProviderUnavailable, NoRole
   */
  async finish(query: string, sealed = ''): Promise<{ principal: Principal; next: string }> {
    const attempt = this.open(sealed);
    try {
      const key = await this.admit(query, attempt);
      return { principal: principalOf(keyStateOf(key)), next: attempt.next };
    } catch (error) {
      this.logger.warn(messageOf(error));
      throw error;
    }
  }

  /** Tries the settings at the provider. @throws SignInNotConfigured */
  async check(): Promise<{ ok: boolean; detail: string }> {
    const { issuer, redirectUri } = this.provider.settings;
    try {
      await this.provider.tryClient();
      const detail = `${issuer} answers, and does not reject the client. It must allow the redirect URI ${redirectUri}.`;
      return { ok: true, detail };
    } catch (error) {
      if (!(error instanceof SignInFailed || error instanceof ProviderUnavailable)) throw error;
      return { ok: false, detail: error.message };
    }
  }

  private open(sealed: string): Attempt {
    const { redirectUri } = this.provider.settings;
    if (this.cipher.canDecrypt(sealed, CONTEXT)) {
      const attempt = JSON.parse(this.cipher.decrypt(sealed, CONTEXT)) as Attempt;
      if (attempt.untilMs > this.clock.now().getTime()) return attempt;
    }
    throw new SignInFailed(
      `This sign-in is over, or this browser has not started it. Allow cookies, and start again at ${redirectUri}.`,
    );
  }

  /** A person who can no longer show a role also loses the sessions that it gave them. */
  private async admit(query: string, challenge: Challenge): Promise<PersonKey> {
    let claims: Claims | undefined;
    try {
      claims = await this.provider.claimsOf(query, challenge);
      return await this.people.admit(this.keyOf(claims));
    } catch (error) {
      if (error instanceof UserInfoRefused) claims = error.token;
      if (error instanceof UserInfoRefused || error instanceof NoRole)
        await this.people.remove(personIdOf(claims!), SETTINGS_ACTOR);
      throw error;
    }
  }

  private keyOf(claims: Claims): PersonKey {
    const { settings } = this.provider;
    const { role, topics } = roleOf(settings.rules, claims);
    const now = this.clock.now();
    return {
      uid: newUid(),
      id: personIdOf(claims),
      // No text is known that has this hash, so the key is never a bearer token.
      hash: randomBytes(32).toString('hex'),
      encryptedSecretAccessKey: null,
      scopes: ROLE_SCOPES[role],
      topics,
      publishTopics: null,
      subscriptions: null,
      tenant: null,
      createdAt: now,
      createdBy: null,
      // An expiry would raise warnings, and keep an admin from creating keys that last.
      expiresAt: null,
      lastUsedAt: null,
      person: {
        name: nameOf(claims),
        role,
        mapping: mappingOf(settings),
        signedInAt: now.toISOString(),
        expiresAt: new Date(now.getTime() + MAX_SECONDS * 1_000).toISOString(),
      },
    };
  }
}
