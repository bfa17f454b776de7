import type { StatusAddress } from '#kafka/contracts/status-requests.js';
import {
  RENEW_WITHIN_SECONDS,
  type StatusWait,
  type StatusWaits,
} from '#kafka/contracts/status-waits.js';
import { boundedMap } from '#lib/collections/bounded-map.js';

/** An open wait is renewed within this time. */
const LATELY_MS = RENEW_WITHIN_SECONDS * 1_000;
const MAX_NOTED = 10_000;

/** A wait, with the process that has sent it. */
export interface Awaited extends StatusWait, Omit<StatusWaits, 'items'> {
  /** In monotonic milliseconds. */
  readonly expiresAt: number;
}

/** A hint may be wrong, so the topic does not count. */
type Lane = Pick<StatusAddress, 'subscriptionUid' | 'partition'>;

const keyOf = ({ subscriptionUid, partition }: Lane): string => `${subscriptionUid}/${partition}`;
const idOf = ({ processId, id }: Awaited): string => `${processId}/${id}`;

/**
 * The events of one delivery kind that any process waits for. Code that has stored progress gives
 * a hint here. A hint only causes a read, so a wrong or missing one costs nothing but time.
 */
export class AwaitedEvents {
  onHint: (wait: Awaited) => void = () => undefined;
  private readonly lanes = new Map<string, Map<number, Map<string, Awaited>>>();
  /** When somebody last began to wait, by subscription, in monotonic milliseconds. */
  private readonly askedAt = boundedMap<number>(MAX_NOTED);

  get isEmpty(): boolean {
    return this.lanes.size === 0;
  }

  /** Notes that somebody waits for an event of a subscription, even if the wait is not added here. */
  noteWait(subscriptionUid: string): void {
    this.askedAt.set(subscriptionUid, performance.now());
  }

  /** Whether somebody has lately waited for an event of a subscription, and so may wait for the next. */
  isAwaited(subscriptionUid: string): boolean {
    return performance.now() - (this.askedAt.get(subscriptionUid) ?? -Infinity) < LATELY_MS;
  }

  has(wait: Awaited): boolean {
    return this.lanes.get(keyOf(wait))?.get(wait.offset)?.has(idOf(wait)) ?? false;
  }

  /** Adds or renews a wait. @returns the same object each time, so that a list has it only once */
  add(wait: Awaited): Awaited {
    this.noteWait(wait.subscriptionUid);
    const offsets = this.lanes.getOrInsertComputed(keyOf(wait), () => new Map());
    const waits = offsets.getOrInsertComputed(wait.offset, () => new Map());
    return Object.assign(waits.getOrInsert(idOf(wait), wait), { expiresAt: wait.expiresAt });
  }

  remove(wait: Awaited): void {
    const offsets = this.lanes.get(keyOf(wait));
    const waits = offsets?.get(wait.offset);
    waits?.delete(idOf(wait));
    if (waits?.size === 0) offsets!.delete(wait.offset);
    if (offsets?.size === 0) this.lanes.delete(keyOf(wait));
  }

  /** Removes the waits that their process has not renewed. */
  expire(now: number): void {
    for (const offsets of this.lanes.values())
      for (const waits of offsets.values())
        for (const wait of waits.values()) if (wait.expiresAt < now) this.remove(wait);
  }

  /** The awaited ones among a lane's offsets. */
  among(lane: Lane, offsets: readonly number[]): readonly number[] {
    const awaited = this.lanes.get(keyOf(lane));
    return awaited ? offsets.filter((offset) => awaited.has(offset)) : [];
  }

  /** Hints that the stored status of an event has changed. */
  changed(lane: Lane, offset: number, hasEnded = true): void {
    for (const wait of this.lanes.get(keyOf(lane))?.get(offset)?.values() ?? [])
      if (hasEnded || wait.wants === 'changes') this.onHint(wait);
  }

  /** Hints that a stored position has reached `end`. */
  passed(lane: Lane, end: number): void {
    for (const offset of this.lanes.get(keyOf(lane))?.keys() ?? [])
      if (offset < end) this.changed(lane, offset);
  }
}
