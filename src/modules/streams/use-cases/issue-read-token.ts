import { Inject, Injectable } from '@nestjs/common';

import { expiryOfToken } from '#kits/auth/expiry.js';
import type { Principal } from '#kits/auth/principal.js';
import { ReadTokens } from '#kits/auth/read-tokens.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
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
