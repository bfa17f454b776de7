import type { Delivery } from '../delivery.js';
import type { LaneParts } from '../lane/lane-parts.js';
import { turnOf } from '../lane/turn.js';

/**
 * Ends a waiting delivery in favour of another event of its key. The caller must give that event a
 * pending record in the same checkpoint, unless it has been sent already. Pure.
 * @param heir the successor, if it may take over a ready delivery's position in the ready list. If
 *   it had to start at the back, a key that keeps changing would never be sent.
 */
export function supersede(
  { order, outcomes, contents }: LaneParts,
  delivery: Delivery,
  successorOffset: number,
  heir?: Delivery,
): void {
  const isNext = heir && order.lines.before(heir) === delivery && turnOf(heir) === turnOf(delivery);
  if (delivery.state === 'ready' && isNext) order.replace(delivery, heir);
  else order.withdraw(delivery);
  outcomes.endEarly(delivery, successorOffset);
  // No attempt of the superseded event runs, so its key need not wait for a checkpoint. Nor need it
  // wait for an earlier cancellation: a queue hands out these jobs only once their leases are stored.
  contents.leave(delivery);
}
