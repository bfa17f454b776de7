import { FieldInvalid } from '#lib/http/request-errors.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import type { Gap, PartitionRange } from '#model/log/position.js';
import {
  JobCancelled,
  LeaseLost,
  OffsetOutsideSlice,
  ResultTooLarge,
  TooManySlices,
} from './job.errors.js';
import type { Job } from './job.js';

export const MAX_SLICES = 10_000;

/**
 * Cuts ranges into slices of at most `size` offsets. Partitions take turns, so workers spread over
 * them and start with the events that expire first.
 * @throws PositionInvalid, TooManySlices
 */
export function planSlices(ranges: readonly PartitionRange[], size: number): PartitionRange[] {
  for (const { partition, from, to } of ranges)
    if (from > to)
      throw new PositionInvalid(
        `In partition ${partition}, \`from\` (${from}) is after \`to\` (${to}).`,
      );
  const countOf = ({ from, to }: PartitionRange): number => Math.ceil((to - from) / size);
  const total = ranges.reduce((sum, range) => sum + countOf(range), 0);
  if (total > MAX_SLICES) throw new TooManySlices(total, MAX_SLICES);
  const rounds: PartitionRange[][] = [];
  for (const range of ranges)
    for (let round = 0; round < countOf(range); round += 1) {
      const from = range.from + round * size;
      (rounds[round] ??= []).push({ ...range, from, to: Math.min(range.to, from + size) });
    }
  return rounds.flat();
}

/** Names one claim of a slice. The uid keeps it from fitting a later job with the same id. */
export interface Lease {
  readonly jobUid: string;
  readonly number: number;
  readonly epoch: number;
}

const FORMAT = /^([\da-f-]{36})\.(\d{1,9})\.(\d{1,9})$/;

/** A lease as text that is safe in a URL. */
export const leaseText = ({ jobUid, number, epoch }: Lease): string =>
  `${jobUid}.${number}.${epoch}`;

/** @throws FieldInvalid */
export function parseLease(text: string): Lease {
  const [, jobUid, number, epoch] = FORMAT.exec(text) ?? [];
  if (jobUid === undefined) throw new FieldInvalid('lease', 'Send `lease` as `claim` returned it.');
  return { jobUid, number: Number(number), epoch: Number(epoch) };
}

export const MAX_RESULT_BYTES = 16 * 1024;

export const sliceStatuses = ['pending', 'leased', 'done', 'failed'] as const;
export type SliceStatus = (typeof sliceStatuses)[number];

/** A file of an export. It holds the job's events from `from` to `to` (exclusive). */
export interface ExportFile extends Omit<PartitionRange, 'leaderEpoch'> {
  /** Relative to the job's folder. */
  readonly name: string;
  readonly events: number;
  /** How many of them could not be decoded. */
  readonly undecodable: number;
  readonly bytes: number;
}

/** The part of a job that one worker does at a time, with its newest lease. */
export interface Slice extends PartitionRange, Lease {
  readonly status: SliceStatus;
  /** All events before this offset are done. */
  readonly nextOffset: number;
  /** Claims since the last progress. */
  readonly attempts: number;
  readonly leaseExpiresAt: Date | null;
  /** The worker's JSON about the events before `nextOffset`. */
  readonly result: unknown;
  readonly error: string | null;
  /** Sorted, and without overlaps. */
  readonly gaps: readonly Gap[];
  /** The file that starts at `nextOffset`. It may exist already. */
  readonly sealed: ExportFile | null;
}

/**
 * Checks that a lease may work on a slice. A lease that ran out counts until the next claim.
 * @throws JobCancelled, LeaseLost
 */
export function requireHeld(job: Job, slice: Slice | undefined, lease: Lease): Slice {
  if (job.status === 'cancelled') throw new JobCancelled(job.id);
  if (slice?.status !== 'leased' || slice.epoch !== lease.epoch) throw new LeaseLost();
  return slice;
}

/** The slice's end counts as within it. @throws OffsetOutsideSlice */
export function requireWithin({ from, to }: Slice, offset: number): number {
  if (offset < from || offset > to) throw new OffsetOutsideSlice(from, to);
  return offset;
}

/** Gives a free slice its next lease, or fails it if too many leases brought no progress. */
export function claimed(slice: Slice, maxAttempts: number): Slice {
  const { attempts } = slice;
  const next = { ...slice, epoch: slice.epoch + 1 };
  return attempts < maxAttempts
    ? { ...next, status: 'leased', attempts: attempts + 1 }
    : failed(
        next,
        `The lease ran out without progress, in ${attempts} of ${maxAttempts} attempts.`,
      );
}

/**
 * Saves progress. An earlier offset changes nothing, because it comes from a delayed request.
 * @throws OffsetOutsideSlice, ResultTooLarge
 */
export function advanced(
  slice: Slice,
  nextOffset = slice.nextOffset,
  result = slice.result,
): Slice {
  if (requireWithin(slice, nextOffset) < slice.nextOffset) return slice;
  const bytes = Buffer.byteLength(JSON.stringify(result));
  if (bytes > MAX_RESULT_BYTES) throw new ResultTooLarge(bytes, MAX_RESULT_BYTES);
  const attempts = nextOffset > slice.nextOffset ? 0 : slice.attempts;
  return { ...slice, nextOffset, result, attempts };
}

/** Ends a slice with success. @throws ResultTooLarge */
export const completed = (slice: Slice, result?: unknown): Slice => ({
  ...advanced(slice, slice.to, result),
  status: 'done',
});

/** Ends a slice until a retry. It keeps its progress. */
export const failed = (slice: Slice, error: string): Slice => ({
  ...slice,
  status: 'failed',
  error,
});

/** Frees a slice. Its claim does not count as an attempt. */
export const released = (slice: Slice): Slice => ({
  ...slice,
  status: 'pending',
  attempts: Math.max(0, slice.attempts - 1),
});

/** Keeps a slice whose worker has to wait for Millrace. Its claim does not count as an attempt. */
export const excused = (slice: Slice): Slice => ({ ...slice, attempts: 0 });

/** Adds gaps. Each offset counts once, however often it is found missing. */
export function withGaps(slice: Slice, found: readonly Gap[]): Slice {
  const gaps: Gap[] = [];
  for (const gap of [...slice.gaps, ...found].sort((one, other) => one.from - other.from)) {
    const last = gaps.at(-1);
    const from = Math.max(gap.from, last?.to ?? 0);
    if (from >= gap.to) continue;
    if (last?.to === from && last.reason === gap.reason)
      gaps.splice(-1, 1, { ...last, to: gap.to });
    else gaps.push({ ...gap, from });
  }
  return { ...slice, gaps };
}

/** Moves an export's slice past its sealed file, or past offsets without events of the job. */
export function exported(slice: Slice, to: number, gaps: readonly Gap[]): Slice {
  const next = { ...withGaps(slice, gaps), sealed: null };
  return to === slice.to ? completed(next) : advanced(next, to);
}
