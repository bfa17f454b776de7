import { execFile, fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { buildId } from './build-id.js';
import { eventually } from './eventually.js';

const CACHE = join(import.meta.dirname, '../../node_modules/.cache/millrace-installations');

/** Starts Millrace with its defaults, and stops it when it is ready. */
async function startOnce(dataDir: string): Promise<void> {
  const child = fork(join(import.meta.dirname, 'run-millrace.mjs'), {
    execArgv: [],
    env: {
      PATH: process.env['PATH'],
      MILLRACE_IGNORE_ENV_FILE: 'true',
      MILLRACE_DATA_DIR: dataDir,
      MILLRACE_HTTP_PORT: '0',
      MILLRACE_KAFKA_PORT: '0',
      MILLRACE_LOG_LEVEL: 'fatal',
    },
  });
  const ended = once(child, 'exit');
  try {
    const url = await new Promise<string>((resolve, reject) => {
      child.once('message', (message) => resolve((message as { url: string }).url));
      child.once('exit', (code) => reject(new Error(`Millrace ended with ${code} at its start`)));
    });
    await eventually(async () => (await fetch(`${url}/readyz`)).ok, Boolean, 120);
  } finally {
    child.kill('SIGTERM');
    await ended;
  }
  if (child.exitCode !== 0) throw new Error(`Millrace did not drain: ${child.exitCode}`);
}

/**
 * The path of a data directory after the first start of the present code. Tests that are not about
 * a first start copy it, which saves initdb and the migrations. Do not change its files.
 */
export async function emptyInstallation(): Promise<string> {
  const name = buildId('bundle');
  const path = join(CACHE, name);
  if (existsSync(path)) return path;
  await mkdir(CACHE, { recursive: true });
  for (const old of await readdir(CACHE))
    if (!old.startsWith(name)) await rm(join(CACHE, old), { recursive: true, force: true });
  const draft = await mkdtemp(`${path}-`);
  try {
    await startOnce(draft);
    await rename(draft, path).catch((error: unknown) => {
      // Another test file may have been quicker.
      if (!existsSync(path)) throw error;
    });
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
  return path;
}

/** Fills an empty directory with a copy of `emptyInstallation()`. */
export async function copyEmptyInstallation(dataDir: string): Promise<void> {
  // Keeps the owner of Postgres's files, who is not root.
  await promisify(execFile)('cp', ['-a', `${await emptyInstallation()}/.`, dataDir]);
}
