import { boundedMap } from '#lib/collections/bounded-map.js';
import type { StateChange } from './state-record.js';

interface Versioned<State> {
  readonly version: number;
  readonly state: State;
}

/** The state before and after a change; undefined: there was, or is, none. */
export interface Applied<State> {
  readonly uid: string;
  readonly state: State | undefined;
  readonly previous: State | undefined;
}

/**
 * Entities by uid with their versions. The newest version wins, whatever the order of records. The
 * versions of deleted entities are remembered (the last `rememberedDeletions` of them), so a late
 * older record does not revive them. Pure.
 */
export class VersionedStates<State> {
  private readonly states = new Map<string, Versioned<State>>();
  private readonly deleted;
  private readonly displacedUids = new Set<string>();

  constructor(rememberedDeletions = 10_000) {
    this.deleted = boundedMap<number>(rememberedDeletions);
  }

  get(uid: string): State | undefined {
    return this.states.get(uid)?.state;
  }

  /** The highest known version of an entity, deleted or not. */
  versionOf(uid: string): number | undefined {
    return this.states.get(uid)?.version ?? this.deleted.peek(uid);
  }

  get size(): number {
    return this.states.size;
  }

  *values(): IterableIterator<State> {
    for (const { state } of this.states.values()) yield state;
  }

  /** Uids of existing entities. */
  uids(): IterableIterator<string> {
    return this.states.keys();
  }

  /**
   * Entities whose last record in the topic is wrong, because an older or a forged one followed.
   * Compaction would keep the wrong record, so the owner must publish them again.
   */
  get displaced(): ReadonlySet<string> {
    return this.displacedUids;
  }

  /** A wrong record followed the entity's own. */
  displace(uid: string): void {
    this.displacedUids.add(uid);
  }

  /** Applies a record. @returns the change; undefined: the record was outdated or a repetition */
  apply(change: StateChange<State>): Applied<State> | undefined {
    const known = this.versionOf(change.uid) ?? 0;
    const isUndeletion = change.state !== null && this.deleted.has(change.uid);
    if (change.version < known || (change.version === known && isUndeletion)) {
      this.displacedUids.add(change.uid);
      return undefined;
    }
    this.displacedUids.delete(change.uid);
    const previous = this.get(change.uid);
    if (change.state === null) return this.remove(change, previous);
    if (change.version === known && isSame(previous, change.state)) return undefined;
    this.deleted.delete(change.uid);
    this.states.set(change.uid, { version: change.version, state: change.state });
    return { uid: change.uid, state: change.state, previous };
  }

  private remove(
    { uid, version }: StateChange<State>,
    previous: State | undefined,
  ): Applied<State> | undefined {
    this.states.delete(uid);
    this.deleted.set(uid, version);
    return previous === undefined ? undefined : { uid, state: undefined, previous };
  }
}

/** A repetition has exactly the same text; another text is another state. */
const isSame = <State>(a: State | undefined, b: State): boolean =>
  JSON.stringify(a) === JSON.stringify(b);
