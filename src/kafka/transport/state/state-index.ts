import { boundedMap } from '#lib/collections/bounded-map.js';
import { TransportUnavailable } from '../transport.errors.js';
import type { Applied, VersionedStates } from './versioned-states.js';

const REMEMBERED_MS = 1_000;
const FREE_MISSES = 5;
const MAX_KEYS = 10_000;

/**
 * Limits the cost of keys that do not exist. The first misses of a key within a second each query
 * Kafka, because a client may look for an entity, create it and use it at once. Further misses
 * share the last query. The limit on keys bounds the memory that many different keys can use.
 */
export class MissLimiter {
  private readonly misses = boundedMap<{ count: number; readonly until: number }>(MAX_KEYS);

  constructor(private readonly nowMs: () => number = () => performance.now()) {}

  /** Counts a miss. @returns whether it may query Kafka */
  mayAsk(key: string): boolean {
    const now = this.nowMs();
    const entry = this.misses.get(key);
    if (entry === undefined || entry.until <= now) {
      this.misses.set(key, { count: 1, until: now + REMEMBERED_MS });
      return true;
    }
    entry.count += 1;
    return entry.count <= FREE_MISSES;
  }
}

/**
 * Waits until the table contains everything that was in its topic at the time of the call: up to
 * 15 s, or 1 s in an outage.
 * @returns whether it does; false: Kafka did not respond in time
 */
export type WaitForCatchUp = () => Promise<boolean>;

/** The states that have the same key in an index. */
export interface StateGroup<State> {
  /** It stands for all of them in whatever the key covers. */
  readonly first: State;
  /** By uid. Later changes of the table may show in it. */
  readonly members: ReadonlyMap<string, State>;
}

/** States by one of their keys, updated with the table. */
export class StateIndex<State> {
  /** Most keys have only one state. Its uid takes a sixth of the memory of a map. */
  private readonly byKey = new Map<string, string | Map<string, State>>();
  private readonly misses = new MissLimiter();
  /** The latest catch-up, which may still run. A miss is certain only after it has succeeded. */
  private lastCatchUp = Promise.resolve(true);

  /** @internal created by StateTable.indexBy */
  constructor(
    private readonly keyOf: (state: State) => string | undefined,
    private readonly catchUp: WaitForCatchUp,
    private readonly table: Pick<VersionedStates<State>, 'get'>,
  ) {}

  /** The state of this key; if there are several, the first one. */
  get(key: string): State | undefined {
    const group = this.byKey.get(key);
    return typeof group === 'string' ? this.table.get(group) : group?.values().next().value;
  }

  /** All states of this key. */
  all(key: string): readonly State[] {
    return [...this.membersOf(key).values()];
  }

  /** A group for each key. The cost does not grow with the sizes of the groups. */
  groups(): readonly StateGroup<State>[] {
    return Array.from(this.byKey.keys(), (key) => ({
      first: this.get(key)!,
      members: this.membersOf(key),
    }));
  }

  /**
   * Like `get`, but a miss waits until the table has reached the topic's present end. So it finds
   * everything that was created before this call. After several misses, a key causes no further
   * query for a second.
   * @throws TransportUnavailable if Kafka does not respond, because the entity may exist
   */
  async lookup(key: string): Promise<State | undefined> {
    const found = this.get(key);
    if (found !== undefined) return found;
    if (this.misses.mayAsk(key)) this.lastCatchUp = this.catchUp();
    const isCertain = await this.lastCatchUp;
    const state = this.get(key);
    if (state === undefined && !isCertain) {
      throw new TransportUnavailable('Kafka cannot confirm now whether this exists.');
    }
    return state;
  }

  /** @internal */
  apply({ uid, state, previous }: Applied<State>): void {
    if (previous !== undefined) this.remove(this.keyOf(previous), uid, state);
    if (state !== undefined) this.put(this.keyOf(state), uid, state);
  }

  private membersOf(key: string): Map<string, State> {
    const group = this.byKey.get(key) ?? new Map<string, State>();
    return typeof group === 'string' ? new Map([[group, this.table.get(group)!]]) : group;
  }

  private put(key: string | undefined, uid: string, state: State): void {
    if (key === undefined) return;
    const group = this.byKey.get(key);
    const isAlone = group === undefined || group === uid;
    this.byKey.set(key, isAlone ? uid : this.membersOf(key).set(uid, state));
  }

  private remove(key: string | undefined, uid: string, replacement: State | undefined): void {
    if (key === undefined) return;
    if (replacement !== undefined && this.keyOf(replacement) === key) return;
    const group = this.membersOf(key);
    group.delete(uid);
    if (group.size === 0) this.byKey.delete(key);
  }
}
