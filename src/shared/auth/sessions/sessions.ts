import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { keysConfig } from '#common/config/keys.config.js';
import { newUid } from '#common/entities/ids.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { keysState, type KeyState } from '#kafka/contracts/access.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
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
  private readonly cookieName: string;

  constructor(
    @Inject(keysConfig.KEY) secrets: ConfigType<typeof keysConfig>,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(keysState) keys: StateTable<KeyState>,
  ) {
    this.tokens = new SignedTokens(KIND, secrets, clock, keys);
    // All ports of a host share cookies, so each installation needs its own name.
    this.cookieName = `millrace_session_${this.tokens.fingerprint}`;
  }

  /**
   * Starts a session, and returns it with the value for `Set-Cookie`.
   * @throws KeyMissing if the caller has only a session, which must not prolong itself
   */
  start(
    request: BrowserRequest,
    caller: Principal,
    seconds: number,
  ): { readonly session: Session; readonly cookie: string } {
    if (caller.sessionExpiresAt !== undefined) throw new KeyMissing();
    const sessionExpiresAt = expiryOfToken(caller, this.clock.now(), seconds);
    const token = this.tokens.issue(caller.keyUid, newUid(), sessionExpiresAt);
    return {
      session: { ...caller, sessionExpiresAt },
      cookie: this.cookie(request, token, seconds),
    };
  }

  /** Whether a request has this installation's cookie, valid or not. */
  hasCookie(request: BrowserRequest): boolean {
    return cookieOf(request, this.cookieName) !== undefined;
  }

  /**
   * The session of a request; undefined if it has no valid one.
   * @throws SessionOriginForbidden, TransportUnavailable
   */
  async find(request: BrowserRequest): Promise<Session | undefined> {
    this.requireOwnPage(request);
    const content = await this.tokens.read(cookieOf(request, this.cookieName));
    return content && { ...content.holder, sessionExpiresAt: content.expiresAt };
  }

  /**
   * The value for `Set-Cookie` that removes the session from the browser.
   * @throws SessionOriginForbidden
   */
  end(request: BrowserRequest): string {
    this.requireOwnPage(request);
    return this.cookie(request, '', 0);
  }

  private requireOwnPage(request: BrowserRequest): void {
    if (this.hasCookie(request) && !isFromOwnPage(request)) throw new SessionOriginForbidden();
  }

  private cookie(request: BrowserRequest, token: string, seconds: number): string {
    const secure = isOverTls(request) ? '; Secure' : '';
    return `${this.cookieName}=${token}; Path=/v1; Max-Age=${seconds}; HttpOnly; SameSite=Strict${secure}`;
  }
}
