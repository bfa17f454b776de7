import type { LogSlice } from '#kafka/client/event-log.js';
import { FRESH_MS } from '#kafka/client/read/chunk-cache.js';
import { SubscriptionMatcher } from '#kits/subscriptions/domain/subscription-matcher.js';
import type { LogRecord } from '#model/log/log-record.js';
import { FilePeriod } from '../../domain/file-period.js';
import type { FileEvent } from '../../domain/ports.js';
import type { EpochPosition, Progress } from '../../domain/progress.js';
import { atRiskInMs } from '../../domain/retention-risk.js';
import { spoolHolderOf } from '../../domain/store-holder.js';
import { FileOffsets, matchingEvents } from './file-events.js';
import type { OwnedPartition } from './owned-partition.js';
import { writeBatch, type Batch } from './sealed-files.js';

/** A batch that the retention threatens stays open this long. So young a batch is not read again. */
const AT_RISK_WAIT_MS = FRESH_MS - 10_000;
/** The log needs about this much for a record that came alone, beyond its contents. */
const RECORD_OVERHEAD_BYTES = 70;

interface OpenBatch extends Batch {
  readonly firstTimestamp: number;
  /** Size of the records from its first event on, whether they match or not. Only with `retentionBytes`. */
  logBytes: number;
  /** An estimate of that size with the records that are not read yet. */
  laterBytes: number;
  /** On the monotonic clock; -Infinity: it is due at once. */
  waitsSince: number;
}

/** A slice that ends after its first records. @param records at least one */
function startOf(slice: LogSlice, records: readonly LogRecord[]): LogSlice {
  const { offset, leaderEpoch } = records.at(-1)!;
  return { ...slice, records, nextOffset: offset + 1, leaderEpoch };
}

/** Cuts the events of a partition into batches, and writes those that are full or past. */
export class BatchBuilder {
  private readonly matcher: SubscriptionMatcher;
  private batch: OpenBatch | undefined;
  private read: EpochPosition;

  /** @param onDue called if the open batch becomes due ahead of its time */
  constructor(
    private readonly owned: OwnedPartition,
    private readonly onDue: () => void,
  ) {
    const { subscription, decodingReports } = owned.services;
    this.matcher = new SubscriptionMatcher(subscription, decodingReports);
    this.read = owned.progress.position;
  }

  /** The position after all added records. */
  get position(): EpochPosition {
    return this.read;
  }

  get isOpen(): boolean {
    return this.batch !== undefined;
  }

  /** The time until the open batch must close; Infinity: there is none. */
  get dueInMs(): number {
    const { batch, owned } = this;
    if (batch === undefined) return Infinity;
    const { clock } = owned.services;
    const now = clock.now().getTime();
    // The file would lack the events that the retention removes meanwhile (docs/design/files.md).
    const riskInMs = atRiskInMs(owned.retention, now - batch.firstTimestamp, batch.laterBytes);
    return Math.min(
      batch.waitsSince + owned.batchWaitMs - clock.monotonicMs(),
      Math.max(riskInMs, batch.openedAt + AT_RISK_WAIT_MS - now),
    );
  }

  /** Progress that needs no file and is not stored yet. */
  get unsaved(): Partial<Progress> | undefined {
    const { progress, services } = this.owned;
    const { batch, read: position } = this;
    if (batch === undefined)
      return position.offset === progress.position.offset
        ? undefined
        : { position, openedAt: null };
    // With the hour stored, earlier hours can be marked before this batch closes.
    const { successMarker } = services.subscription.settings.files;
    const hour = successMarker ? batch.period.earliestHour : progress.hour;
    return progress.openedAt === null ? { openedAt: batch.openedAt, hour } : undefined;
  }

  /**
   * Adds the slice that starts at `position`.
   * @returns false if its rest, from the new `position` on, must wait for the registry
   * @throws like `close`
   */
  async add(whole: LogSlice): Promise<boolean> {
    const { decodes } = this.owned.services;
    const decoder = decodes ? this.owned.decoder : undefined;
    const records = decodes ? await this.owned.resolve(whole.records) : whole.records;
    const isWhole = records.length === whole.records.length;
    if (!isWhole && records.length === 0) return false;
    const slice = isWhole ? whole : startOf(whole, records);
    for (const { events } of matchingEvents(this.owned, records, decoder, this.matcher))
      await this.append(events);
    this.countBytes(slice);
    const { nextOffset, leaderEpoch, currentEpoch } = slice;
    if (nextOffset > this.read.offset)
      this.moveTo(nextOffset, leaderEpoch < 0 ? (currentEpoch ?? -1) : leaderEpoch);
    return isWhole;
  }

  /** Writes the open batch, if there is one. @throws the errors of `writeBatch` */
  async close(): Promise<void> {
    if (this.batch !== undefined) await writeBatch(this.owned, this.batch, this.read);
    await this.discard();
  }

  /** Drops the open batch. The next owner reads its events again. */
  async discard(): Promise<void> {
    const { batch } = this;
    this.batch = undefined;
    await batch?.draft.discard();
  }

  private async append(events: readonly FileEvent[]): Promise<void> {
    const { subscription, clock } = this.owned.services;
    const { maxEvents } = subscription.settings;
    let left = events;
    while (left.length > 0) {
      const batch = (this.batch ??= this.open(left[0]!.record));
      const fitting = left.slice(0, maxEvents - batch.offsets.count);
      const admitted = batch.period.admit(fitting, clock.now().getTime());
      const taken = admitted === 0 ? 0 : await batch.draft.append(fitting.slice(0, admitted));
      const last = left[taken - 1]?.record;
      if (last !== undefined) this.moveTo(last.offset + 1, last.leaderEpoch);
      batch.offsets.add(left.slice(0, taken));
      left = left.slice(taken);
      if (left.length > 0 || batch.offsets.count === maxEvents) await this.close();
    }
  }

  private countBytes({ records, nextOffset, endOffset }: LogSlice): void {
    const { batch } = this;
    if (batch === undefined || (this.owned.retention.retentionBytes ?? -1) < 0) return;
    for (const { offset, bytes } of records)
      if (offset >= batch.firstOffset) batch.logBytes += bytes + RECORD_OVERHEAD_BYTES;
    // In a backlog, most of what pushes the first event out of the log is still unread.
    const bytesPerOffset = batch.logBytes / (nextOffset - batch.firstOffset);
    batch.laterBytes = batch.logBytes + bytesPerOffset * Math.max(0, endOffset - nextOffset);
  }

  private moveTo(offset: number, leaderEpoch: number): void {
    this.read = { topicId: this.read.topicId, offset, leaderEpoch };
  }

  private open({ offset, timestamp }: LogRecord): OpenBatch {
    const { services, progress, stopped: signal } = this.owned;
    const { subscription, spool, clock } = services;
    const { recordHeaders, settings } = subscription;
    const { format, compression, partitionBy } = settings.files;
    const onCrowded = (): void => {
      batch.waitsSince = -Infinity;
      this.onDue();
    };
    const limit = { maxBytes: settings.maxBytes, onCrowded };
    const now = clock.now().getTime();
    const batch: OpenBatch = {
      draft: spool.open({
        holder: spoolHolderOf(subscription),
        format,
        compression,
        recordHeaders,
        signal,
        limit,
      }),
      firstOffset: offset,
      firstTimestamp: timestamp,
      logBytes: 0,
      laterBytes: 0,
      period: new FilePeriod(partitionBy, now, progress.hour),
      offsets: new FileOffsets(),
      waitsSince: clock.monotonicMs(),
      openedAt: now,
    };
    return batch;
  }
}
