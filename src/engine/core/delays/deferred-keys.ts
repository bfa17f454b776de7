import type { PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneParts } from '../lane/lane-parts.js';
import { keyHashOf } from '../order-key.js';
import { HashCounts } from './hash-counts.js';

/**
 * Keeps the order of keys whose later events are deferred: evicted from memory, and stored only as
 * `deferred` rows in `pending_records`. Loading such a row back is called recalling it.
 *
 * A key's line in memory comes first, and all of it must have rows. Otherwise the lane could drop an
 * event to read it again later, and a recalled one would overtake it. When the last of them ends, the
 * same checkpoint frees the key, which allows its next row to be recalled (docs/design/engine.md). Pure.
 */
export class DeferredKeys {
  /** For each key, the lowest deferred offset that the running search for due rows may have missed. */
  private readonly unseenFrom = new Map<string | null, number>();

  /**
   * @param hashes the number of `deferred` rows by `keyHashOf`, with those that are about to be
   *   stored. A count that is too high is safe: it only defers events needlessly.
   */
  constructor(
    private readonly parts: LaneParts,
    private readonly isSearching: () => boolean,
    public hashes = new HashCounts(),
  ) {}

  get isEmpty(): boolean {
    return this.hashes.isEmpty;
  }

  /**
   * Whether the key, or another key with the same hash, has events that wait outside memory as
   * `deferred` rows. If so, a new event of the key may have to wait behind them.
   */
  mayHave(key: string | null): boolean {
    return !this.isEmpty && key !== null && this.hashes.get(keyHashOf(key)) > 0;
  }

  /**
   * Takes a new delivery out of its line if its key may have deferred events that must go first.
   * @returns whether the caller must defer the delivery
   */
  takeFollower(delivery: Delivery): boolean {
    const { order, rows } = this.parts;
    if (!this.mayHave(delivery.orderKey)) return false;
    const line = order.lines.of(delivery.orderKey)!;
    const counts = (each: Delivery): boolean =>
      each !== delivery && isUnfinished(each) && (each.keepsOrder || line.holds(each));
    const last = line.members.findLast(counts);
    // An event without a row proves that the rows with this hash belong to other keys.
    if (last && line.heldFrom === undefined && !rows.has(last)) return false;
    if (last) rows.ensure(last);
    if (last && last.offset > delivery.offset) {
      // A changed filter has found this event late. It must go before the key's deferred ones.
      rows.ensure(delivery);
      return false;
    }
    if (line.heldFrom !== undefined)
      for (const each of line.members.filter(counts)) rows.ensure(each);
    this.take(delivery, last === undefined);
    return true;
  }

  /**
   * Takes a waiting delivery and all later ones out of their line, so that they can be evicted from
   * memory. It takes none if that could break the key's order, or if one of them is running or has a
   * requested retry.
   * @returns the deliveries that the caller must defer
   */
  takeTail(first: Delivery): readonly Delivery[] {
    const { order, rows } = this.parts;
    const { members, heldFrom } = order.lines.of(first.orderKey)!;
    if (heldFrom !== undefined || members.some(({ state }) => state === 'recalling')) return [];
    const staying = members.filter(({ isActive }) => isActive);
    const tail = first.isActive ? staying.splice(staying.indexOf(first)).toReversed() : [];
    const isNext = first.state === 'blocked' && staying.length === 0;
    const mayLeave = tail.every(({ isWaiting, isRequested }) => isWaiting && !isRequested);
    if (isNext || !mayLeave || !staying.every((each) => rows.has(each))) return [];
    for (const delivery of staying) rows.ensure(delivery);
    for (const delivery of tail) this.take(delivery, staying.length === 0 && delivery === first);
    return tail;
  }

  /**
   * Call this before each query for due `deferred` rows. From then on, `unseenFrom` tracks the rows
   * that are written too late for that query to see them.
   * @param moving the deliveries that are on their way out of memory or into it
   */
  beginSearch(moving: Iterable<Delivery>): void {
    this.unseenFrom.clear();
    for (const each of moving) if (each.state === 'deferring') this.noteUnseen(each);
  }

  /**
   * Whether the query that returned this `deferred` row has seen all earlier rows of its key. If an
   * earlier event was deferred meanwhile, the row must not be loaded yet, or it would overtake that
   * event.
   */
  hasSeenAllBefore({ offset, orderKey }: PendingRecord): boolean {
    return offset <= (this.unseenFrom.get(orderKey!.toString('latin1')) ?? Infinity);
  }

  /** Stops counting a delivery that was to be deferred, because it stays in memory or ends now. */
  stays({ state, orderKey }: Delivery): void {
    if (state === 'deferring' && orderKey !== null) this.hashes.add(keyHashOf(orderKey), -1);
  }

  /**
   * Lets the key's next `deferred` row be loaded, if this delivery was its last in memory. Call it
   * before the checkpoint that stores the delivery's end, so that a crash cannot leave the key blocked.
   */
  ended({ recordKey, rowState }: Delivery): void {
    if (rowState === 'none' || !this.mayHave(recordKey)) return;
    // Otherwise each delivery that ends would bring another batch of the key's rows into memory.
    const members = this.parts.order.lines.membersOf(recordKey);
    if (!members.some((each) => isUnfinished(each) && each.rowState !== 'none'))
      this.parts.journal.keyFreed(recordKey!);
  }

  /**
   * Takes a delivery out of its line, and counts it among the `deferred` rows of its key.
   * @param isFirst whether no earlier event of its key is in memory. Its row is then unblocked at
   *   once, because no such event will do that by ending.
   */
  private take(delivery: Delivery, isFirst: boolean): void {
    this.parts.order.withdraw(delivery);
    this.parts.order.leave(delivery);
    this.hashes.add(keyHashOf(delivery.orderKey!), 1);
    if (this.isSearching()) this.noteUnseen(delivery);
    if (isFirst) this.parts.journal.keyFreed(delivery.orderKey!);
  }

  private noteUnseen({ orderKey, offset }: Delivery): void {
    this.unseenFrom.set(orderKey, Math.min(offset, this.unseenFrom.get(orderKey) ?? offset));
  }
}

const isUnfinished = ({ isActive, state }: Delivery): boolean => isActive || state === 'recalling';
