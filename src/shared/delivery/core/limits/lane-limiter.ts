import type { Delivery } from '../delivery.js';
import type { GroupLimits } from './group-limits.js';
import { Claim } from './limit-group.js';

/** Makes and ends the claims of one lane's deliveries under `perTenant` and `perKey`. Pure. */
export class LaneLimiter {
  /** The deliveries that wait for a limit, and the bytes of those that are `ready`. */
  size = 0;
  bytes = 0;
  private isClosed = false;

  /** @param onGranted called when a delivery that has waited has its places */
  constructor(
    private readonly groups: GroupLimits | undefined,
    private readonly onGranted: (delivery: Delivery) => void,
  ) {}

  get isOn(): boolean {
    return this.groups?.isOn === true && !this.isClosed;
  }

  /** Reserves places for a delivery that is ready or due. @returns false if it must wait for them */
  reserve(delivery: Delivery): boolean {
    if (!this.isOn || delivery.claim?.mayStart) return true;
    this.release(delivery);
    const claim = (delivery.claim = new Claim(delivery, this, delivery.state === 'retrying'));
    if (this.groups!.reserve(claim)) return true;
    this.countWaiting(claim, 1);
    // It no longer counts against a queue's `maxOutstanding`.
    if (claim.wasScheduled) this.groups!.wake();
    return false;
  }

  /** `GroupLimits` calls this. */
  granted(claim: Claim<Delivery>): void {
    this.countWaiting(claim, -1);
    this.onGranted(claim.delivery);
  }

  /** Starts the attempt of a delivery for which `reserve` has just returned true. */
  start({ claim }: Delivery): void {
    if (claim === undefined || claim.isRunning) return;
    this.groups!.setRunning(claim, true, true);
  }

  /** Whether a lease that has ended may go on without exceeding a concurrency. */
  mayResume(delivery: Delivery): boolean {
    return !this.isOn || this.groups!.hasRoomFor(delivery);
  }

  /** Counts an attempt that runs already. It takes no token. */
  occupy(delivery: Delivery): void {
    if (!this.isOn || delivery.claim?.isRunning) return;
    this.release(delivery);
    delivery.claim = new Claim(delivery, this, false);
    this.groups!.force(delivery.claim);
    this.groups!.setRunning(delivery.claim, true, false);
  }

  /** Takes back a start. The delivery keeps its places. @param isUnused returns its tokens too */
  stop(delivery: Delivery, isUnused = false): void {
    const { claim } = delivery;
    if (this.isClosed) return this.release(delivery);
    if (claim?.isRunning) this.groups!.setRunning(claim, false, isUnused);
  }

  /** Frees the places of a delivery, or takes it out of its line. */
  release(delivery: Delivery): void {
    const { claim } = delivery;
    if (claim === undefined) return;
    delivery.claim = undefined;
    if (claim.waitsIn !== undefined) this.countWaiting(claim, -1);
    this.groups!.release(claim);
  }

  /** Gives the claim of a ready delivery to its successor. */
  passOn(delivery: Delivery, next: Delivery): void {
    const { claim } = delivery;
    if (claim === undefined) return;
    if (claim.waitsIn !== undefined) this.bytes += next.bytes - delivery.bytes;
    claim.delivery = next;
    next.claim = claim;
    delivery.claim = undefined;
  }

  /** Like `release`. Those that wait go first, so that they do not get the places of the others. */
  releaseAll(deliveries: Iterable<Delivery>): void {
    for (const each of deliveries) if (each.claim?.waitsIn !== undefined) this.release(each);
    for (const each of deliveries) this.release(each);
  }

  /** Ends the lane's claims, except those of running attempts, and makes no new ones. */
  close(deliveries: Iterable<Delivery>): void {
    this.isClosed = true;
    this.releaseAll([...deliveries].filter(({ claim }) => claim?.isRunning === false));
  }

  private countWaiting({ delivery, wasScheduled }: Claim<Delivery>, change: 1 | -1): void {
    this.size += change;
    if (!wasScheduled) this.bytes += change * delivery.bytes;
  }
}
