import { statfs } from 'node:fs/promises';

const MB = 1_000_000;
/** Twice the write-ahead log that the embedded Postgres may keep. */
const RESERVE_BYTES = 512 * MB;
/** On a large disk, a tenth would be a warning that nobody believes. */
const MAX_WARNING_BYTES = 20_000 * MB;

/** The size of a file system, and what a process without special rights can still write. */
export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/** @throws what the file system throws */
export async function diskSpaceOf(directory: string): Promise<DiskSpace> {
  const { blocks, bavail, bsize } = await statfs(directory);
  return { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
}

/** The default reserve in bytes: 512 MB, or a quarter of a small disk. */
export const defaultReserveOf = ({ totalBytes }: DiskSpace): number =>
  Math.min(RESERVE_BYTES, Math.floor(totalBytes / 4));

/** `full`: only the reserve is left. `low`: less than a tenth of the disk, or 20 GB, beyond it. */
export function diskStateOf(
  { totalBytes, freeBytes }: DiskSpace,
  reserveBytes: number,
): 'fine' | 'low' | 'full' {
  // A batch of a megabyte no longer fits.
  if (freeBytes < reserveBytes + MB) return 'full';
  return freeBytes < reserveBytes + Math.min(totalBytes / 10, MAX_WARNING_BYTES) ? 'low' : 'fine';
}

/** Bytes as whole megabytes, for people. */
export const inMegabytes = (bytes: number): string => `${Math.floor(bytes / MB)} MB`;
