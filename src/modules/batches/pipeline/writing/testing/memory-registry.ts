import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import type { Decoder } from '../../reading/select-events.js';

const schemaOf = ({ key }: ReadRecord): string => String(key)[0]!;

/**
 * A decoder, and the reports about it. The first letter of a label is its schema. Decoding puts an
 * `a` before the label, so only a reader that decodes finds `x0` under the prefix `a`. It fails for `u`.
 */
export class MemoryRegistry implements Decoder {
  readonly cached = new Set<string>();
  isAway = false;
  /** The failures that were reported since the last success. */
  failures = 0;
  undecodableEvents = 0;

  async resolve(records: readonly ReadRecord[]): Promise<void> {
    if (this.isAway && this.resolveCached(records) >= 0) throw new RegistryUnavailable('is away.');
    for (const record of records) this.cached.add(schemaOf(record));
  }

  resolveCached(records: readonly ReadRecord[]): number {
    return records.findIndex((record) => !this.cached.has(schemaOf(record)));
  }

  eventOf(record: ReadRecord): CloudEvent {
    if (!this.cached.has(schemaOf(record))) throw new Error('The record is not resolved.');
    const { topic, topicId, partition, leaderEpoch, offset, timestamp, headers } = record;
    const content = { key: Buffer.from(`a${record.key}`), value: null, headers };
    return fromRecord({ topic, topicId, partition, leaderEpoch, offset, timestamp, ...content });
  }

  errorOf(record: ReadRecord): 'does-not-fit' | undefined {
    return schemaOf(record) === 'u' ? 'does-not-fit' : undefined;
  }

  waits(): void {
    this.failures += 1;
  }

  goesOn(): void {
    this.failures = 0;
  }

  skipped(): void {}

  transformed(): void {}

  unshaped(): void {}

  undecodable(_uid: string, events = 1): void {
    this.undecodableEvents += events;
  }
}
