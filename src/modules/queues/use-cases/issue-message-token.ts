import { Inject, Injectable } from '@nestjs/common';

import { CLOCK, type Clock } from '#common/time/clock.js';
import { expiryOfToken } from '#shared/auth/expiry.js';
import type { Principal } from '#shared/auth/principal.js';
import { ReadTokens } from '#shared/auth/read-tokens.js';
import type { FoundMessage } from './find-message.js';

/** Creates a token with which a browser can follow one message, and nothing else, for a while. */
@Injectable()
export class IssueMessageToken {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly tokens: ReadTokens,
  ) {}

  execute(principal: Principal, { queue, position, messageId }: FoundMessage, seconds: number) {
    const expiresAt = expiryOfToken(principal, this.clock.now(), seconds);
    const message = { ...position, messageId };
    const grant = { keyUid: principal.keyUid, subscriptionUid: queue.uid, message, expiresAt };
    return { token: this.tokens.issue(grant), expiresAt: expiresAt.toISOString() };
  }
}
