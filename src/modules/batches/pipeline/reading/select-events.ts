/** Turns records into the events of files and jobs, with or without a schema registry. */
import { isOfTenant } from '#kits/schema-registry/is-of-tenant.js';
import type { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { FileEvent } from '../../domain/ports.js';

/** The decoder, as batches use it. */
export type Decoder = Pick<RecordDecoder, 'resolve' | 'resolveCached' | 'eventOf' | 'errorOf'>;

/** A decoder that leaves the records of other tenants as they are. Its reader skips them. */
export function decoderFor(tenant: string | null, decoder: Decoder): Decoder {
  if (tenant === null) return decoder;
  const isOwn = (record: ReadRecord): boolean => isOfTenant(tenant, record);
  return {
    resolve: (records, signal) => decoder.resolve(records.filter(isOwn), signal),
    resolveCached: (records) =>
      records.findIndex((record) => isOwn(record) && decoder.resolveCached([record]) >= 0),
    eventOf: (record) => (isOwn(record) ? decoder.eventOf(record) : fromRecord(record)),
    errorOf: (record) => (isOwn(record) ? decoder.errorOf(record) : undefined),
  };
}

/** The first records of a list, whose schemas are known. */
export interface Resolved {
  readonly records: readonly LogRecord[];
  /** Set if the other records must wait for the registry. */
  readonly outage?: RegistryUnavailable;
}

/** Finds the schemas of records, up to the first one that is out of reach. @throws the reason of `signal` */
export async function resolveRecords(
  decoder: Decoder,
  records: readonly LogRecord[],
  signal?: AbortSignal,
): Promise<Resolved> {
  try {
    await decoder.resolve(records, signal);
    return { records };
  } catch (error) {
    if (!(error instanceof RegistryUnavailable)) throw error;
    const count = decoder.resolveCached(records);
    return count < 0 ? { records } : { records: records.slice(0, count), outage: error };
  }
}

/** JSON can be a hundred times as large as its record, so it is made in pieces of about this size. */
const PIECE_BYTES = 1024 * 1024;

/** Neighbouring records, and the selected events among them. */
export interface Piece {
  readonly records: readonly LogRecord[];
  readonly events: readonly FileEvent[];
}

/**
 * Selects events. The pieces cover the records in order, and none is empty.
 * @param decoder has resolved the records; undefined: they stay bytes
 * @param shape gives a selected event the form in which it is written
 */
export function* selectEvents(
  records: readonly LogRecord[],
  decoder: Decoder | undefined,
  isWanted: (event: CloudEvent, record: LogRecord) => boolean,
  shape?: (event: CloudEvent) => CloudEvent,
): Generator<Piece> {
  for (let start = 0, end = 0; start < records.length; start = end) {
    const events: FileEvent[] = [];
    for (let bytes = 0; end < records.length && bytes < PIECE_BYTES; end += 1) {
      const record = records[end]!;
      const event = decoder === undefined ? fromRecord(record) : decoder.eventOf(record);
      if (!isWanted(event, record)) continue;
      const decoding = decoder && (decoder.errorOf(record) === undefined ? 'done' : 'failed');
      if (decoding) bytes += (event.data?.length ?? 0) + (event.partitionkey?.length ?? 0);
      events.push({ record, event: shape?.(event) ?? event, decoding });
    }
    yield { records: records.slice(start, end), events };
  }
}

/** The number of events of which a part stayed bytes, although it has the id of a schema. */
export const countUndecodable = (events: readonly FileEvent[]): number =>
  events.reduce((count, { decoding }) => count + Number(decoding === 'failed'), 0);
