import type { Delivery } from '#shared/delivery/core/delivery.js';
import type { LaneChanges } from '#shared/delivery/core/lane/lane-journal.js';
import type { LaneOptions, Offer } from '#shared/delivery/core/lane/lane-options.js';
import type { Lane } from '#shared/delivery/core/lane.js';
import { packLeases } from '#shared/delivery/core/packed-leases.js';
import type { LeaseEnds } from './lease-ends.js';

/** Each checkpoint writes the packed leases again, so a longer key gets a pending record at once. */
const LONGEST_KEY = 512;

/**
 * Keeps the leases of a queue with limits in the lane's row, until they have pending records.
 * So a crash forgets none of them. Pure.
 */
export class YoungLeases {
  /** The offsets of a former owner's young leases, whose new rows have no summary. */
  private readonly withoutSummary = new Set<number>();

  constructor(
    private readonly lane: Lane,
    private readonly options: LaneOptions,
  ) {}

  private get isOn(): boolean {
    return this.options.groups?.storesLeases === true;
  }

  /** A lease has begun, or was extended. */
  started(delivery: Delivery): void {
    if (!this.isOn) return;
    this.lane.journal.rowMoved();
    const name = delivery.recordKey ?? delivery.tenant ?? '';
    if (name.length > LONGEST_KEY) this.lane.rows.keep(delivery);
  }

  ended(): void {
    if (this.isOn) this.lane.journal.rowMoved();
  }

  /** Adds the leases to the lane's row, if a checkpoint has that. */
  collect(changes: LaneChanges, running: LeaseEnds): LaneChanges {
    if (changes.row === undefined || !this.isOn) return changes;
    const leases = packLeases(running.filter(({ rowState }) => rowState === 'none'));
    return { ...changes, row: { ...changes.row, leases } };
  }

  unpacked({ offset }: Delivery): void {
    this.withoutSummary.add(offset);
  }

  /** Completes the row of an unpacked lease. Its event held the floor, so it is read again. */
  readAgain({ offset, record }: Offer): void {
    if (this.withoutSummary.size === 0 || !this.withoutSummary.delete(offset)) return;
    const delivery = this.lane.contents.deliveries.at(offset);
    if (delivery === undefined || delivery.record !== undefined) return;
    delivery.record = record;
    delivery.summary = this.options.summarise(delivery);
    delivery.record = undefined;
    this.lane.rows.keep(delivery);
  }
}
