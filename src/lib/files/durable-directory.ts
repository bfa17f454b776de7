import { mkdir, open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

/** Makes the names in a directory durable. Windows cannot do that. */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const handle = await open(path, 'r');
  await handle.sync().finally(() => handle.close());
}

/** Creates a directory and its missing parents, so that they survive a power failure. */
export async function makeDurableDirectory(directory: string, mode?: number): Promise<void> {
  const whole = resolve(directory);
  const first = await mkdir(whole, { recursive: true, mode });
  if (first === undefined) return;
  for (let path = whole; path.startsWith(first); path = dirname(path))
    await syncDirectory(dirname(path));
}
