import { Injectable } from '@nestjs/common';

import { bearerToken } from './api-key.js';
import { SessionInvalid } from './auth.errors.js';
import { KeyVerifier } from './key-verifier.js';
import type { Principal } from './principal.js';
import type { BrowserRequest } from './sessions/browser-request.js';
import { Sessions } from './sessions/sessions.js';

/** Finds the caller of an HTTP request by its key, or else by its session. */
@Injectable()
export class RequestVerifier {
  constructor(
    private readonly keys: KeyVerifier,
    private readonly sessions: Sessions,
  ) {}

  /**
   * @throws KeyMissing, KeyInvalid, KeyExpired, TooManyUnknownKeys, SessionInvalid,
   *   SessionOriginForbidden
   */
  async verify(request: BrowserRequest): Promise<Principal> {
    const { authorization } = request.headers;
    const usesSession =
      this.sessions.hasCookie(request) && bearerToken(authorization) === undefined;
    if (!usesSession) return this.keys.verify(authorization);
    const session = await this.sessions.find(request);
    if (session === undefined) throw new SessionInvalid();
    return session;
  }
}
