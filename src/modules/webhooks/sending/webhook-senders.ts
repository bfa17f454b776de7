import { isDeepStrictEqual } from 'node:util';

import type { WebhooksSettings } from '#lib/config/webhooks.config.js';
import { AddressGuard } from '#lib/net/address-guard.js';
import type { EgressProxy } from '#lib/net/egress-proxy.js';
import type { Clock } from '#lib/time/clock.js';
import type { IdleConnections } from './idle-connections.js';
import { WebhookSender } from './webhook-sender.js';

/**
 * The senders for the operator's webhooks and for those of tenants. `AddressGuard` checks an
 * address only when a connection opens, so webhooks that may reach different networks must not
 * share connections.
 */
export class WebhookSenders {
  constructor(
    private readonly operator: WebhookSender,
    private readonly tenants: WebhookSender,
  ) {}

  /**
   * Creates the senders. The operator and the tenants share one if they may reach the same
   * networks.
   * @param idle the budget of idle connections, for all senders together
   */
  static open(
    { allowCidrs, tenantAllowCidrs }: WebhooksSettings,
    clock: Clock,
    idle: IdleConnections,
    proxy?: EgressProxy,
  ): WebhookSenders {
    const isShared = isDeepStrictEqual(allowCidrs, tenantAllowCidrs);
    const senderFor = (cidrs: readonly string[]) =>
      new WebhookSender(new AddressGuard(cidrs), clock, idle, proxy);
    const operator = senderFor(allowCidrs);
    return new WebhookSenders(operator, isShared ? operator : senderFor(tenantAllowCidrs));
  }

  /**
   * The sender that enforces the allowed networks for a webhook.
   * @param tenant the webhook's tenant, or null for a webhook of the operator
   */
  of(tenant: string | null): WebhookSender {
    return tenant === null ? this.operator : this.tenants;
  }

  /** Accepts no more attempts, waits for running ones and closes all connections. */
  async close(): Promise<void> {
    await Promise.all([this.operator.close(), this.tenants.close()]);
  }
}
