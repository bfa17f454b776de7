import { isOfTenant } from '#kits/schema-registry/is-of-tenant.js';
import { sleep } from '#lib/async/wait.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { LaneLimits } from '../core/lane/lane-options.js';
import { BRIEFLY_MS, PATIENTLY_MS, succeeds, tryToResolve } from './decoding.js';
import type { Decoder } from './ports.js';
import { ReadEvent } from './read-event.js';
import type { LoadingLane } from './record-loader.js';

/** A lane, as decoding uses it. */
export type DecodingLane = Pick<LoadingLane, 'tenant' | 'decoding'>;

/**
 * Decodes records for a single lane (one subscription in one partition) that reads from its own
 * position. Reading stops before the first record whose schema is not cached, and only that record
 * stays in memory while the lane waits for the schema registry.
 */
export class LaneDecoding {
  private lacking: ReadEvent | undefined;
  /** Whether the next slice waits longer for schemas, because the registry is slow but answers. */
  private isPatient = false;

  constructor(
    private readonly owned: DecodingLane,
    private readonly limits: LaneLimits,
  ) {}

  /**
   * Whether reading has stopped at this offset because the record's schema is not cached. The lane
   * must then `ask` for the schema before it reads on.
   */
  lacksAt(offset: number): boolean {
    return this.lacking?.offset === offset;
  }

  /** Asks the registry once for the missing schema, and backs off if that fails. */
  async ask(signal: AbortSignal): Promise<void> {
    this.isPatient = await succeeds(this.owned.decoding.of(this.lacking!, this));
    if (this.isPatient) this.lacking = undefined;
    else await sleep(this.limits.askRegistryAgainMs, signal);
  }

  /**
   * Tries to load the schemas of these records into the cache, so that `eventsOf` need not stop at
   * each new schema. It waits only for a limited time, and ignores an unavailable registry.
   */
  async prepare(records: readonly LogRecord[]): Promise<void> {
    const { decoder } = this.owned.decoding;
    const withinMs = this.isPatient ? PATIENTLY_MS : BRIEFLY_MS;
    this.isPatient = false;
    if (decoder === undefined) return;
    const own = records.filter((record) => this.isOwn(record));
    await tryToResolve(decoder, own, withinMs);
  }

  /**
   * Returns the events of the leading records. It stops before a record whose schema is missing, or
   * once the decoded events exceed `catchUpBytes`. The caller must read the remaining records again
   * later.
   * @param read creates the event of a record, or takes it from a cache
   */
  eventsOf(
    records: readonly LogRecord[],
    read: (record: LogRecord, decoder?: Decoder) => ReadEvent = ReadEvent.of,
  ): readonly ReadEvent[] {
    const { decoder } = this.owned.decoding;
    this.lacking = undefined;
    if (decoder === undefined) return records.map((record) => read(record));
    const events: ReadEvent[] = [];
    let cost = 0;
    for (const record of records) {
      const isOwn = this.isOwn(record);
      if (isOwn && decoder.resolveCached([record]) >= 0) {
        this.lacking = ReadEvent.of(record);
        this.lacking.detach();
        break;
      }
      const event = read(record, isOwn ? decoder : undefined);
      events.push(event);
      cost += event.decodedBytes;
      if (cost > this.limits.catchUpBytes) break;
    }
    return events;
  }

  /** Other tenants' records are not decoded, so their missing schemas cannot stop this lane. */
  private isOwn(record: LogRecord): boolean {
    return isOfTenant(this.owned.tenant, record);
  }
}
