/**
 * The end of a mark: what a member that has read Kafka tells the partition's next member. It follows
 * the mark's last space, where every reader of marks ignores what it does not know. Pure.
 */
import { decodeMark, encodeMark, long, type Mark } from './mark.js';
import type { AttributeRules } from './record-attributes.js';

/** What decides the message ids of a partition's records, besides the records themselves. */
export interface Naming {
  readonly topicId: string;
  /** Whether the topic has `cloudEventsHeaders: ignore`. */
  readonly ignoresHeaders: boolean;
  /** The topic's `tenantFrom` and `typeFrom`. */
  readonly rules?: AttributeRules;
}

/** A mark with its end. */
export interface Handover extends Mark {
  /** Set once the member starts no more records, and none is running. */
  readonly isClean?: boolean | undefined;
  /** Members have read Kafka from this offset on, so what is finished since is their success. */
  readonly readFrom?: number | undefined;
  readonly naming?: Naming | undefined;
  /** Only if `isClean`: successes that the position lacks, each with the hash of its key. */
  readonly alsoFinished?: readonly (readonly [offset: number, hash: number])[] | undefined;
}

/** Kafka's default of `offset.metadata.max.bytes`, less some room for a mark's first fields. */
const ROOM = 3_950;
const MOST_ALSO_FINISHED = 100;
const END = / (c?)(i?);(\w*);([\w-]*);([\w.,]*);(?:([\w-]+);)?[^ ]*$/;

/** The metadata for a commit of `mark.offset`. @param room the characters for its lists */
export function encodeHandover(mark: Handover, room = ROOM): string {
  const { isClean, readFrom, naming, alsoFinished = [] } = mark;
  const listed = alsoFinished.slice(0, Math.min(MOST_ALSO_FINISHED, room / 20));
  const end = [
    (isClean ? 'c' : '') + (naming?.ignoresHeaders ? 'i' : ''),
    readFrom?.toString(36),
    naming?.topicId,
    listed.map((entry) => entry.map((each) => each.toString(36)).join('.')),
    ...(naming?.rules ? [Buffer.from(JSON.stringify(naming.rules)).toString('base64url')] : []),
    '#',
  ].join(';');
  return encodeMark(mark, room - end.length).replace(/[^ ]*$/, end);
}

function rulesIn(text: string | undefined): Pick<Naming, 'rules'> {
  try {
    return text
      ? { rules: JSON.parse(Buffer.from(text, 'base64url').toString()) as AttributeRules }
      : {};
  } catch {
    // The next heartbeat brings them.
    return {};
  }
}

/** See `decodeMark`. A mark without such an end counts as one of a member that has crashed. */
export function decodeHandover(offset: number, metadata: string | null): Handover | undefined {
  const mark = decodeMark(offset, metadata);
  const [, clean, ignores, from, topicId, entries, rules] = END.exec(metadata ?? '') ?? [];
  if (mark === undefined) return undefined;
  const alsoFinished = (entries ? entries.split(',') : []).map(
    (entry) => entry.split('.').map(long) as [number, number],
  );
  return {
    ...mark,
    isClean: Boolean(clean),
    readFrom: from && Number.isSafeInteger(long(from)) ? long(from) : undefined,
    naming: topicId ? { topicId, ignoresHeaders: Boolean(ignores), ...rulesIn(rules) } : undefined,
    alsoFinished,
  };
}
