/**
 * The rules by which a queue takes a topic over from a consumer group, and hands it back (ADR 330).
 * Pure.
 *
 *   cut-over ──the group has left──► active ──a member subscribes──► group-returned
 *      ▲                             │    ▲                                │
 *      └── handed-back ◄──hand-back──┘    └───────the group has left───────┘
 */
import * as s from '#lib/json/schema.js';
import { deadLetterSchema } from '#model/deliveries/delivery-shapes.js';
import type {
  CutOverReason,
  KindAndSettings,
  PartitionOffsets,
} from '#model/subscriptions/subscription-state.js';
import { CutOverConflict } from './subscription.errors.js';
import { moveTo, type Subscription } from './subscription.js';

type Status = Pick<Subscription, 'status' | 'reason'>;

/** The consumer group that a subscription replaces. */
export const groupOf = ({ kind, settings }: KindAndSettings): string | undefined =>
  (kind === 'queue' && settings.replacesGroup) || undefined;

/** Whether a queue is paused only until its group has left the topic. */
export const awaitsGroup = ({ status, reason }: Status): boolean =>
  status === 'paused' && (reason === 'cut-over' || reason === 'group-returned');

const isHandedBack = ({ status, reason }: Status): boolean =>
  status === 'paused' && reason === 'handed-back';

/** Pauses a queue, or changes the reason of its pause. The pause keeps its beginning. */
export const pauseFor = (queue: Subscription, reason: CutOverReason, at: Date): Subscription =>
  queue.status === 'paused' ? { ...queue, reason } : moveTo(queue, 'paused', reason, at);

/** Why a queue must pause while a member of its group subscribes; undefined: nothing changes. */
export function reasonWhileGroupReads(queue: Status): CutOverReason | undefined {
  if (queue.status === 'active') return 'group-returned';
  // The former version is back, as planned. When it leaves again, that is the next cut-over.
  return isHandedBack(queue) ? 'cut-over' : undefined;
}

/** A new group needs a cut-over. Without one, the pause for it lasts until somebody resumes it. */
export function afterChangeOfGroup(
  present: Subscription,
  changed: Subscription,
  at: Date,
): Subscription {
  const group = groupOf(changed);
  if (group === groupOf(present)) return changed;
  const isPausedForGroup = awaitsGroup(present) || isHandedBack(present);
  if (group === undefined) return isPausedForGroup ? { ...changed, reason: 'requested' } : changed;
  return isPausedForGroup || present.status === 'active'
    ? pauseFor(changed, 'cut-over', at)
    : changed;
}

/**
 * Guards a user's pause or resume. During a cut-over, either would skip the move to the group's
 * offsets. A resume begins a new cut-over, because the group may have worked during the pause.
 * @returns a rule that throws CutOverConflict
 */
export const unlessCuttingOver =
  (rule: (subscription: Subscription, at: Date) => Subscription): typeof rule =>
  (present, at) => {
    if (awaitsGroup(present))
      throw new CutOverConflict(
        `The queue waits for the consumer group "${groupOf(present)}", and starts by itself. To control it by hand, set queue.replacesGroup to null.`,
      );
    const changed = rule(present, at);
    return changed !== present && changed.status === 'active' && groupOf(present) !== undefined
      ? pauseFor(present, 'cut-over', at)
      : changed;
  };

/** What is known about a partition when the group has left it. */
export interface PartitionFacts {
  readonly commit: number;
  /** The queue's lowest unfinished offset. */
  readonly unfinished: number;
  /** The offset at which the queue was created. */
  readonly start: number;
}

/**
 * Whether the queue moves to the group's commit. It does not go back to one that it has passed: a
 * member that was back for a moment would make it repeat all its work. A queue that is still at its
 * start has done none, and its `latest` may have been too late.
 */
export const followsCommit = ({ commit, unfinished, start }: PartitionFacts): boolean =>
  commit > unfinished || (commit < unfinished && unfinished === start);

/** The offsets that a hand-back commits. It never moves the group back. */
export const offsetsToCommit = (
  unfinished: PartitionOffsets,
  commits: ReadonlyMap<number, number>,
): ReadonlyMap<number, number> =>
  new Map(
    Object.entries(unfinished)
      .map(([partition, offset]) => [Number(partition), offset] as const)
      .filter(([partition, offset]) => offset > (commits.get(partition) ?? -1)),
  );

/** The response of POST /v1/subscriptions/{id}/hand-back. */
export const handedBackSchema = s.object({
  group: s.string(),
  offsets: s.record(s.integer(), 'Where the group continues, by partition.'),
  repeats: s.integer('The group gets at most this many jobs again that have ended in the queue.'),
  running: s.integer('Jobs that have not ended in time. The group gets them too.'),
  dead: s.integer(
    'Dead letters. The group gets only those from its offset on. All stay in the queue.',
  ),
  deadLetters: s.array(deadLetterSchema, 'The first 100 of them.'),
});
export type HandedBack = s.Infer<typeof handedBackSchema>;
