import { unpackRanges, type AttemptRange } from '#kits/telemetry/attempt-log/attempt-ranges.js';
import type { EventNames } from '#kits/telemetry/attempt-log/event-names.js';
import type { AttemptFacts } from '#model/deliveries/attempt-report.js';
import { debugInfoOf } from '#model/deliveries/delivery-shapes.js';
import { RESULTS, type Attempt } from './attempt.js';

/** A row of the attempt log: attempts of one subscription in one partition with the same result. */
export interface AttemptPack {
  readonly id: number;
  readonly subscriptionUid: string;
  readonly facts: AttemptFacts;
  /** The time of its newest attempt, in Unix milliseconds. */
  readonly lastAt: number;
  readonly ranges: Uint8Array;
  /** JSON, which is parsed only if the pack is unpacked; null: its events have no names. */
  readonly names: string | null;
}

/** Orders all attempts: by time, by pack, and by the position in the pack. */
export type AttemptKey = readonly [at: number, pack: number, position: number];

/** A key after those of all attempts. */
export const LAST_KEY: AttemptKey = [8e15, 0, 0];

/** Which attempts of packs to return. */
export interface Selection {
  readonly before: AttemptKey;
  /** Unix milliseconds, inclusive. */
  readonly since: number;
  readonly offset?: number | undefined;
  /** Only events with all of these names. */
  readonly names?: Partial<EventNames>;
  readonly limit: number;
}

/** An attempt in its pack. */
export interface FoundAttempt {
  readonly key: AttemptKey;
  readonly pack: AttemptPack;
  readonly range: AttemptRange;
  readonly offset: number;
}

/** Below 0: the first key is the older one. */
export const compareKeys = (one: AttemptKey, other: AttemptKey): number =>
  one[0] - other[0] || one[1] - other[1] || one[2] - other[2];

/** A failure in a pack without names has its message id among its facts. */
const namesIn = ({ facts }: AttemptPack, { names }: AttemptRange): Partial<EventNames> =>
  names ?? { messageId: facts.messageId };

const hasNames = (names: Partial<EventNames>, wanted: Partial<EventNames> = {}): boolean =>
  (wanted.type ?? names.type) === names.type &&
  (wanted.eventId ?? names.eventId) === names.eventId &&
  (wanted.messageId ?? names.messageId) === names.messageId;

function* selectedIn(pack: AttemptPack, selection: Selection): Iterable<FoundAttempt> {
  const { before, since, offset, limit } = selection;
  let position = 0;
  const names = pack.names === null ? undefined : (JSON.parse(pack.names) as string[]);
  for (const range of unpackRanges(pack.ranges, names)) {
    const first = position;
    position += range.count;
    const order = range.at - before[0] || pack.id - before[1];
    if (order > 0 || range.at < since || !hasNames(namesIn(pack, range), selection.names)) continue;
    const wanted = offset === undefined ? undefined : offset - range.offset;
    const end = Math.min(range.count, order === 0 ? before[2] - first : Infinity);
    const last = Math.min(end - 1, wanted ?? Infinity);
    for (let index = Math.max(0, wanted ?? end - limit); index <= last; index += 1) {
      yield { key: [range.at, pack.id, first + index], pack, range, offset: range.offset + index };
    }
  }
}

/** The newest selected attempts, newest first. It unpacks only the packs that may have one. */
export function newestAttempts(
  packs: readonly AttemptPack[],
  selection: Selection,
): readonly FoundAttempt[] {
  let found: FoundAttempt[] = [];
  const newestFirst = packs.toSorted(
    (one, other) => other.lastAt - one.lastAt || other.id - one.id,
  );
  for (const pack of newestFirst) {
    const oldest = found[selection.limit - 1];
    if (oldest && compareKeys([pack.lastAt, pack.id, 0], oldest.key) < 0) break;
    found = [...found, ...selectedIn(pack, selection)]
      .sort((one, other) => compareKeys(other.key, one.key))
      .slice(0, selection.limit);
  }
  return found;
}

/** An attempt as users see it. @param names of its event, if the caller knows more than the pack */
export const attemptOf = (
  { pack, range, offset }: FoundAttempt,
  names = namesIn(pack, range),
): Attempt => ({
  at: new Date(range.at).toISOString(),
  type: names.type ?? null,
  eventId: names.eventId ?? null,
  messageId: names.messageId ?? null,
  partition: pack.facts.partition,
  offset,
  status: RESULTS[pack.facts.status],
  trigger: pack.facts.trigger,
  number: pack.facts.number ?? null,
  durationMs: range.durationMs < 0 ? null : range.durationMs,
  responseStatus: pack.facts.responseStatus ?? null,
  error: pack.facts.error ?? null,
  debug: debugInfoOf(pack.facts),
  file: pack.facts.file ?? null,
});
