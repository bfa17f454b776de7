import type { Debounce } from '#kafka/contracts/flow-settings.js';
import type { Burst } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneOptions } from '../lane/lane-options.js';

/** A lane debounces at most this many times its `lookAhead` in deliveries. */
const MOST_WINDOWS = 5;
/** An estimate of the memory of a delivery whose record is not loaded. */
const bytesOf = ({ recordKey }: Delivery): number => 1024 + (recordKey?.length ?? 0);

/** A subscription, as debouncing uses it. */
interface DebouncedSubscription {
  settings(): Debounce | null | undefined;
  /** The live reader's next offset, and the end of the log; undefined: the subscription rests. */
  log(): { readonly liveOffset: number; readonly endOffset: number } | undefined;
  /** Unix milliseconds. */
  now(): number;
  onSuperseded(): void;
}

/** The settings of a lane's debouncing. */
export interface DebounceOptions extends LaneOptions {
  /** Default: it never debounces. */
  readonly debounce?: DebouncedSubscription;
}

/** The bursts of a lane's deliveries, and their memory. A delivery loses its burst when it fails. Pure. */
export class Bursts {
  readonly all = new Map<Delivery, Burst>();
  /** Those that `LaneDebounce` has not given a row yet, oldest first. */
  readonly fresh = new Set<Delivery>();
  /** The size of the records that no stored checkpoint has taken out of memory yet. */
  private unsavedBytes = 0;
  private bytes = 0;

  /** @param held the deliveries that wait until the lane has read again for a newer filter */
  constructor(
    private readonly held: ReadonlySet<Delivery>,
    private readonly options: DebounceOptions,
  ) {}

  get isOn(): boolean {
    return this.options.debounce?.settings() != null;
  }

  /** Their rows do not count against the subscription's limit, because `isFull` bounds them. */
  get rows(): number {
    return this.all.size - this.fresh.size;
  }

  /** Their memory, as it counts against the quota `look_ahead_bytes`. A few are always allowed. */
  get lookAheadBytes(): number {
    // Held deliveries wait for the reader, so they alone must never stop it.
    const free = this.all.size - this.held.size;
    return free > this.options.limits.catchUpWaiting ? this.bytes : 0;
  }

  /** Whether the lane must stop reading until some of them have ended. */
  get isFull(): boolean {
    if (this.lookAheadBytes === 0) return false;
    const { limits, mayLookAhead } = this.options;
    return this.all.size >= MOST_WINDOWS * limits.lookAhead || mayLookAhead?.() === false;
  }

  /** Whether catching up waits for a checkpoint, which takes their records out of memory. */
  get awaitsCheckpoint(): boolean {
    return this.unsavedBytes >= this.options.limits.maxWaitingBytes;
  }

  of(delivery: Delivery): Burst | undefined {
    return this.all.size > 0 ? this.all.get(delivery) : undefined;
  }

  /** Gives a burst to a new delivery with a key. @param timestamp of its record; -1: unknown */
  begin(delivery: Delivery, timestamp: number): void {
    // A producer's timestamp may lie in any future.
    const at = Math.min(timestamp < 0 ? Infinity : timestamp, this.options.debounce!.now());
    const notBefore = delivery.due ?? 0;
    this.add(delivery, { firstAt: Math.max(at, notBefore), lastAt: at, notBefore });
  }

  add(delivery: Delivery, burst: Burst): void {
    this.all.set(delivery, burst);
    if (delivery.rowState === 'none') this.fresh.add(delivery);
    this.bytes += bytesOf(delivery);
    this.unsavedBytes += delivery.bytes;
  }

  /** @returns whether the delivery had a burst */
  delete(delivery: Delivery): boolean {
    if (this.all.size === 0 || !this.all.delete(delivery)) return false;
    this.bytes -= bytesOf(delivery);
    this.fresh.delete(delivery);
    return true;
  }

  /** A checkpoint is stored, so only the records of deliveries without rows still wait in memory. */
  stored(): void {
    this.unsavedBytes = 0;
    for (const { state, bytes } of this.fresh)
      if (state !== 'in-flight') this.unsavedBytes += bytes;
  }
}
