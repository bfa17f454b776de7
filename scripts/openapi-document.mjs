import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getReadyToRun, programPath } from './ready-to-run.mjs';

/** Starts a Millrace in a temporary folder, and returns its OpenAPI document. */
export async function readDocument() {
  await getReadyToRun();
  const dataDir = await mkdtemp(join(tmpdir(), 'millrace-types-'));
  const key = `mr_${randomBytes(32).toString('base64url')}`;
  const isSetting = (name) => /^(MILLRACE|KAFKA|DATABASE)_/.test(name);
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !isSetting(name))),
    MILLRACE_DATA_DIR: dataDir,
    MILLRACE_ADMIN_KEY: key,
    MILLRACE_HTTP_PORT: '0',
    MILLRACE_KAFKA_PORT: '0',
    MILLRACE_LOG_LEVEL: 'error',
  };
  const child = fork(programPath('main'), { env, cwd: dataDir });
  const exited = once(child, 'exit');
  try {
    const [started] = await Promise.race([once(child, 'message'), exited]);
    if (!started?.url) throw new Error('Millrace did not start.');
    const headers = { authorization: `Bearer ${key}` };
    return await (await fetch(`${started.url}/openapi.json`, { headers })).json();
  } finally {
    child.kill();
    await exited;
    await rm(dataDir, { recursive: true, force: true });
  }
}
