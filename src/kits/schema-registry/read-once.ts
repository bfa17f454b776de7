import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import { isOfTenant } from './is-of-tenant.js';
import type { RecordDecoder } from './record-decoder.js';

/** The tenant and the mode of a reader, such as a subscription. */
export interface RecordView {
  /** Null: it sees the events of all tenants. */
  readonly tenant: string | null;
  /** Whether the record stays as it is, even if its topic decodes it. */
  readonly raw?: boolean | null;
}

/** Whether a reader gets decoded events: its topic decodes, and it has not asked for raw bytes. */
export const decodesFor = (
  decoder: Pick<RecordDecoder, 'decodes'>,
  { topic, raw }: Pick<RecordView, 'raw'> & { readonly topic: string },
): boolean => !raw && decoder.decodes(topic);

/**
 * A record's event for a request, which cannot wait for the registry to return. A tenant gets it
 * without the fields that its topic hides.
 * @param ahead gives the records of the topic that the request has read and will ask for next
 * @returns undefined for the record of another tenant, which is never decoded
 * @throws RegistryUnavailable
 */
export async function readOnce(
  decoder: RecordDecoder,
  record: ReadRecord,
  { tenant, raw }: RecordView,
  ahead: () => readonly ReadRecord[] = () => [],
): Promise<CloudEvent | undefined> {
  if (!isOfTenant(tenant, record)) return undefined;
  const { topic } = record;
  const decodes = decodesFor(decoder, { topic, raw });
  if (decodes && decoder.resolveCached([record]) >= 0)
    await decoder.resolveNext(
      record,
      ahead().filter((other) => isOfTenant(tenant, other)),
    );
  const event = decodes ? decoder.eventOf(record) : fromRecord(record);
  return decoder.customers.show(tenant, topic, event);
}
