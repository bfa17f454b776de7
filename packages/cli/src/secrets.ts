import { randomBytes, randomUUID } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { codeOf } from './failure.js';

const isLocal = (url: string): boolean =>
  URL.canParse(url) && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);

/** The key for an address; empty: none. The admin key's file never leaves this machine. */
export function keyFor(url: string, env: NodeJS.ProcessEnv): string {
  if (env['MILLRACE_API_KEY']) return env['MILLRACE_API_KEY'];
  const file = join(env['MILLRACE_DATA_DIR'] || '.millrace', 'admin.key');
  return isLocal(url) && existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
}

/** The secret that `listen` signs with. The first call creates it. */
export function listenSecret(env: NodeJS.ProcessEnv): string {
  if (env['MILLRACE_WEBHOOK_SECRET']) return env['MILLRACE_WEBHOOK_SECRET'];
  const file = join(env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'millrace/listen.secret');
  if (!existsSync(file)) createSecret(file);
  return readFileSync(file, 'utf8').trim();
}

/** A link makes the file appear whole and once, even if two commands start together. */
function createSecret(file: string): void {
  const draft = `${file}.${randomUUID()}`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(draft, `whsec_${randomBytes(32).toString('base64')}\n`, { mode: 0o600 });
  try {
    linkSync(draft, file);
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
  } finally {
    rmSync(draft);
  }
}
