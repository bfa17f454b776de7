import { CursorInvalid } from './streams.errors.js';

/** Offsets of a partition, from `from` (inclusive) to `to` (exclusive; Infinity: no end). */
export interface Stretch {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/** The events that a reader without a subscription still has to read. */
export interface TopicRange {
  /** Kafka's id of the topic that the offsets belong to. */
  readonly topicId: string;
  readonly stretches: readonly Stretch[];
}

const VERSION = 't1';

/** Encodes a range as a cursor. It contains the ends, so a resumed reader stops at the same place. */
export function encodeRange({ topicId, stretches }: TopicRange): string {
  let text = `${VERSION}~${topicId}`;
  for (const { partition, from, to } of stretches)
    text += `~${partition}.${from}.${to === Infinity ? '' : to}`;
  return text;
}

function decodeStretch(text: string): Stretch {
  const [, partition, from, to] = /^(\d{1,6})\.(\d{1,15})\.(\d{0,15})$/.exec(text) ?? [];
  if (partition === undefined) throw new CursorInvalid();
  return { partition: Number(partition), from: Number(from), to: to ? Number(to) : Infinity };
}

/** Parses the text of `encodeRange`. @throws CursorInvalid for any other text */
export function decodeRange(text: string): TopicRange {
  const [version, topicId, ...list] = text.split('~');
  if (version !== VERSION || topicId === undefined || list.length === 0)
    throw new CursorInvalid('This cursor does not belong to a stream of a topic.');
  const stretches = list.map(decodeStretch);
  if (new Set(stretches.map(({ partition }) => partition)).size < list.length)
    throw new CursorInvalid();
  return { topicId, stretches };
}
