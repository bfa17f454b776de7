import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { newUid } from '#lib/entities/ids.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { KeyMissing, SessionOriginForbidden } from '../auth.errors.js';
import { expiryOfToken } from '../expiry.js';
import type { Principal } from '../principal.js';
import { SignedTokens } from '../signed-tokens.js';
import { cookieOf, isFromOwnPage, isOverTls, type BrowserRequest } from './browser-request.js';

const KIND = { name: 'millrace.sessions.v1', prefix: 'mrs_' };

/** The caller of a request with a valid session. */
export type Session = Principal & { readonly sessionExpiresAt: Date };

/** Sessions of the console: a signed token in a cookie, with the rights of its key. */
@Injectable()
export class Sessions {
  private readonly tokens: SignedTokens;
  /** One for each encryption key. A new session gets the first. */
  private readonly cookieNames: readonly string[];

  constructor(
    @Inject(keysConfig.KEY) secrets: ConfigType<typeof keysConfig>,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(keysState) keys: StateTable<KeyState>,
  ) {
    this.tokens = new SignedTokens(KIND, secrets, clock, keys);
    // All ports of a host share cookies, so each installation needs its own name.
    this.cookieNames = this.tokens.fingerprints.map((each) => `millrace_session_${each}`);
  }

  /**
   * Starts a session, and returns it with the values for `Set-Cookie`.
   * @throws KeyMissing if the caller has only a session, which must not prolong itself
   */
  start(
    request: BrowserRequest,
    caller: Principal,
    seconds: number,
  ): { readonly session: Session; readonly cookies: string[] } {
    if (caller.sessionExpiresAt !== undefined) throw new KeyMissing();
    const sessionExpiresAt = expiryOfToken(caller, this.clock.now(), seconds);
    const token = this.tokens.issue(caller.keyUid, newUid(), sessionExpiresAt);
    return {
      session: { ...caller, sessionExpiresAt },
      cookies: this.cookies(request, token, seconds),
    };
  }

  /** Whether a request has this installation's cookie, valid or not. */
  hasCookie(request: BrowserRequest): boolean {
    return this.tokenOf(request) !== undefined;
  }

  /**
   * The session of a request; undefined if it has no valid one.
   * @throws SessionOriginForbidden, TransportUnavailable
   */
  async find(request: BrowserRequest): Promise<Session | undefined> {
    this.requireOwnPage(request);
    const content = await this.tokens.read(this.tokenOf(request));
    return content && { ...content.holder, sessionExpiresAt: content.expiresAt };
  }

  /**
   * The values for `Set-Cookie` that remove the session from the browser.
   * @throws SessionOriginForbidden
   */
  end(request: BrowserRequest): string[] {
    this.requireOwnPage(request);
    return this.cookies(request, '', 0);
  }

  private requireOwnPage(request: BrowserRequest): void {
    if (this.hasCookie(request) && !isFromOwnPage(request)) throw new SessionOriginForbidden();
  }

  private tokenOf(request: BrowserRequest): string | undefined {
    return this.cookieNames
      .map((name) => cookieOf(request, name))
      .find((each) => each !== undefined);
  }

  /** Removes the cookies of the other keys, so that all processes see the same session. */
  private cookies(request: BrowserRequest, token: string, seconds: number): string[] {
    const secure = isOverTls(request) ? '; Secure' : '';
    return this.cookieNames.map((name, index) => {
      const [value, age] = index === 0 ? [token, seconds] : ['', 0];
      return `${name}=${value}; Path=/v1; Max-Age=${age}; HttpOnly; SameSite=Strict${secure}`;
    });
  }
}
