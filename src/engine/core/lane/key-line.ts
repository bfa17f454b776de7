import type { Delivery } from '../delivery.js';
import { withoutSeek } from '../stored-states.js';

const areOfOneManualRetry = (one: Delivery, other: Delivery): boolean =>
  one.operationId !== null &&
  one.operationId === other.operationId &&
  withoutSeek(one.topicId) === withoutSeek(other.topicId);

/**
 * Events of a former topic id go before those of the present one. Those of one manual retry go by
 * offset, even if a seek has given some of them another topic id.
 */
const isLater = (one: Delivery, other: Delivery): boolean =>
  one.ofFormerTopic === other.ofFormerTopic || areOfOneManualRetry(one, other)
    ? one.offset > other.offset
    : other.ofFormerTopic;

/**
 * All that a lane has in memory of one ordered key, and the rule for which of it may start
 * (docs/design/engine.md#the-order-of-a-key). Pure.
 */
export class KeyLine {
  /**
   * In the order in which they go. A member stays, whatever its state, until its end is safe or its
   * row has replaced it.
   */
  readonly members: Delivery[];
  /** Members from this offset on are held: the lane may still find earlier events of the key. */
  heldFrom: number | undefined = undefined;
  /** Whether a member behind the first may be running. Otherwise the rule need not search for one. */
  mayRunBehind = false;

  constructor(first: Delivery) {
    this.members = [first];
  }

  /** The rule: a member may start if it is the first, is not held, and no other one is running. */
  mayStart(delivery: Delivery): boolean {
    if (this.members[0] !== delivery || this.holds(delivery)) return false;
    this.mayRunBehind &&= this.members.some(
      (each) => each.state === 'running' && each !== delivery,
    );
    return !this.mayRunBehind;
  }

  /** Whether the member at this index may go to the worker that has just got the one before it. */
  mayFollow(at: number): boolean {
    const next = this.members[at];
    if (next?.state !== 'blocked' || !next.keepsOrder || this.holds(next)) return false;
    return this.members[at - 1]!.state === 'running';
  }

  holds({ offset, ofFormerTopic }: Delivery): boolean {
    return this.heldFrom !== undefined && offset >= this.heldFrom && !ofFormerTopic;
  }

  /** @returns -1 if it is no member */
  indexOf(delivery: Delivery): number {
    return this.members[0] === delivery ? 0 : this.members.lastIndexOf(delivery);
  }

  /** A lower offset that comes late, such as a manual retry, does not displace one whose turn has come. */
  add(delivery: Delivery): void {
    const { members } = this;
    const first = members[0]!;
    const hasTurn = !this.holds(first) && first.state !== 'blocked' && first.state !== 'recalling';
    const at = members.findLastIndex((each) => !isLater(each, delivery)) + 1 || Number(hasTurn);
    if (at === 0 || delivery.state === 'running') this.mayRunBehind = true;
    if (at === members.length) members.push(delivery);
    else members.splice(at, 0, delivery);
  }

  remove(at: number): void {
    if (at === 0) this.members.shift();
    else this.members.splice(at, 1);
  }

  /** Holds a member and all later ones. Any earlier member then goes first. */
  hold({ offset }: Delivery): void {
    if (offset >= (this.heldFrom ?? Infinity)) return;
    this.heldFrom = offset;
    if (!this.holds(this.members[0]!)) return;
    this.members.sort((one, other) => (isLater(one, other) ? 1 : -1));
    this.mayRunBehind = true;
  }
}
