import type { TopicOffsets } from '#model/log/log-record.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** The ends of a topic's partitions at the last sample. */
export interface TopicEnds {
  readonly uid: string;
  readonly topicId: string;
  /** By partition; null: not known yet. */
  readonly ends: readonly (number | null)[];
}

/**
 * How many events a topic got since the last sample. The events that an adopted topic had at its
 * first sample do not count. A partition without a leader keeps its end.
 * @returns undefined if nothing has changed
 */
export function growthOf(
  { uid, managed, partitions }: Pick<TopicState, 'uid' | 'managed' | 'partitions'>,
  before: TopicEnds | undefined,
  { topicId, offsets }: TopicOffsets,
): (TopicEnds & { readonly events: number }) | undefined {
  const isSameLog = before?.topicId === topicId;
  const initial = before === undefined && !managed ? null : 0;
  const length = Math.max(
    partitions,
    before?.ends.length ?? 0,
    ...[...offsets.keys()].map((each) => each + 1),
  );
  const known = isSameLog ? before.ends : [];
  const from = Array.from({ length }, (_, each) =>
    each < known.length ? (known[each] ?? null) : initial,
  );
  const ends = from.map((end, partition) => offsets.get(partition) ?? end);
  if (isSameLog && ends.every((end, partition) => end === from[partition])) return undefined;
  let events = 0;
  for (const [partition, end] of offsets) events += Math.max(0, end - (from[partition] ?? end));
  return { uid, topicId, ends, events };
}
