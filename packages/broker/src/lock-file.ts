import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { link, rm, symlink } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { ignoreMissing } from './ignore-missing.js';
import type { LockHolder } from './lock-holder.js';
import { NamedError } from './named-error.js';
import { isFullDisk } from './storage/disk-space.js';
import { nodeFiles } from './storage/files.js';

const REMOVAL_MS = 1_000;
const POLL_MS = 20;

/** The data directory's file system does not support hard links, which the lock needs. */
export class HardLinksMissing extends NamedError {
  constructor(file: string, options?: ErrorOptions) {
    super(`${file} cannot be created: the file system does not support hard links`, options);
  }
}

/** Creates a lock, on a full disk as a symbolic link, which needs no space. Returns its content. */
export async function writeLock(file: string, holder: LockHolder): Promise<string> {
  const whole = JSON.stringify(holder);
  try {
    nodeFiles.store(file, Buffer.from(whole));
    return whole;
  } catch (error) {
    if (!isFullDisk(error)) throw error;
    await rm(`${file}.tmp`, { force: true });
    const short = `${holder.pid} ${holder.startedAt ?? ''}`;
    await symlink(short, file);
    return short;
  }
}

/** Gives a file a second name. Returns false if that name exists. @throws HardLinksMissing */
export async function linked(file: string, newName: string): Promise<boolean> {
  try {
    await link(file, newName);
    return true;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return false;
    if (WITHOUT_LINKS.includes(code)) throw new HardLinksMissing(newName, { cause: error });
    throw error;
  }
}

/** Errors of link(2) on FAT, locally or over a network. */
const WITHOUT_LINKS: readonly string[] = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'];

/** The content of a lock, which is a file or a symbolic link; undefined if there is none. */
export function contentOf(file: string): string | undefined {
  try {
    return readlinkSync(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    // EINVAL: it is a file.
    if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
  }
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    ignoreMissing(error);
    return undefined;
  }
}

/**
 * Removes a lock with this content. Of several brokers, only the one that links it to a second name
 * removes it, because the others could remove the next lock.
 */
export async function removeOnce(file: string, found: string): Promise<void> {
  const second = `${file}.${createHash('sha256').update(found).digest('hex')}`;
  if (await linked(file, second).catch(ignoreMissing)) {
    if (contentOf(file) === found) await rm(file, { force: true });
  } else if (await disappears(second)) {
    return;
  }
  // This also removes what a killed broker left.
  await rm(second, { force: true });
}

/** Whether another broker removes the file within REMOVAL_MS. */
async function disappears(file: string): Promise<boolean> {
  const deadline = performance.now() + REMOVAL_MS;
  while (contentOf(file) !== undefined) {
    if (performance.now() > deadline) return false;
    await pause(POLL_MS);
  }
  return true;
}
