/** Rules for what workers say about their leases. Pure. */
import type { Settlement } from '#kafka/contracts/lease-shapes.js';
import type { EndedLease } from '#shared/delivery/core/checkpoint.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';

/** Whether a worker may still say this about a delivery whose newest lease has ended. */
export function maySettleLate(
  { state, due }: Delivery,
  { by }: EndedLease,
  settlement: Settlement,
  now: number,
): boolean {
  // In other states, another delivery has its key, or it is on its way to a worker.
  if (state !== 'retrying' && state !== 'ready') return false;
  const { verb } = settlement;
  // A lease of no time has ended before the owner can reject its message.
  if (verb === 'reject') return settlement.ownCode !== undefined;
  // An extension that a nack has overtaken must not replace the pause.
  if (verb === 'extend') return by !== 'nack' || (due ?? 0) <= now;
  // Messages that do not fit into the response are released, and must not count.
  return verb === 'nack' || (verb === 'release' && by === 'receive');
}

/** Like `map`. Releases are applied backwards, because each goes to the front of its lane. */
export function mapInOrderOf<Item, Result>(
  { verb }: Settlement,
  items: readonly Item[],
  apply: (item: Item, index: number) => Result,
): Result[] {
  if (verb !== 'release') return items.map(apply);
  const last = items.length - 1;
  return items.map((_, index) => apply(items[last - index]!, last - index)).toReversed();
}
