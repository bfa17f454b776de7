import { open, type FileHandle } from 'node:fs/promises';
import { isFullDisk } from '../storage/disk-space.js';
import { nodeFiles } from '../storage/files.js';

/** Replaces a file so that a crash leaves the old content or the new, never a part. */
export async function writeFileAtomically(
  path: string,
  content: string,
  durable: boolean,
): Promise<void> {
  const bytes = Buffer.from(content);
  if (durable) await nodeFiles.storeDurably(path, bytes);
  else nodeFiles.store(path, bytes);
}

/** Small files are padded with spaces to this length, which is less than a sector. */
const SMALL_FILE_BYTES = 128;

/**
 * The same for JSON of at most 128 bytes. On a full disk, it overwrites an existing file in place.
 * A write of less than a sector is never half done, and the file's size does not change.
 * @throws what the file system throws
 */
export async function replaceSmallFile(
  path: string,
  content: string,
  durable: boolean,
): Promise<void> {
  const filled = content.padEnd(SMALL_FILE_BYTES);
  try {
    await writeFileAtomically(path, filled, durable);
  } catch (error) {
    if (!isFullDisk(error)) throw error;
    await using file = await open(path, 'r+').catch(() => Promise.reject(error));
    await writeInPlace(file, Buffer.from(filled));
    if (durable) await file.sync();
  }
}

async function writeInPlace(file: FileHandle, bytes: Buffer): Promise<void> {
  let done = 0;
  while (done < bytes.length) {
    done += (await file.write(bytes, done, bytes.length - done, done)).bytesWritten;
  }
}
