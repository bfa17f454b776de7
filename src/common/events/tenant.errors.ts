import { eventErrorClass } from './event.errors.js';

/** The tenant is deleted, and the operator has not released its id. */
export class TenantDeleted extends eventErrorClass('ACCESS.TENANT_DELETED', 'conflict') {
  static of(tenant: string): TenantDeleted {
    return new TenantDeleted(
      `The tenant "${tenant}" is deleted. Its id is refused until the operator releases it.`,
      { tenant },
    );
  }
}
