import { Injectable } from '@nestjs/common';

import { hasScope, mayCoverPortal, requireSubscription } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { byText, readPage, type Page } from '#lib/collections/paging.js';
import type { Subscription } from '../domain/subscription.js';
import { requireVisible } from '../persistence/subscription-writer.js';
import { SubscriptionStore, type SubscriptionSearch } from '../persistence/subscription.store.js';

/** Reads the subscriptions that a caller may see. */
@Injectable()
export class ReadSubscriptions {
  constructor(private readonly store: SubscriptionStore) {}

  /** Returns a subscription. @throws SubscriptionNotFound */
  async get(principal: Principal, id: string): Promise<Subscription> {
    requireSubscription(principal, id);
    return requireVisible(id, await this.store.findById(id), principal);
  }

  /**
   * Returns a page of the subscriptions that the caller may see, sorted by id.
   * @throws CursorInvalid
   */
  async list(
    principal: Principal,
    query: SubscriptionSearch & { readonly limit: number; readonly cursor?: string },
  ): Promise<Page<Subscription>> {
    const { tenant, subscriptions: ids, subscriptionTopics: topics } = principal;
    const portal = {
      isPortal: principal.portal !== undefined,
      mayCoverPortal: mayCoverPortal(principal),
    };
    const seesFiles = hasScope(principal, 'manage');
    return readPage(query, byText('id'), (limit, afterId) =>
      this.store.list({ tenant, ids, topics, ...portal, seesFiles, search: query, afterId, limit }),
    );
  }
}
