import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { PORT_FILE, SNAPSHOTS, takeSnapshot } from './take-snapshot.js';

const REQUEST = 'snapshot\n';
const WHOLE = { recursive: true, force: true };

function answer(socket: Socket, dataDir: string, onFailure: (error: unknown) => void): void {
  const folder = join(dataDir, SNAPSHOTS, randomUUID());
  socket.once('close', () => void rm(folder, WHOLE).catch(onFailure));
  try {
    socket.write(`${JSON.stringify({ files: takeSnapshot(dataDir, folder) })}\n`);
  } catch (error) {
    socket.end(`${JSON.stringify({ error: (error as Error).message })}\n`);
  }
}

/**
 * Lets programs on this machine copy the data directory while the broker runs. A client connects to
 * the port in `snapshot.port`, sends `snapshot\n`, and gets one line of JSON: `files`, or `error`.
 * The snapshot ends with the connection, so also if the client is killed. The caller must hold the
 * directory's lock.
 * @param onFailure also gets the reason if there can be no snapshots; the broker works without them
 * @returns a function that ends all snapshots
 */
export async function serveSnapshots(
  dataDir: string,
  onFailure: (error: unknown) => void,
): Promise<() => void> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    // A connection that fails also closes.
    socket.on('error', () => undefined).once('close', () => sockets.delete(socket));
    socket.once('data', (request) => {
      if (request.toString() === REQUEST) answer(socket, dataDir, onFailure);
      else socket.destroy();
    });
  });
  const removeAll = (): void => {
    try {
      for (const name of [PORT_FILE, SNAPSHOTS]) rmSync(join(dataDir, name), WHOLE);
    } catch (error) {
      onFailure(error);
    }
  };
  // A killed broker leaves them behind.
  removeAll();
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    server.on('error', onFailure);
    await writeFile(join(dataDir, PORT_FILE), `${(server.address() as AddressInfo).port}\n`);
  } catch (error) {
    onFailure(error);
  }
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
    removeAll();
  };
}
