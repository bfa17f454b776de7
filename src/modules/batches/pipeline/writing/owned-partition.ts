import { LogUnavailable } from '#kafka/client/log.errors.js';
import { batchWaitMs } from '#kits/subscriptions/domain/batch-wait.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { Progress } from '../../domain/progress.js';
import type { Retention } from '../../domain/retention-risk.js';
import { decoderFor, resolveRecords, type Decoder } from '../reading/select-events.js';
import type { Change, Ownership, WriterServices } from './writer-ports.js';

/** A later owner, a seek or a gap has moved the position. The writer must acquire it again. */
export class Fenced extends Error {}

/** A subscription's partition during one ownership, and its stored progress. */
export class OwnedPartition {
  private stored: Progress;
  private unsure = false;
  private waitsForRegistry = false;

  /**
   * @param stopped ends reading and sealing
   * @param abandoned ends the writing of a sealed file too
   */
  constructor(
    readonly services: WriterServices,
    readonly partition: number,
    private readonly ownership: Ownership,
    readonly stopped: AbortSignal,
    readonly abandoned: AbortSignal,
  ) {
    this.stored = ownership.progress;
  }

  get epoch(): number {
    return this.ownership.epoch;
  }

  get progress(): Progress {
    return this.stored;
  }

  /** How long a batch may stay open, in milliseconds. It follows the topic's retention. */
  get batchWaitMs(): number {
    const { maxSeconds } = this.services.subscription.settings;
    return batchWaitMs(maxSeconds, this.retention.retentionSeconds);
  }

  /** The topic's present limits. */
  get retention(): Retention {
    return this.services.retentionOf(this.services.subscription.topicUid) ?? {};
  }

  /** After a failed save, only acquiring it again shows what is stored. */
  get canSave(): boolean {
    return !this.unsure;
  }

  /** The end of the readable log now. @throws LogUnavailable, LogTopicGone */
  async endOffset(): Promise<number> {
    const { partition, services } = this;
    const { topic } = services.subscription;
    const ends = await services.eventLog.admin.knownOffsets(topic, 'latest', [partition]);
    const end = ends.get(partition);
    if (end === undefined) throw new LogUnavailable(`${topic}/${partition} has no leader.`);
    return end;
  }

  /** The decoder for the subscription's tenant. */
  get decoder(): Decoder {
    return decoderFor(this.services.subscription.tenant, this.services.decoder);
  }

  /**
   * Finds the schemas of records. The subscription's health shows if that fails.
   * @returns the records before the first one that must wait for the registry
   * @throws the reason of `stopped`
   */
  async resolve(all: readonly LogRecord[]): Promise<readonly LogRecord[]> {
    const { decodingReports, subscription } = this.services;
    this.stopped.throwIfAborted();
    const { records, outage } = await resolveRecords(this.decoder, all, this.stopped);
    if (outage !== undefined) decodingReports.waits(subscription.uid);
    else if (this.waitsForRegistry) decodingReports.goesOn(subscription.uid);
    this.waitsForRegistry = outage !== undefined;
    return records;
  }

  /** @throws Fenced, DatabaseUnavailable */
  async save(changed: Partial<Progress>, more: Omit<Change, 'progress'> = {}): Promise<void> {
    const progress = { ...this.stored, ...changed };
    this.unsure = true;
    if (!(await this.ownership.save({ progress, ...more }))) throw new Fenced();
    this.unsure = false;
    this.stored = progress;
  }

  /**
   * Like `save`, for progress that passes events: a pause or a filter that was acknowledged before
   * must apply to them.
   */
  async advance(changed: Partial<Progress>, more?: Omit<Change, 'progress'>): Promise<void> {
    await this.services.awaitChanges();
    this.stopped.throwIfAborted();
    await this.save(changed, more);
  }
}
