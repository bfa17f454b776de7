/** A consumer group in all registered topics, and when people should hear of it. Pure. */
import { hash } from 'node:crypto';

import type { GroupInfo, ListedGroup } from '#model/log/cluster-info.js';
import {
  groupStates,
  isDeserted,
  isTrouble,
  owesFirstCommit,
  unread,
  type GroupState,
  type GroupTrouble,
  type TopicProgress,
} from './group-progress.js';

/** The most groups that Millrace watches. Each sample reads all of them. */
export const MAX_WATCHED = 1_000;
/** How many other groups a sample reads, to find those that have begun to read a registered topic. */
export const SEARCHED_AT_ONCE = 250;

/** How long a service that has left before its first commit stays in sight: a night and a working day. */
const UNCOMMITTED_MS = 86_400_000;

/** A group that reads registered topics. It is stored as JSON. */
export interface WatchedGroup {
  readonly id: string;
  /** Whether it is a share group (KIP-932), whose members finish events out of order. */
  readonly isShared: boolean;
  readonly topics: readonly TopicProgress[];
  /** The worst state that a notification has named since the group was last well. */
  readonly announced: GroupTrouble | null;
  /** Since when Kafka has not listed it. */
  readonly missingSince?: number;
}

/** A change of a group that people should hear of. */
export interface GroupIncident {
  readonly type: `group.${GroupTrouble | 'recovered'}`;
  readonly uid: string;
  readonly at: string;
  readonly group: string;
  /** The topic in the worst state. A recovery has none. */
  readonly trouble?: {
    readonly topic: string;
    readonly message: string | null;
    readonly lag: number | null;
    readonly stoppedAt: readonly { readonly partition: number; readonly offset: number }[];
  };
}

const GROUP_STATES: Readonly<Record<GroupIncident['type'], string>> = {
  'group.stuck': 'is stuck',
  'group.no-members': 'has no members',
  'group.falling-behind': 'is falling behind',
  'group.expiring': 'is losing events, or will soon',
  'group.recovered': 'needs no more attention',
};

/** Whether an id is safe in a log or a chat, where other characters could be markup. */
export const isPlainId = (id: string): boolean => /^[\w./ -]{1,255}$/.test(id);

/** Describes an incident for people. */
export function sentenceOf({ type, group, trouble }: GroupIncident): string {
  const name = isPlainId(group) ? `Consumer group ${group}` : 'A consumer group';
  return trouble
    ? `${name} (topic ${trouble.topic}) ${GROUP_STATES[type]}. ${trouble.message}`
    : `${name} ${GROUP_STATES[type]}.`;
}

/** A group's id can be any text of any length, so rows use a hash of it in the form of a UUID. */
export const uidOfGroup = (id: string): string =>
  hash('sha256', id).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');

/** How much a state needs attention. */
export const severityOf = (state: GroupState | null): number =>
  state === null ? -1 : groupStates.indexOf(state);

/** The topics in which a group has a commit or a partition. */
export const topicsOf = ({ commits, members }: GroupInfo): readonly string[] =>
  [...(commits ?? []), ...(members ?? []).flatMap(({ assigned }) => assigned ?? [])].map(
    ({ topic }) => topic,
  );

const needsAttention = ({ topics }: WatchedGroup): boolean =>
  topics.some(({ state }) => isTrouble(state));

/** Ranks groups if there are too many to watch: those in trouble, then active ones, then those with members. */
export const importanceOf = (group: WatchedGroup): number =>
  2 * Number(needsAttention(group)) +
  Number(group.topics.some(({ wasActive }) => wasActive)) +
  Number(group.topics.some(({ members }) => members));

/**
 * What remains of a group that no broker lists; undefined: it is gone. A group can be missing for a
 * moment while its coordinator moves, and that must not end its alarm.
 * @param isListComplete whether all brokers have answered
 * @param graceMs how long a group in trouble may be missing from complete lists
 */
export function unlisted(
  group: WatchedGroup,
  isListComplete: boolean,
  graceMs: number,
  now: number,
): WatchedGroup | undefined {
  const missingSince = isListComplete ? (group.missingSince ?? now) : undefined;
  // Kafka may drop a group without commits between two starts of its consumer.
  const mayReturn = needsAttention(group) || group.topics.some(({ memberIds }) => memberIds);
  const isRestarting = group.topics.some(({ restarts }) => now < (restarts?.endsAt ?? 0));
  if (missingSince !== undefined && !isRestarting && (!mayReturn || now - missingSince >= graceMs))
    return undefined;
  return { ...group, topics: group.topics.map((each) => unread(each, now)), missingSince };
}

/**
 * Whether a group has neither members nor commits in a topic, and is not between two starts. Kafka
 * also removes a member whose handler hangs, so a service that owes its first commit gets longer.
 */
export const hasLeft = (progress: TopicProgress, now: number, stuckMs: number): boolean =>
  isDeserted(progress, now, stuckMs) &&
  progress.restarts === undefined &&
  (!owesFirstCommit(progress) || now - progress.emptySince! >= UNCOMMITTED_MS) &&
  progress.partitions.every(({ commit }) => commit === null);

/**
 * Keeps a group's progress for a while when Kafka does not describe the topic, because a broker may
 * not know it yet. Returns undefined once the topic counts as deleted.
 */
export function undescribed(
  progress: TopicProgress,
  graceMs: number,
  now: number,
): TopicProgress | undefined {
  const isGone = progress.partitions.every(({ unreadSince = now }) => now - unreadSince >= graceMs);
  return isGone ? undefined : unread(progress, now);
}

/**
 * The topic to announce: a group is announced once, and again only if it gets worse.
 * @returns `recovered` when the last trouble has ended; undefined: there is nothing to say
 */
export function newsOf(
  { topics, announced }: WatchedGroup,
  isMuted: boolean,
): TopicProgress | 'recovered' | undefined {
  const [worst] = topics.toSorted((one, other) => severityOf(other.state) - severityOf(one.state));
  if (worst === undefined || !isTrouble(worst.state)) return announced ? 'recovered' : undefined;
  return !isMuted && severityOf(worst.state) > severityOf(announced) ? worst : undefined;
}

/** Takes turns among the groups that are not watched, so that a sample's cost has a limit. */
export class GroupSearch {
  private lastReads = new Map<string, { readonly at: number; readonly state: string }>();

  /**
   * The groups to read now: first those that are new or have changed their state.
   * @param dueBefore a group that was read since this time can wait
   */
  next(others: readonly ListedGroup[], dueBefore: number, now: number): readonly ListedGroup[] {
    const unchanged = others.flatMap(({ id, state }) => {
      const last = this.lastReads.get(id);
      return last?.state === state ? [[id, last] as const] : [];
    });
    this.lastReads = new Map(unchanged);
    // Among the new ones, those with members matter more.
    const rankOf = ({ id, state }: ListedGroup) =>
      this.lastReads.get(id)?.at ?? Number(state === 'Empty');
    const due = others
      .filter((group) => rankOf(group) <= Math.max(1, dueBefore))
      .sort((one, other) => rankOf(one) - rankOf(other))
      .slice(0, SEARCHED_AT_ONCE);
    for (const { id, state } of due) this.lastReads.set(id, { at: now, state });
    return due;
  }
}
