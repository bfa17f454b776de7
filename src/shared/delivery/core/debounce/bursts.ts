import type { Debounce } from '#kafka/contracts/flow-settings.js';
import type { Delivery } from '../delivery.js';
import { DueHeap } from '../due-heap.js';

/** A lane debounces at most this many times its `lookAhead` in deliveries. */
const MOST_WINDOWS = 5;
/** An estimate of the memory of a delivery whose record is not loaded. */
const bytesOf = ({ recordKey }: Delivery): number => 1024 + (recordKey?.length ?? 0);

/** A lane's dependencies for debouncing. */
export interface DebounceOptions {
  settings(): Debounce | null | undefined;
  /** The live reader's next offset, and the end of the log; undefined: the subscription rests. */
  log(): { readonly liveOffset: number; readonly endOffset: number } | undefined;
  /** Unix milliseconds. */
  now(): number;
  onSuperseded(): void;
}

/** The part of `LaneOptions` that `Bursts` uses. */
export interface BurstOptions {
  readonly debounce?: DebounceOptions;
  readonly limits: Readonly<Record<'catchUpWaiting' | 'lookAhead' | 'maxWaitingBytes', number>>;
  readonly mayLookAhead?: () => boolean;
}

/** The deliveries of a lane that have a `burst`: they are debounced, and have not failed. Pure. */
export class Bursts {
  readonly all = new Set<Delivery>();
  /** Those that `LaneDebounce` has not given a row yet, oldest first. */
  readonly fresh = new Set<Delivery>();
  /** The first deliveries of their keys that are not ready yet. Their state is `retrying`. */
  readonly waiting = new DueHeap<Delivery>();
  /** None of these becomes ready before the lane has read up to here; undefined: not chosen yet. */
  readTo: number | undefined;
  /** The size of the records that no stored checkpoint has taken out of memory yet. */
  private unsavedBytes = 0;
  private bytes = 0;

  /** @param held the deliveries that wait until the lane has read again for a newer filter */
  constructor(
    private readonly held: ReadonlySet<Delivery>,
    private readonly options?: BurstOptions,
  ) {}

  get isOn(): boolean {
    return this.options?.debounce?.settings() != null;
  }

  /** Their rows do not count against the subscription's limit, because `isFull` bounds them. */
  get rows(): number {
    return this.all.size - this.fresh.size;
  }

  /** Their memory, as it counts against the quota `look_ahead_bytes`. A few are always allowed. */
  get lookAheadBytes(): number {
    // Held deliveries wait for the reader, so they alone must never stop it.
    const free = this.all.size - this.held.size;
    return free > (this.options?.limits.catchUpWaiting ?? 0) ? this.bytes : 0;
  }

  /** Whether the lane must stop reading until some of them have ended. */
  get isFull(): boolean {
    if (this.options === undefined || this.lookAheadBytes === 0) return false;
    const { limits, mayLookAhead } = this.options;
    return this.all.size >= MOST_WINDOWS * limits.lookAhead || mayLookAhead?.() === false;
  }

  /** Whether catching up waits for a checkpoint, which takes their records out of memory. */
  get awaitsCheckpoint(): boolean {
    return this.unsavedBytes >= (this.options?.limits.maxWaitingBytes ?? Infinity);
  }

  /** Gives a burst to a new delivery with a key. @param timestamp of its record; -1: unknown */
  begin(delivery: Delivery, timestamp: number): void {
    // A producer's timestamp may lie in any future.
    const at = Math.min(timestamp < 0 ? Infinity : timestamp, this.options!.debounce!.now());
    const notBefore = delivery.due ?? 0;
    delivery.burst = { firstAt: Math.max(at, notBefore), lastAt: at, notBefore };
  }

  add(delivery: Delivery): void {
    this.all.add(delivery);
    if (delivery.rowState === 'none') this.fresh.add(delivery);
    this.bytes += bytesOf(delivery);
    this.unsavedBytes += delivery.bytes;
  }

  /** Ends the debouncing of a delivery that has failed or leaves the lane. */
  delete(delivery: Delivery): void {
    if (delivery.burst === null) return;
    delivery.burst = null;
    if (this.all.delete(delivery)) this.bytes -= bytesOf(delivery);
    this.fresh.delete(delivery);
    this.waiting.delete(delivery);
  }

  /** A checkpoint is stored, so only the records of deliveries without rows still wait in memory. */
  stored(): void {
    this.unsavedBytes = 0;
    for (const { state, bytes } of this.fresh)
      if (state !== 'in-flight') this.unsavedBytes += bytes;
  }

  /** Lets the first delivery of a key wait until that key is quiet. */
  wait(delivery: Delivery): void {
    delivery.state = 'retrying';
    delivery.due = this.dueOf(delivery);
    this.waiting.set(delivery, delivery.due);
  }

  /** When a delivery with a burst is due under the present settings, Unix milliseconds. */
  dueOf({ burst }: Delivery): number {
    const { firstAt, lastAt, notBefore } = burst!;
    const { seconds = 0, maxSeconds = 0 } = this.options?.debounce?.settings() ?? {};
    return Math.max(notBefore, Math.min(lastAt + seconds * 1_000, firstAt + maxSeconds * 1_000));
  }
}
