import type { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { PartitionSource } from './partition-source.js';

const RETRY_MS = 1_000;

/** The part of the decoder that a reader uses. */
export type Decoder = Pick<
  RecordDecoder,
  'decodes' | 'resolveCached' | 'resolveNext' | 'eventOf' | 'errorOf'
>;

/** Returns a record's event; undefined: its source must stay before the record for now. */
export type EventOf = (record: LogRecord, source: PartitionSource) => CloudEvent | undefined;

/** The reader whose records may wait for the schema registry. */
export interface EventsOwner {
  /** It is time to read a waiting record again. */
  wake(): void;
  /** The registry has failed a record. @param isNew no record was waiting after a failure */
  onWait(partition: number, error: unknown, isNew: boolean): void;
  /** No record waits after a failure any more. */
  onWaitEnd?(): void;
}

/**
 * Turns a reader's records into events without waiting. A record whose schema is not cached holds
 * its partition while the registry is asked. The reader's pulls drive the retries.
 */
export class RecordEvents {
  private readonly asking = new Set<PartitionSource>();
  /** The sources whose last question failed, and the offset of its record. */
  private readonly failed = new Map<PartitionSource, number>();

  constructor(
    private readonly decoder: Decoder,
    private readonly owner: EventsOwner,
  ) {}

  /**
   * How to read the records that are there now.
   * @param isNeeded false: the reader skips the record whatever its data is, so it stays as it is
   */
  reading(decodes: boolean, isNeeded: (record: LogRecord) => boolean): EventOf {
    if (this.failed.size > 0) this.forgetFailures(decodes);
    if (!decodes) return fromRecord;
    return (record, source) => {
      if (!isNeeded(record)) return fromRecord(record);
      if (this.decoder.resolveCached([record]) < 0) return this.decoder.eventOf(record);
      if (!this.asking.has(source)) void this.ask(record, source.buffered.filter(isNeeded), source);
      return undefined;
    };
  }

  private async ask(
    record: LogRecord,
    ahead: readonly LogRecord[],
    source: PartitionSource,
  ): Promise<void> {
    const askAgain = (): void => {
      this.asking.delete(source);
      this.owner.wake();
    };
    this.asking.add(source);
    try {
      await this.decoder.resolveNext(record, ahead);
      askAgain();
    } catch (error) {
      setTimeout(askAgain, RETRY_MS).unref();
      if (source.isClosed) return;
      const isNew = this.failed.size === 0;
      this.failed.set(source, record.offset);
      this.owner.onWait(source.partition, error, isNew);
    }
  }

  private forgetFailures(decodes: boolean): void {
    for (const [source, offset] of this.failed)
      if (!decodes || source.isClosed || source.position.offset > offset)
        this.failed.delete(source);
    if (this.failed.size === 0) this.owner.onWaitEnd?.();
  }
}
