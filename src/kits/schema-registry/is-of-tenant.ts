import { isShownTo } from '#model/events/codec/event-view.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';

/**
 * Whether a tenant's reader may see a record. Decoding never changes that. A reader asks this before
 * it resolves a record, because the schemas of other tenants must not hold it.
 * @param tenant null: the reader sees all tenants
 */
export const isOfTenant = (tenant: string | null, record: ReadRecord): boolean =>
  tenant === null || isShownTo(tenant, fromRecord(record));
