import { createHash, randomUUID } from 'node:crypto';
import { constants, existsSync } from 'node:fs';
import {
  chmod,
  copyFile,
  lstat,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  symlink,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { succeeds } from '#lib/async/wait.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { errorCode } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';
import { binariesIn, type PostgresBinaries } from './postgres-binaries.js';
import { canReach } from './reachable-directory.js';
import type { SystemUser } from './unprivileged-user.js';

/** A link `target` to the file `source`. Both paths begin with `native/`. */
interface LibraryLink {
  readonly source: string;
  readonly target: string;
}

/**
 * Makes the missing links between Postgres's libraries. A tarball of npm cannot hold links, and most
 * package managers skip the install script that makes them.
 * @param native the folder of the programs and libraries, or a copy of it
 */
async function linkLibraries(native: string): Promise<void> {
  const list = join(native, 'pg-symlinks.json');
  if (!existsSync(list)) return;
  for (const { source, target } of JSON.parse(await readFile(list, 'utf8')) as LibraryLink[]) {
    const link = join(native, relative('native', target));
    if (existsSync(link)) continue;
    await symlink(relative(dirname(target), source), link).catch((error: unknown) => {
      // Another start may have been quicker.
      if (!existsSync(link)) throw error;
    });
  }
}

/** Unlike `cp`, it makes folders that can be written, also from read-only ones. It leaves links out. */
async function copyFiles(from: string, to: string): Promise<void> {
  await mkdir(to, { mode: 0o755 });
  // The umask may have locked Postgres's user out.
  await chmod(to, 0o755);
  for (const entry of await readdir(from, { withFileTypes: true })) {
    const paths = [join(from, entry.name), join(to, entry.name)] as const;
    if (entry.isDirectory()) await copyFiles(...paths);
    else if (entry.isFile()) await copyReadable(...paths);
  }
}

/** The umask of the installation may have locked Postgres's user out of the original. */
async function copyReadable(from: string, to: string): Promise<void> {
  const [{ mode }] = await Promise.all([stat(from), copyFile(from, to)]);
  await chmod(to, mode & constants.S_IXUSR ? 0o755 : 0o644);
}

const cannotCopy = (to: string, cause: unknown, remedy: string): StartRefused =>
  new StartRefused(
    `Cannot copy Postgres's programs to ${to} (${errorCode(cause) ?? messageOf(cause)}). ${remedy}`,
    { cause },
  );

/** A copy counts only if it belongs to this user, because anybody can create one. */
async function isOwnCopy(path: string): Promise<boolean> {
  const found = await lstat(path).catch(() => undefined);
  return found?.isDirectory() === true && found.uid === process.getuid?.();
}

/** Systems remove the temporary files that nobody has used for some days. */
async function isComplete(copy: string, native: string): Promise<boolean> {
  const list = (folder: string) => readdir(folder, { recursive: true });
  const [copied, wanted] = await Promise.all([list(copy), list(native)]);
  const names = new Set(copied);
  return wanted.every((name) => names.has(name));
}

/** Of several processes that copy at once, the first one to finish provides the copy for all. */
async function temporaryCopyOf(native: string): Promise<string> {
  const { mtimeMs, size } = await stat(join(native, 'bin/postgres'));
  const key = createHash('sha256').update(`${native} ${mtimeMs} ${size}`).digest('hex');
  const copy = join(tmpdir(), `millrace-postgres-${key.slice(0, 16)}`);
  if (await isOwnCopy(copy)) {
    if (await isComplete(copy, native)) return copy;
    await rm(copy, { recursive: true, force: true });
  }
  const draft = `${copy}.${randomUUID()}`;
  try {
    await copyFiles(native, draft);
    await linkLibraries(draft);
    await rename(draft, copy);
  } catch (cause) {
    if (!(await isOwnCopy(copy))) throw cannotCopy(copy, cause, 'Set TMPDIR to another directory.');
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
  return copy;
}

/**
 * Returns programs that can run: the installed ones, with the links between their libraries, or else
 * a copy. The caller must hold the data directory's lock.
 * - If the links cannot be made, the copy is in the data directory, where nothing cleans it away.
 * - Another user cannot enter that directory, and perhaps not the installed one, so its copy is in
 *   the temporary directory. (A descriptor does not help, because PostgreSQL finds its libraries
 *   relative to its resolved path.)
 * @param user who runs them, if not the user of this process
 * @throws StartRefused if the copy fails
 */
export async function runnableBinaries(
  installed: PostgresBinaries,
  user: SystemUser | undefined,
  dataDir: string,
): Promise<PostgresBinaries> {
  const native = resolve(dirname(installed.postgres), '..');
  // Whatever the reason is, a copy is the remedy, and its failure is reported.
  const isLinked = await succeeds(linkLibraries(native));
  if (user !== undefined) {
    const isUsable = isLinked && (await canReach(user, installed.postgres));
    return isUsable ? installed : binariesIn(await temporaryCopyOf(native));
  }
  const copy = join(dataDir, 'postgres-programs');
  // An earlier copy may be of another version, or damaged by a power failure.
  await rm(copy, { recursive: true, force: true });
  if (isLinked) return installed;
  try {
    await copyFiles(native, copy);
    await linkLibraries(copy);
    return binariesIn(copy);
  } catch (cause) {
    throw cannotCopy(copy, cause, `The copy is needed because ${native} is read-only.`);
  }
}
