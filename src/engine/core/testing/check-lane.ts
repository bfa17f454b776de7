import type { Delivery } from '../delivery.js';
import type { Lane } from '../lane.js';
import { keyHashOf } from '../order-key.js';
import { promise } from './ledger.js';
import type { StoreModel } from './store-model.js';

const offsetsOf = (deliveries: Iterable<Delivery>): string =>
  Array.from(deliveries, ({ offset }) => offset)
    .sort()
    .join();

const same = (what: string, kept: unknown, recomputed: unknown): void =>
  promise(kept === recomputed, `the lane has ${what} ${String(kept)}, not ${String(recomputed)}`);

/** Recomputes the lines and counts of a lane from its deliveries. @throws PromiseBroken */
export function checkLane(lane: Lane): void {
  const { order, rows } = lane['parts'];
  const all = [...lane.deliveries];
  const inState = (wanted: string) => all.filter(({ state }) => state === wanted);
  const bytes = [...inState('ready'), ...inState('blocked')].reduce(
    (sum, each) => sum + each.bytes,
    0,
  );
  same('the bytes', order.bytes, bytes);
  const ready = inState('ready').filter((each) => !order.limits.waitsFor(each));
  same('the ready', offsetsOf(order.waiting), offsetsOf(ready));
  const counted = all.filter((each) => rows.has(each) && each.state !== 'deferring');
  same('the rows', offsetsOf(lane['options'].budget.rows), offsetsOf(counted));

  const lines = [...order.lines['byKey'].values()];
  const members = lines.flatMap((line) => line.members);
  const lined = all.filter(({ orderKey, state }) => orderKey !== null && state !== 'deferring');
  same(
    'in lines',
    offsetsOf(members.filter(({ state }) => state !== 'finished')),
    offsetsOf(lined),
  );
  const held = members.filter((each) => order.lines.held.has(each));
  same('the held', offsetsOf(order.lines.held), offsetsOf(held));
  for (const { members: line, heldFrom } of lines) {
    const ownHeld = line.filter((each) => held.includes(each)).map(({ offset }) => offset);
    same('a line held from', heldFrom ?? Infinity, Math.min(...ownHeld));
    const isHeld = (each: Delivery) =>
      ownHeld.some((from) => from <= each.offset && !each.ofFormerTopic);
    const isBusy = line.some(({ state }) => state === 'running');
    // A member that has ended behind the first lets it go on with the next checkpoint.
    const mayWait = line.some((each) => !each.isActive);
    for (const [at, each] of line.entries()) {
      const hasTurn = at === 0 && !isBusy && !isHeld(each);
      if (each.isWaiting && !(hasTurn && mayWait))
        same(`${each.offset} blocked`, each.state === 'blocked', !hasTurn);
      if (!each.isActive || !each.keepsOrder || isHeld(each) || !rows.has(each)) continue;
      const passed = line.slice(0, at).find((one) => one.isActive && !rows.has(one));
      promise(
        passed === undefined,
        `${each.offset} has a row, but not ${passed?.offset} before it`,
      );
    }
  }
}

/** Compares a lane's counts of deferred keys with the store, which must have all its changes. */
export function checkDeferredKeys(lane: Lane, store: StoreModel): void {
  if (lane.checkpoints.hasChanges || lane.orderChange.awaitsRows) return;
  const keyed = store.allDelayed.filter(({ keyHash }) => keyHash !== undefined);
  const byHash = Map.groupBy(keyed, ({ orderKey }) => keyHashOf(orderKey!.toString('latin1')));
  const { hashes, isEmpty } = lane.delays.keys;
  for (const [hash, { length }] of byHash) same(`rows of hash ${hash}:`, hashes.get(hash), length);
  same('no deferred keys:', isEmpty, keyed.length === 0);
}
