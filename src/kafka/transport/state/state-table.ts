import { StateIndex, type WaitForCatchUp } from './state-index.js';
import type { StateChange } from './state-record.js';
import { VersionedStates, type Applied } from './versioned-states.js';

/** Called on each change, synchronously and in order; undefined: there is, or was, no state. */
export type StateListener<State> = (
  uid: string,
  state: State | undefined,
  previous: State | undefined,
) => void;

/** The key of the index by id that a table's readers share. */
export const idKey = ({ id }: { readonly id: string }): string => id;

/**
 * A state topic in memory, one per process. It is complete, as of the start, before the process
 * reports ready, and then follows the topic. Reading it needs no I/O.
 */
export class StateTable<State> extends VersionedStates<State> {
  private readonly indexes = new Map<unknown, StateIndex<State>>();
  private readonly listeners = new Set<StateListener<State>>();

  /** @param caughtUp reads to the topic's end as of the call */
  constructor(readonly caughtUp: WaitForCatchUp) {
    super();
  }

  /**
   * Calls `listener` on every later change. Use `values()` for the present states. @returns a
   * function that ends it
   */
  onChange(listener: StateListener<State>): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /**
   * Creates an index that follows the table, and omits states without a key. Create it once. Callers
   * that pass the same function, such as `idKey`, share one index.
   */
  indexBy(keyOf: (state: State) => string | undefined): StateIndex<State> {
    const known = this.indexes.get(keyOf);
    if (known !== undefined) return known;
    const index = new StateIndex(keyOf, this.caughtUp, this);
    for (const uid of this.uids()) {
      index.apply({ uid, state: this.get(uid), previous: undefined });
    }
    this.indexes.set(keyOf, index);
    return index;
  }

  override apply(change: StateChange<State>): Applied<State> | undefined {
    const applied = super.apply(change);
    if (applied === undefined) return undefined;
    for (const index of this.indexes.values()) index.apply(applied);
    for (const listener of this.listeners) {
      listener(applied.uid, applied.state, applied.previous);
    }
    return applied;
  }
}
