import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmod, link, lstat, realpath, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { succeeds } from '#lib/async/wait.js';
import { StartRefused } from './start-refused.js';

/** The exclusive right to use a data directory. It always ends with the process. */
export interface DataDirLock {
  release(): Promise<void>;
}

/** The limit is 104 bytes on macOS and 108 on Linux. The draft's name needs some of them. */
const MAX_SOCKET_PATH = 60;
const ATTEMPTS = 20;

/** The socket is in the data directory, or in the temporary one if its path would be too long. */
async function socketPath(dataDir: string): Promise<string> {
  const path = join(await realpath(dataDir), 'lock');
  if (path.length <= MAX_SOCKET_PATH) return path;
  return join(tmpdir(), `millrace-${createHash('sha256').update(path).digest('hex').slice(0, 20)}`);
}

function isAnswered(path: string): Promise<boolean> {
  const socket = connect(path, () => socket.destroy());
  return succeeds(once(socket, 'connect'));
}

const inodeOf = (path: string): Promise<number | undefined> =>
  lstat(path).then(
    ({ ino }) => ino,
    () => undefined,
  );

/** Whether the path has the socket of a dead process, and not one that came or went meanwhile. */
async function isStale(path: string): Promise<boolean> {
  const inode = await inodeOf(path);
  return inode !== undefined && !(await isAnswered(path)) && inode === (await inodeOf(path));
}

/**
 * Links a listening socket to the path, unless another process has. Rivals may see the same stale
 * socket, and a late one would remove its successor. So the removal needs a lock of the same kind.
 */
async function tryLock(draft: string, path: string): Promise<boolean> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    if (await succeeds(link(draft, path))) return true;
    if (await isAnswered(path)) return false;
    if (!(await isStale(path))) continue;
    const removal = `${path}.x`;
    if (!(await tryLock(draft, removal))) return false;
    try {
      if (await isStale(path)) await rm(path, { force: true });
    } finally {
      await rm(removal, { force: true });
    }
  }
  return false;
}

/**
 * Locks a data directory for this process. The lock is a Unix socket on which the process listens,
 * because the system closes it even after `kill -9`. A file with a process id would be unreliable:
 * ids are reused, and differ between containers.
 * @throws StartRefused if another process has the lock, and on Windows
 */
export async function lockDataDir(dataDir: string): Promise<DataDirLock> {
  if (process.platform === 'win32')
    throw new StartRefused(
      'The embedded Postgres and broker do not run on Windows. Use WSL or the image, or set DATABASE_URL and KAFKA_BROKERS to use your own servers.',
    );
  const path = await socketPath(dataDir);
  const draft = `${path}.${randomUUID().slice(0, 8)}`;
  const server = createServer((socket) => socket.end()).unref();
  await once(server.listen(draft), 'listening');
  // Otherwise the service could not connect to the lock of root's backup, and would take it for a
  // stale one. Some shared folders refuse this, and the lock must work there too.
  await chmod(draft, 0o666).catch(() => undefined);
  const isTaken = await tryLock(draft, path);
  await rm(draft, { force: true });
  if (!isTaken) {
    await server[Symbol.asyncDispose]();
    throw new StartRefused(
      `Another Millrace is running on the data directory ${dataDir}, or a backup or move of it. Let that end first, or give this one its own MILLRACE_DATA_DIR.`,
    );
  }
  return {
    release: async () => {
      await rm(path, { force: true });
      await server[Symbol.asyncDispose]();
    },
  };
}
