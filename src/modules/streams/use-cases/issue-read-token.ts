import { Inject, Injectable } from '@nestjs/common';

import { CLOCK, type Clock } from '#common/time/clock.js';
import { expiryOfToken } from '#shared/auth/expiry.js';
import type { Principal } from '#shared/auth/principal.js';
import { ReadTokens } from '#shared/auth/read-tokens.js';
import { SubscriptionDirectory } from '#shared/subscriptions/subscription-directory.js';
import { WatchedStore } from '../persistence/watched.store.js';

/** A new token. */
export interface IssuedToken {
  readonly token: string;
  readonly expiresAt: Date;
}

/** Creates a token with which a browser can read one stream, and nothing else, for a while. */
@Injectable()
export class IssueReadToken {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly directory: SubscriptionDirectory,
    private readonly tokens: ReadTokens,
    private readonly watched: WatchedStore,
  ) {}

  /** @throws SubscriptionNotFound, SubscriptionForbidden */
  async execute(principal: Principal, id: string, lifetimeSeconds: number): Promise<IssuedToken> {
    const { uid: subscriptionUid } = await this.directory.requireVisible(principal, id);
    this.watched.note(subscriptionUid);
    const { keyUid } = principal;
    const expiresAt = expiryOfToken(principal, this.clock.now(), lifetimeSeconds);
    return { token: this.tokens.issue({ keyUid, subscriptionUid, expiresAt }), expiresAt };
  }
}
