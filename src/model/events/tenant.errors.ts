import { eventErrorClass } from './event.errors.js';

/**
 * The request or an event names a [deleted tenant](docs/webhooks/tenants.md). This request has
 * stored nothing.
 * @remedy Leave that tenant out, or release its id.
 */
export class TenantDeleted extends eventErrorClass('ACCESS.TENANT_DELETED', 'conflict') {
  static of(tenant: string): TenantDeleted {
    return new TenantDeleted(
      `The tenant "${tenant}" is deleted. Its id is refused until the operator releases it.`,
      { tenant },
    );
  }
}
