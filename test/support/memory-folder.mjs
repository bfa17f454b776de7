import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';

const ENOUGH_BYTES = 8 * 1024 ** 3;

/**
 * A folder for a server that creates thousands of files: in memory if there is plenty, else the
 * temporary one. On a disk, they take much longer, and stall the fsync of other tests.
 */
export const memoryFolder = () =>
  statfs('/dev/shm').then(
    ({ bavail, bsize }) => (bavail * bsize > ENOUGH_BYTES ? '/dev/shm' : tmpdir()),
    () => tmpdir(),
  );
