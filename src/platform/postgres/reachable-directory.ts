import { chown, mkdir, open, stat, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { SystemUser } from './unprivileged-user.js';

/** A directory that a child process can open. */
export interface ReachableDirectory {
  /** The path to pass to the program. */
  readonly path: string;
  /** Must become the child's descriptor 3. */
  readonly handle: FileHandle;
}

/**
 * Opens a directory for a program that runs as another user. This user often has no access to the
 * parent directories (a project in /root, a temporary directory with mode 0700). On Linux, the
 * program therefore inherits an open descriptor of the directory.
 */
export async function openForChild(directory: string): Promise<ReachableDirectory> {
  const handle = await open(directory, 'r');
  const byDescriptor = process.platform === 'linux' && process.getuid?.() === 0;
  return { handle, path: byDescriptor ? '/proc/self/fd/3' : directory };
}

async function mayEnter(user: SystemUser, directory: string): Promise<boolean> {
  const { mode, uid, gid } = await stat(directory);
  const bit = uid === user.uid ? 0o100 : gid === user.gid ? 0o010 : 0o001;
  return (mode & bit) !== 0;
}

/** Whether the user may enter every directory above a path. */
export async function canReach(user: SystemUser, path: string): Promise<boolean> {
  for (let directory = dirname(path); ; directory = dirname(directory)) {
    if (!(await mayEnter(user, directory))) return false;
    if (directory === dirname(directory)) return true;
  }
}

/** Creates a directory that belongs to the user. */
export async function makeOwned(path: string, user: SystemUser | undefined): Promise<void> {
  await mkdir(path, { mode: 0o700 });
  if (user !== undefined) await chown(path, user.uid, user.gid);
}
