import { writeFile } from 'node:fs/promises';
import { basename, join, sep } from 'node:path';
import { StartRefused } from '#lib/config/start-refused.js';
import { errorCode } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';
import { makeDurableDirectory } from '#lib/files/durable-directory.js';
import type { PlatformLog } from './supervised-process.js';

/**
 * Creates the data directory, for its owner only. With its default name it often lies in a user's
 * project, so it tells Git to ignore it: it holds the keys.
 */
export async function makeDataDir(dataDir: string, log: Pick<PlatformLog, 'warn'>): Promise<void> {
  await makeDurableDirectory(dataDir, 0o700);
  if (basename(dataDir) !== '.millrace') return;
  await writeFile(join(dataDir, '.gitignore'), '*\n', { flag: 'wx' }).catch((error: unknown) => {
    if (errorCode(error) !== 'EEXIST') log.warn(`Git may see the keys: ${messageOf(error)}`);
  });
}

const UNUSABLE = new Set(['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'EEXIST', 'ENAMETOOLONG']);

const isWithin = (path: string, directory: string): boolean =>
  `${path}${sep}`.startsWith(`${directory}${sep}`);

/**
 * Converts an error of the system into a StartRefused, if it says that this user cannot create the
 * data directory or use what is in it. Other errors stay as they are.
 * @param dataDir an absolute path
 */
export function dataDirFailure(error: unknown, dataDir: string): unknown {
  if (!UNUSABLE.has(errorCode(error) ?? '')) return error;
  // The lock is a socket, whose errors have an address.
  const { address, path = address } = error as { path?: string; address?: string };
  if (path === undefined || !(isWithin(path, dataDir) || isWithin(dataDir, path))) return error;
  return new StartRefused(
    `Cannot use the data directory ${dataDir} (${messageOf(error)}). Start Millrace as its owner, or set MILLRACE_DATA_DIR to a directory that this user may write.`,
    { cause: error },
  );
}
