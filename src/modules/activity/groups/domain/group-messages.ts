/** Says in words why a consumer group is in its state. Pure. */
import { keepsRestarting } from './group-habits.js';
import {
  isHeldBack,
  keepsRewinding,
  type PartitionProgress,
  type TopicProgress,
} from './group-progress.js';

const namesOf = (partitions: readonly PartitionProgress[]): string =>
  partitions.length === 1
    ? `partition ${partitions[0]!.partition}`
    : `${partitions.length} partitions`;

/** A cause: which partitions have it, and what to say about those. */
type Cause = readonly [(each: PartitionProgress) => unknown, (where: string) => string];

/** The sentence of the first cause that a partition has. */
function firstCause(partitions: readonly PartitionProgress[], causes: readonly Cause[]) {
  for (const [applies, say] of causes) {
    const found = partitions.filter(applies);
    if (found.length > 0) return say(namesOf(found));
  }
  return null;
}

const HELD_BACK = (where: string) =>
  `A producer's open transaction holds events back in ${where}, until it commits, aborts or times out.`;
const UNASSIGNED = (where: string) =>
  `No member reads ${where}. After partitions were added, a consumer may need a restart to find them.`;
const BEYOND_END = (where: string) =>
  `Its commit lies beyond the end of ${where}, so it can skip the next events. Reset its offsets.`;

function whyStuck(progress: TopicProgress): string | null {
  const { partitions } = progress;
  const hasNoCommit = partitions.every(({ commit }) => commit === null);
  const neverCommitted = keepsRestarting(progress)
    ? 'It keeps restarting, and has never committed in this topic. It may fail on its first event.'
    : 'Events wait, and it has never committed in this topic. It may fail on its first event. If it keeps its offsets elsewhere, mute it.';
  return firstCause(
    partitions.filter((each) => each.isStopped || keepsRewinding(each)),
    [
      [
        keepsRewinding,
        (where) =>
          `Its commit keeps going back in ${where}, so events run again. Another program may use the same group id.`,
      ],
      [({ isBeyondEnd }) => isBeyondEnd, BEYOND_END],
      [
        (each) => !isHeldBack(each) && !each.isUnassigned,
        (where) =>
          hasNoCommit
            ? neverCommitted
            : `Events wait, and it has stopped committing in ${where}. A handler may keep failing on one event.`,
      ],
      [isHeldBack, HELD_BACK],
    ],
  );
}

/** Points out something that a healthy group's figures hide, or that may soon raise an alarm. */
function hintOf(progress: TopicProgress): string | null {
  const { partitions } = progress;
  if (partitions.every(({ commit }) => commit === null))
    return 'It has committed nothing in this topic yet.';
  const hint = firstCause(partitions, [
    [({ isBeyondEnd }) => isBeyondEnd, BEYOND_END],
    [({ isUnassigned }) => isUnassigned, UNASSIGNED],
    [isHeldBack, HELD_BACK],
    [
      ({ mayBeEarlier }) => mayBeEarlier,
      (where) => `It has no commit in ${where}, so the lag lacks older events.`,
    ],
  ]);
  if (hint !== null || !progress.commitsOwnOffsets) return hint;
  return "It seems to commit a record's own offset instead of the next one. Kafka's tools then show a lag of 1, and a restart repeats that record.";
}

/** @returns null for a healthy group about which there is nothing to say */
export function messageOf(progress: TopicProgress): string | null {
  const { state, members, partitions, isTemporary } = progress;
  const stopped = partitions.filter(({ isStopped }) => isStopped);
  switch (state) {
    case 'stuck':
      return whyStuck(progress);
    case 'no-members':
      return members
        ? `Events wait. ${UNASSIGNED(namesOf(stopped))}`
        : 'Events wait, and no member reads this topic. Its service may be down, or its consumer may have crashed on an event.';
    case 'falling-behind':
      return 'It commits, but more slowly than events arrive.';
    case 'expiring': {
      const hasLost = stopped.some(({ commit, range }) => commit !== null && commit < range.from);
      const loss = hasLost
        ? 'Retention has deleted events that it had not committed.'
        : 'Retention will soon delete events that it has not committed.';
      const cause = members === 0 ? 'No member reads this topic.' : whyStuck(progress);
      return `${loss} ${cause ?? (stopped.length > 0 ? UNASSIGNED(namesOf(stopped)) : 'It is not catching up.')}`;
    }
    case 'inactive':
      return isTemporary
        ? 'Its id or its members are those of a tool or of a single run, so it raises no alarm once they have left.'
        : 'It only has old commits. As far as Millrace has seen, it does not read this topic.';
    case 'unknown':
      if (members === null)
        return 'Millrace cannot read its members, and has seen no new commit in this topic yet.';
      return members === 0
        ? 'Its members have left before a first commit. It may have been stopped, or its handler may hang on an event.'
        : 'The topic has events, and it has committed nothing yet. It may have begun after them, or its handler may hang on one.';
    case 'healthy':
      return hintOf(progress);
  }
}
