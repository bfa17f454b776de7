import type { Gap, Position } from '#model/log/position.js';
import type { FileEncoding } from '#model/subscriptions/batch-settings.js';
import type { FilterRevision } from '#model/subscriptions/subscription-state.js';
import type { Folder } from './layout.js';

/** A position in a partition, and the newest leader epoch before it; -1: unknown. */
export interface EpochPosition extends Position {
  readonly leaderEpoch: number;
}

/** The content of one attempt to write a sealed range. */
export interface FileContent {
  readonly events: number;
  readonly bytes: number;
  /** Parts of the range that the log had lost by then. */
  readonly gaps: readonly Gap[];
}

/** A range whose file is fixed, but may not be written yet. Any owner can make the file from it. */
export interface Seal extends FileEncoding {
  readonly folder: Folder;
  readonly name: string;
  readonly from: number;
  /** No event of the range before this offset matches. */
  readonly readFrom: number;
  readonly end: EpochPosition;
  readonly filters: readonly FilterRevision[];
  readonly recordHeaders: readonly string[];
  /** Whether its records were decoded. That decides what the filters see. */
  readonly decodes?: boolean;
  /** Oldest first. The destination has one of them, or none yet. */
  readonly contents: readonly FileContent[];
}

/** The stored state of a subscription in one partition. Times are Unix milliseconds. */
export interface Progress {
  /** Where reading resumes. Each matching event before it is in a file, or in `seal`. */
  readonly position: EpochPosition;
  /** Where the range of the next file starts. No event from here to `position` matches. */
  readonly rangeFrom: number;
  /** The number of the newest filter that was known when those events were matched. */
  readonly filterRevision: number;
  /** No further file goes to an earlier hour, except after a seek. */
  readonly hour: number;
  /** When the open batch got its first event, so that restarts do not delay it; null: none. */
  readonly openedAt: number | null;
  readonly seal: Seal | null;
}

/** Every matching event before this offset is in a committed file. */
export const floorOf = ({ position, seal }: Progress): number =>
  Math.min(position.offset, seal?.readFrom ?? Infinity);

/** The progress after a start, a seek or a gap. A sealed range is still written. */
export const movedTo = (
  { hour, seal, filterRevision = 0 }: Pick<Progress, 'hour' | 'seal'> & Partial<Progress>,
  { topicId, offset, leaderEpoch = -1 }: Position,
): Progress => ({
  position: { topicId, offset, leaderEpoch },
  rangeFrom: offset,
  filterRevision,
  hour,
  openedAt: null,
  seal,
});

/** Notes a further attempt, unless an earlier one had the same content. */
export function withContent(seal: Seal, content: FileContent): Seal {
  const isSame = ({ events, bytes }: FileContent): boolean =>
    events === content.events && bytes === content.bytes;
  return seal.contents.some(isSame) ? seal : { ...seal, contents: [...seal.contents, content] };
}

/**
 * Identifies the content that the destination has by its size. In doubt it is the newest one: that
 * has the most gaps, so no loss goes unreported.
 */
export const contentOf = ({ contents }: Seal, bytes: number | undefined): FileContent =>
  contents.findLast((each) => each.bytes === bytes) ?? contents.at(-1)!;
