import type { Delivery } from '../delivery.js';
import { ReadyList } from './ready-list.js';
import { turnOf, type MayGo, type TurnName } from './turn.js';

/** The ready deliveries of one tenant and priority, and the turn that follows. */
interface Turn {
  readonly name: TurnName;
  readonly list: ReadyList;
  next: Turn | undefined;
}

const turnFor = (name?: string): Turn => ({ name, list: new ReadyList(), next: undefined });

/**
 * Deliveries that may be sent. Tenants take turns, one delivery each (round robin), and each
 * tenant's deliveries are first in, first out. Deliveries without a tenant, and those with
 * `sharesTurn`, are treated as one more tenant. Pure.
 */
export class TenantTurns {
  /** Deliveries without a tenant reuse this turn, so they need no allocation and no lookup. */
  private readonly common = turnFor();
  private readonly byName = new Map<string, Turn>();
  /** The turns that have deliveries, as a linked list. */
  private head: Turn | undefined;
  private tail: Turn | undefined;
  private newest = this.common;
  private count = 0;
  private heldBytes = 0;

  get size(): number {
    return this.count;
  }

  get bytes(): number {
    return this.heldBytes;
  }

  /** The delivery that `take` returns. */
  get first(): Delivery | undefined {
    return this.head?.list.first;
  }

  /**
   * The newest delivery of the tenant that `put` was last called for. If that tenant has none left,
   * the newest delivery of the tenant whose turn comes last.
   */
  get last(): Delivery | undefined {
    return this.newest.list.last ?? this.tail?.list.last;
  }

  has(name: TurnName): boolean {
    return name === undefined ? this.common.list.size > 0 : this.byName.has(name);
  }

  put(delivery: Delivery): void {
    const turn = this.admit(delivery);
    if (turn.list.size === 0) this.append(turn);
    turn.list.put(delivery);
    this.newest = turn;
  }

  /**
   * Puts a delivery before the others of its tenant (see `ReadyList.putFirst`). If the tenant has
   * no others, it also gets the next turn.
   */
  putFirst(delivery: Delivery): void {
    const turn = this.admit(delivery);
    if (turn.list.size === 0) {
      turn.next = this.head;
      this.head = turn;
      this.tail ??= turn;
    }
    turn.list.putFirst(delivery);
  }

  /** @param mayGo turns that it refuses move to the back */
  take(mayGo?: MayGo): Delivery | undefined {
    const last = this.tail;
    for (let turn; (turn = this.head);) {
      if (mayGo?.(turn.list.first!) !== false)
        return this.taken(turn.list.take()!, turn, undefined);
      if (turn === last) break;
      this.head = turn.next;
      this.append(turn);
    }
    return undefined;
  }

  takeFirst(fits: (delivery: Delivery) => boolean): Delivery | undefined {
    let before: Turn | undefined;
    for (let turn = this.head; turn !== undefined; before = turn, turn = turn.next) {
      const delivery = turn.list.takeFirst(fits);
      if (delivery !== undefined) return this.taken(delivery, turn, before);
    }
    return undefined;
  }

  /** Replaces `delivery` with `next`, which has the same turn, at the same position. */
  replace(delivery: Delivery, next: Delivery): void {
    this.listOf(delivery).replace(delivery, next);
    this.resize(delivery, next.bytes - delivery.bytes);
  }

  /** Corrects `bytes` after the size of a listed delivery has changed. */
  resize(delivery: Delivery, byBytes: number): void {
    this.heldBytes += byBytes;
    this.listOf(delivery).resize(byBytes);
  }

  prune(stays: (delivery: Delivery) => boolean): void {
    const turns = [...this.turns()];
    this.head = this.tail = undefined;
    this.count = this.heldBytes = 0;
    for (const turn of turns) {
      turn.list.prune(stays);
      this.count += turn.list.size;
      this.heldBytes += turn.list.bytes;
      this.requeue(turn);
    }
  }

  /** All deliveries of the next tenant, then those of the one after it. */
  *[Symbol.iterator](): IterableIterator<Delivery> {
    for (const { list } of this.turns()) yield* list;
  }

  private *turns(): IterableIterator<Turn> {
    for (let turn = this.head; turn !== undefined; turn = turn.next) yield turn;
  }

  private listOf(delivery: Delivery): ReadyList {
    const name = turnOf(delivery);
    return (name === undefined ? this.common : this.byName.get(name)!).list;
  }

  /**
   * Adds a new delivery to the totals.
   * @returns its tenant's entry in the round robin, to whose list the caller must add it
   */
  private admit(delivery: Delivery): Turn {
    this.count += 1;
    this.heldBytes += delivery.bytes;
    const name = turnOf(delivery);
    if (name === undefined) return this.common;
    return this.byName.getOrInsertComputed(name, turnFor);
  }

  /**
   * Ends a tenant's turn after one of its deliveries was taken.
   * @param before the turn that precedes `turn` in the linked list
   */
  private taken(delivery: Delivery, turn: Turn, before: Turn | undefined): Delivery {
    this.count -= 1;
    this.heldBytes -= delivery.bytes;
    if (before === undefined) this.head = turn.next;
    else before.next = turn.next;
    if (this.tail === turn) this.tail = before;
    this.requeue(turn);
    return delivery;
  }

  private requeue(turn: Turn): void {
    if (turn.list.size > 0) this.append(turn);
    else if (turn.name !== undefined) this.byName.delete(turn.name);
  }

  private append(turn: Turn): void {
    turn.next = undefined;
    if (this.tail === undefined) this.head = turn;
    else this.tail.next = turn;
    this.tail = turn;
  }
}
