import { DAY_MS, HOUR_MS } from '#lib/time/units.js';
import type { FileFormat, FilePartitioning } from '#model/subscriptions/batch-settings.js';

/** Offsets of equal length make names sort in the order of the log. 2^53 has 16 digits. */
const OFFSET_DIGITS = 16;

/** The name of the empty file that marks a folder as complete, as Hadoop and Spark know it. */
export const SUCCESS_MARKER = '_SUCCESS';

const extensions: Readonly<Record<FileFormat, string>> = {
  ndjson: 'ndjson.gz',
  parquet: 'parquet',
};

/** The start of the hour that has a time. Both are Unix milliseconds. */
export const hourOf = (time: number): number => time - (time % HOUR_MS);

/** A folder for the files of a period. */
export interface Folder {
  /** Empty, or with `/` at its end. */
  readonly path: string;
  /** Unix milliseconds; null: the period never ends. */
  readonly endsAt: number | null;
}

/** The folder of an hour, in Hive's notation and UTC. */
export function folderOf(partitionBy: FilePartitioning, hour: number): Folder {
  if (partitionBy === 'none') return { path: '', endsAt: null };
  const text = new Date(hour).toISOString();
  const day = `date=${text.slice(0, 10)}/`;
  return partitionBy === 'day'
    ? { path: day, endsAt: hour - (hour % DAY_MS) + DAY_MS }
    : { path: `${day}hour=${text.slice(11, 13)}/`, endsAt: hour + HOUR_MS };
}

/**
 * The name of a file within its folder. `to` is the first offset after it.
 * @param seal distinguishes files of the same range, for example after a seek
 */
export function fileNameOf(
  range: { readonly partition: number; readonly from: number; readonly to: number },
  seal: string,
  format: FileFormat,
): string {
  const [from, to] = [range.from, range.to].map((at) => String(at).padStart(OFFSET_DIGITS, '0'));
  return `p${range.partition}-${from}-${to}-${seal}.${extensions[format]}`;
}
