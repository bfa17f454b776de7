import type { FlowSettings } from '#kafka/contracts/flow-settings.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';

/** How many recalled messages of one tenant, and of one key, may wait in memory. */
const OF_TENANT = 100;
const OF_KEY = 20;

type Member = Pick<Delivery, 'tenant' | 'recordKey'>;

/**
 * Counts a queue's recalled messages by tenant and key. Without a share for each, the delayed
 * messages of one that is at its limit would fill the room of all. Pure.
 */
export class RecallShares {
  private readonly tenants = new Map<string, number>();
  private readonly keys = new Map<string, number>();

  constructor(private readonly settings: FlowSettings) {}

  /** The tenants and the order keys that have used over half of their share. */
  get crowded(): { readonly tenants: readonly string[]; readonly keys: readonly string[] } {
    const above = (counts: Map<string, number>, share: number): string[] =>
      [...counts].flatMap(([name, count]) => (count > share / 2 ? [name] : []));
    return { tenants: above(this.tenants, OF_TENANT), keys: above(this.keys, OF_KEY) };
  }

  /** Counts a message if its shares have room. @returns whether they have */
  add({ tenant, recordKey }: Member): boolean {
    const ofTenant = this.settings.perTenant && tenant ? (this.tenants.get(tenant) ?? 0) + 1 : 0;
    const ofKey =
      this.settings.perKey && recordKey !== null ? (this.keys.get(recordKey) ?? 0) + 1 : 0;
    if (ofTenant > OF_TENANT || ofKey > OF_KEY) return false;
    if (ofTenant > 0) this.tenants.set(tenant!, ofTenant);
    if (ofKey > 0) this.keys.set(recordKey!, ofKey);
    return true;
  }
}
