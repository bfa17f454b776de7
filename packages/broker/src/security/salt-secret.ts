import { randomBytes } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing } from '../ignore-missing.js';
import { isFullDisk } from '../storage/disk-space.js';

const FILE = 'sasl-salt-secret';
const SECRET_BYTES = 32;

/**
 * Loads or creates the secret for salts. An unknown name must keep its salt after a restart, or
 * clients could detect that the user does not exist.
 */
export async function loadSaltSecret(directory: string): Promise<Buffer> {
  const file = join(directory, FILE);
  const stored = await readFile(file).catch(ignoreMissing);
  if (stored?.length === SECRET_BYTES) return stored;
  const secret = randomBytes(SECRET_BYTES);
  try {
    await writeFile(`${file}.new`, secret, { mode: 0o600 });
    await rename(`${file}.new`, file);
  } catch (error) {
    // A full disk does not prevent the start. The next start tries again.
    if (!isFullDisk(error)) throw error;
  }
  return secret;
}
