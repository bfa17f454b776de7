/** A batch in its lane's row. */
export interface StoredBatch {
  readonly topicId: string;
  /** Its offsets as ascending runs, each with its first and its last offset. */
  readonly runs: readonly (readonly [number, number])[];
  readonly failures: number;
  readonly suspected: boolean;
}

/** The part of a delivery that a batch uses. */
interface Stateful {
  readonly state: string;
}

/** Events of one lane that are sent in one request, the same ones at each attempt. */
export class Batch<Member extends Stateful> {
  /** By ascending offset. Undefined, or a `finished` delivery: the lane must read it again. */
  readonly members = new Map<number, Member | undefined>();
  /** Failed attempts. They do not count for its events. */
  failures = 0;
  /** Whether it is a half of a batch that failed repeatedly. */
  suspected = false;
  /** Whether the store has its present members. */
  saved = false;
  /** How many requests the receiver had accepted at the last failure. Infinity: unknown. */
  acceptedBefore = Infinity;
  /** The member that is sent alone next, to show whether the receiver works. */
  sample: Member | undefined;

  constructor(readonly topicId: string) {}

  static restore<Member extends Stateful>({
    topicId,
    runs,
    failures,
    suspected,
  }: StoredBatch): Batch<Member> {
    const batch = Object.assign(new Batch<Member>(topicId), { failures, suspected, saved: true });
    for (const [first, last] of runs) {
      for (let offset = first; offset <= last; offset += 1) batch.members.set(offset, undefined);
    }
    return batch;
  }

  /** The members that wait to be sent. */
  get waiting(): readonly Member[] {
    return [...this.members.values()].filter(
      (each): each is Member => each?.state === 'ready' || each?.state === 'retrying',
    );
  }

  /** Whether the lane has none of its members, and reads none again. */
  isGone(topicId: string, readsFrom: number): boolean {
    for (const [offset, member] of this.members) {
      if (member !== undefined && member.state !== 'finished') return false;
      if (topicId === this.topicId && offset >= readsFrom) return false;
    }
    return true;
  }

  toStored(): StoredBatch {
    const runs: [number, number][] = [];
    for (const offset of this.members.keys()) {
      const run = runs.at(-1);
      if (run?.[1] === offset - 1) run[1] = offset;
      else runs.push([offset, offset]);
    }
    const { topicId, failures, suspected } = this;
    return { topicId, runs, failures, suspected };
  }
}
