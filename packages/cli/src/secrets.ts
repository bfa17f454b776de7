import { findDevServer } from '@millrace/client';
import { randomBytes, randomUUID } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { codeOf, Failure } from './failure.js';
import type { Host } from './host.js';
import { readInput } from './input-file.js';

const isLocal = (url: string): boolean =>
  URL.canParse(url) && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);

/** The key for an address; empty: none. The admin key's file never leaves this machine. */
function keyFor(url: string, env: NodeJS.ProcessEnv): string {
  const file = join(env['MILLRACE_DATA_DIR'] || '.millrace', 'admin.key');
  return isLocal(url) && existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
}

/** Where a command sends its requests. Without a key, the client finds that of `millrace dev`. */
export function targetOf(option: string | undefined, env: NodeJS.ProcessEnv) {
  const given = option ?? (env['MILLRACE_URL'] || undefined);
  const dev = findDevServer(given);
  const url = given ?? dev?.url ?? 'http://127.0.0.1:8080';
  if (env['MILLRACE_API_KEY']) return { url, apiKey: env['MILLRACE_API_KEY'] };
  if (dev) return { url, apiKey: undefined };
  const apiKey = keyFor(url, env);
  // The key of `millrace dev` is for its own address only.
  return { url, apiKey: apiKey && apiKey !== findDevServer()?.apiKey ? apiKey : undefined };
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

/** Where the secrets of a source are. No option takes one, because other users can see options. */
export interface SecretOptions {
  readonly secretEnv?: readonly string[];
  readonly secretFile?: string;
}

/** The messages name neither variable nor file: the caller may have given the secret by mistake. */
export function secretIn(env: NodeJS.ProcessEnv, name: string, option = '--secret-env'): string {
  const secret = env[name]?.trim();
  if (secret) return secret;
  throw new Failure(
    'usage',
    `A variable of ${option} is empty or not exported. Give its name, without $.`,
  );
}

async function secretsIn(host: Host, file: string): Promise<string[]> {
  if (file !== '-' && !existsSync(file))
    throw new Failure('usage', 'The file of --secret-file does not exist.');
  const text = await readInput(host, file);
  const secrets = text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  if (secrets.length === 0) throw new Failure('usage', 'The file of --secret-file is empty.');
  return secrets;
}

/**
 * Reads the secrets of a source, without the white space around them; undefined: none is named.
 * @throws Failure if a variable or the file has no secret
 */
export async function sourceSecrets(
  host: Host,
  { secretEnv, secretFile }: SecretOptions,
): Promise<string[] | undefined> {
  if (secretFile !== undefined) return secretsIn(host, secretFile);
  return secretEnv?.map((name) => secretIn(host.env, name));
}
