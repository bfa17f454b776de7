import { Inject, Injectable } from '@nestjs/common';

import { expiryOfToken } from '#kits/auth/expiry.js';
import type { Principal } from '#kits/auth/principal.js';
import { ReadTokens } from '#kits/auth/read-tokens.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { FoundJob } from './find-job.js';

/** Creates a token with which a browser can follow one job, and nothing else, for a while. */
@Injectable()
export class IssueJobToken {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly tokens: ReadTokens,
  ) {}

  execute(principal: Principal, { queue, position, names }: FoundJob, seconds: number) {
    const expiresAt = expiryOfToken(principal, this.clock.now(), seconds);
    const job = { ...position, messageId: names.id };
    const grant = { keyUid: principal.keyUid, subscriptionUid: queue.uid, message: job, expiresAt };
    return { token: this.tokens.issue(grant), expiresAt: expiresAt.toISOString() };
  }
}
