import { once } from 'node:events';

import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import type { Decoder, DecodingListener } from '../ports.js';

/** The registry does not know this id. */
export const UNKNOWN_SCHEMA = 404;
/** The `subject` of each decoded event. */
export const DECODED = 'decoded';

const schemaOf = (record: ReadRecord): number => Number(fromRecord(record).extensions['schema']);

/** A registry with its client. The extension `schema` has a record's id, where 0 is none. */
export class SimulatedRegistry implements Decoder, DecodingListener {
  /** Whether the topic decodes. */
  isUsed = false;
  state: 'up' | 'down' | 'hanging' = 'up';
  /** The size of each record's JSON. */
  jsonBytes = 0;
  readonly cached = new Set<number>();
  /** The offsets of the events that were made. */
  readonly decoded: number[] = [];
  /** The engine's reports, by the uid of a subscription. */
  readonly waiting = new Set<string>();
  readonly undecodables: string[] = [];

  decodes(): boolean {
    return this.isUsed;
  }

  resolveCached(records: readonly ReadRecord[]): number {
    return records.map(schemaOf).findIndex((id) => id !== 0 && !this.cached.has(id));
  }

  async resolve(records: readonly ReadRecord[], signal?: AbortSignal): Promise<void> {
    if (this.resolveCached(records) < 0) return;
    if (this.state === 'hanging') throw (await once(signal!, 'abort'), signal!.reason);
    if (this.state === 'down') throw new RegistryUnavailable('is down.');
    for (const record of records) this.cached.add(schemaOf(record));
  }

  eventOf(record: ReadRecord): CloudEvent {
    if (this.resolveCached([record]) >= 0) throw new Error(`${record.offset} is not resolved.`);
    this.decoded.push(record.offset);
    const own = { subject: { value: DECODED }, data: { value: { length: this.jsonBytes } } };
    return Object.create(fromRecord(record), own) as CloudEvent;
  }

  errorOf(record: ReadRecord): 'unknown-schema' | undefined {
    return schemaOf(record) === UNKNOWN_SCHEMA ? 'unknown-schema' : undefined;
  }

  waits(uid: string): void {
    this.waiting.add(uid);
  }

  goesOn(uid: string): void {
    this.waiting.delete(uid);
  }

  skipped(): void {}

  undecodable(uid: string): void {
    this.undecodables.push(uid);
  }
}
