import { withoutSeek } from '../stored-states.js';

/** The properties of a delivery that the key table uses. */
export interface Keyed {
  readonly offset: number;
  /** Null if the item is unordered, and so waits for no other. */
  readonly orderKey: string | null;
  /** Items of a former topic id go before those of the present one, whatever their offsets. */
  readonly ofFormerTopic: boolean;
  /**
   * The items of one manual retry go in the order of their offsets, even if a seek has added a
   * suffix to the topic id of some of them (see `withoutSeek`).
   */
  readonly operationId?: string | null;
  readonly topicId?: string;
}

const areOfOneManualRetry = (one: Keyed, other: Keyed): boolean =>
  one.operationId != null &&
  one.operationId === other.operationId &&
  withoutSeek(one.topicId!) === withoutSeek(other.topicId!);

const isLater = (one: Keyed, other: Keyed): boolean =>
  one.ofFormerTopic === other.ofFormerTopic || areOfOneManualRetry(one, other)
    ? one.offset > other.offset
    : other.ofFormerTopic;

interface KeyState<Item> {
  /**
   * The item whose turn it is. It is cleared when the key is deleted, because V8's old Map tables
   * could otherwise keep the item alive.
   */
  current: Item | undefined;
  readonly waiting: Item[];
}

/**
 * Decides which item of each key may proceed: one at a time, in the order of offsets, wherever the
 * item came from. A lower offset that arrives late, such as a manual retry, does not displace the
 * current item, but goes before the waiting ones with higher offsets. Pure.
 */
export class KeyTable<Item extends Keyed> {
  private readonly keys = new Map<string, KeyState<Item>>();

  /** Adds an item. @returns true if it may proceed now, false if it must wait for its key */
  enter(item: Item): boolean {
    if (item.orderKey === null) return true;
    const state = this.keys.get(item.orderKey);
    if (state === undefined) {
      this.keys.set(item.orderKey, { current: item, waiting: [] });
      return true;
    }
    const at = state.waiting.findLastIndex((each) => !isLater(each, item)) + 1;
    state.waiting.splice(at, 0, item);
    return false;
  }

  /**
   * The item directly ahead of `item` among those of its key. Returns undefined if `item` does not
   * wait for its key.
   */
  before(item: Item): Item | undefined {
    const state = item.orderKey === null ? undefined : this.keys.get(item.orderKey);
    const at = state?.waiting.lastIndexOf(item) ?? -1;
    return at > 0 ? state?.waiting[at - 1] : at === 0 ? state?.current : undefined;
  }

  /** The item at the head of this item's key, which is the only one of the key that may proceed. */
  firstOf({ orderKey }: Item): Item | undefined {
    return orderKey === null ? undefined : this.keys.get(orderKey)?.current;
  }

  /** All items that wait behind the head of this item's key, by offset. */
  followers(item: Item): readonly Item[] {
    if (item.orderKey === null) return [];
    return this.keys.get(item.orderKey)?.waiting ?? [];
  }

  /** The items of a key, from the last in line to the one whose turn it is. */
  *lastFirst(orderKey: string): IterableIterator<Item> {
    const { current, waiting = [] } = this.keys.get(orderKey) ?? {};
    for (let at = waiting.length - 1; at >= 0; at -= 1) yield waiting[at]!;
    if (current !== undefined) yield current;
  }

  /**
   * Removes a finished item that is the head of its key.
   * @returns the next item of that key, which may proceed now
   */
  leave(item: Item): Item | undefined {
    if (item.orderKey === null) return undefined;
    const state = this.keys.get(item.orderKey);
    if (state?.current !== item) return undefined;
    const next = state.waiting.shift();
    state.current = next;
    if (next === undefined) this.keys.delete(item.orderKey);
    return next;
  }

  /** Makes `item` the head of its key in place of the present one. The waiting items still wait. */
  takeOver(item: Item): void {
    this.keys.get(item.orderKey!)!.current = item;
  }

  /** Removes an item that waits behind another of its key. For the head of a key, call `leave`. */
  withdraw(item: Item): void {
    const waiting = item.orderKey === null ? undefined : this.keys.get(item.orderKey)?.waiting;
    const at = waiting?.lastIndexOf(item) ?? -1;
    if (at >= 0) waiting?.splice(at, 1);
  }

  /**
   * Removes the items for which `goes` returns true.
   * @returns the items that have thereby become the heads of their keys, and may proceed now
   */
  drop(goes: (item: Item) => boolean): readonly Item[] {
    const promoted: Item[] = [];
    for (const [key, state] of this.keys) {
      const kept = state.waiting.filter((item) => !goes(item));
      state.waiting.splice(0, state.waiting.length, ...kept);
      if (state.current !== undefined && !goes(state.current)) continue;
      const next = state.waiting.shift();
      state.current = next;
      if (next === undefined) this.keys.delete(key);
      else promoted.push(next);
    }
    return promoted;
  }
}
