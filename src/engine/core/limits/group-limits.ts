import type { FlowSettings } from '#model/subscriptions/flow-settings.js';
import { DueHeap } from '../due-heap.js';
import { Group, type Permit, type Scope } from './limit-group.js';

/**
 * How many idle groups with an empty token bucket each scope keeps at most. `refill` forgets the
 * rest.
 */
const MOST_RESTING = 100_000;
const SCOPES = ['perKey', 'perTenant'] as const;

/** Dependencies of `GroupLimits`. Times are monotonic milliseconds. */
export interface GroupLimitsOptions {
  /** The tenant that owns the subscription and all its events, or null if there is none. */
  readonly tenant: string | null;
  /** See `RateLimit`. */
  readonly burstMs?: number | undefined;
  readonly now: () => number;
  /** Asks the subscriber to call `refill` and to look for deliveries, at this time or earlier. */
  readonly wakeAt: (at: number) => void;
}

/**
 * Enforces `perTenant` and `perKey` for all lanes of a subscription. It is the only state of these
 * limits that spans partitions. Each tenant and each key is a `Group` with its own slots. A
 * delivery first asks for a slot of its key, and then for one of its tenant. If no slot is free, it
 * waits in that group's queue. Pure.
 */
export class GroupLimits {
  settings: Pick<FlowSettings, Scope> = {};
  isOn = false;
  private readonly groups = {
    perKey: new Map<string, Group>(),
    perTenant: new Map<string, Group>(),
  };
  /** Groups whose waiting permits need a token, by the time at which the bucket has one. */
  private readonly refilling = new DueHeap<Group>();
  /**
   * Idle groups with an empty bucket. If one were forgotten early, it would come back with a new
   * bucket, and so with a token too soon.
   */
  private readonly resting = { perKey: new DueHeap<Group>(), perTenant: new DueHeap<Group>() };

  constructor(private readonly options: GroupLimitsOptions) {}

  /** Applies new settings. Running attempts continue, and count against the new limits. */
  configure({ perTenant, perKey }: FlowSettings): void {
    this.settings = { perTenant, perKey };
    this.isOn = perTenant != null || perKey != null;
    const groups = SCOPES.flatMap((scope) => [...this.groups[scope].values()]);
    for (const group of groups) group.configure(this.settings[group.scope]);
    for (const group of groups) this.serve(group);
  }

  /**
   * Requests the slots that a permit still lacks.
   * @returns false if the permit has to wait in a group's queue
   */
  request(permit: Permit): boolean {
    for (const scope of SCOPES) {
      const group = permit[scope] === undefined ? this.groupOf(permit, scope) : undefined;
      if (group === undefined) continue;
      if (group.waiting === 0 && group.hasSlot) group.admit(permit);
      else {
        group.enqueue(permit);
        this.plan(group);
        return false;
      }
    }
    return true;
  }

  /** Gives a permit its slots even if none is free, because its attempt is already running. */
  force(permit: Permit): void {
    for (const scope of SCOPES) this.groupOf(permit, scope)?.admit(permit);
  }

  /**
   * Whether the running attempts of a delivery's tenant and key are below their concurrency. Unlike
   * `request`, this ignores rates and waiting permits, because it decides whether a lease that has
   * just ended may continue.
   */
  hasRoomFor(delivery: Permit['delivery']): boolean {
    return SCOPES.every((scope) => {
      const name = this.nameOf(delivery, scope);
      return name === null || !this.groups[scope].get(name)?.isFull;
    });
  }

  /**
   * Counts a permit's attempt as running in its tenant and key, or undoes that.
   * @param movesTokens whether to also take a rate limit token, or return it when undoing
   */
  setRunning(permit: Permit, isRunning: boolean, movesTokens: boolean): void {
    permit.isRunning = isRunning;
    for (const scope of SCOPES) {
      const group = permit[scope];
      if (group === undefined) continue;
      group.count(isRunning ? 1 : -1);
      if (movesTokens) group.moveToken(permit);
      this.plan(group);
    }
  }

  /** Ends a permit. Its slots go to the next waiting permits. */
  release(permit: Permit): void {
    const { perKey, perTenant, waitsIn } = permit;
    waitsIn?.dequeue(permit);
    perKey?.dismiss(permit);
    perTenant?.dismiss(permit);
    if (waitsIn !== undefined) this.plan(waitsIn);
    if (perTenant !== undefined) this.serve(perTenant);
    if (perKey !== undefined) this.serve(perKey);
  }

  /**
   * Gives slots to the waiting permits of tenants and keys whose rate limits have tokens again, and
   * forgets idle groups. Then asks to be called again when the next token is due.
   */
  refill(now: number): void {
    if (!this.isOn) return;
    for (let group; (group = this.refilling.take(now));) this.serve(group);
    for (const scope of SCOPES) {
      const resting = this.resting[scope];
      for (let group; (group = resting.take(resting.size > MOST_RESTING ? Infinity : now));)
        this.groups[scope].delete(group.name);
    }
    this.options.wakeAt(this.refilling.nextDue ?? Infinity);
  }

  /**
   * Whether no tenant or key has an attempt or a spent rate limit token to remember. Only then may
   * the subscriber be evicted from memory, because that resets these limits.
   */
  isAtRest(now: number): boolean {
    this.refill(now);
    return !this.isOn || SCOPES.every((scope) => this.groups[scope].size === 0);
  }

  /** Tells the subscriber that a waiting delivery may now start. */
  wake(): void {
    this.options.wakeAt(0);
  }

  private nameOf({ recordKey, tenant }: Permit['delivery'], scope: Scope): string | null {
    return scope === 'perKey' ? recordKey : (this.options.tenant ?? tenant ?? null);
  }

  /** Finds or creates a group, even without a limit: a later limit must count running attempts. */
  private groupOf({ delivery }: Permit, scope: Scope): Group | undefined {
    const name = this.nameOf(delivery, scope);
    if (name === null) return undefined;
    let group = this.groups[scope].get(name);
    if (group === undefined) {
      group = new Group(scope, name, this.options);
      group.configure(this.settings[scope]);
      this.groups[scope].set(name, group);
    } else if (group.isIdle) this.resting[scope].delete(group);
    return group;
  }

  private serve(group: Group): void {
    while (group.waiting > 0 && group.hasSlot) {
      const permit = group.admitNext();
      if (!this.request(permit)) continue;
      permit.lane.granted(permit);
      this.wake();
    }
    this.plan(group);
  }

  /**
   * Call it after a group has changed. If its permits wait for a rate limit token, this schedules a
   * wake-up for that time. An idle group is forgotten, but only once its bucket has a token again.
   */
  private plan(group: Group): void {
    const { scope, slotFreeAt } = group;
    if (group.waiting > 0 && slotFreeAt < Infinity) {
      this.refilling.set(group, slotFreeAt);
      return this.options.wakeAt(slotFreeAt);
    }
    if (this.refilling.size > 0) this.refilling.delete(group);
    if (!group.isIdle) return;
    if (!group.hasSlot) return this.resting[scope].set(group, slotFreeAt);
    if (this.resting[scope].size > 0) this.resting[scope].delete(group);
    this.groups[scope].delete(group.name);
  }
}
