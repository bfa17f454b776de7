/** Runs the scene on a Millrace of its own. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inherited } from '../demo-support.mjs';
import { connect } from '../github-webhooks/millrace.mjs';
import { flow, seed, startReceiver } from './scene.mjs';

/** Lets events flow while `watch` runs, and then removes everything. */
export async function withScene(watch) {
  // The scene must never land in somebody's installation.
  delete process.env.MILLRACE_URL;
  const files = await mkdtemp(join(tmpdir(), 'millrace-files-'));
  inherited.MILLRACE_FILES_DIR = files;
  const millrace = await connect();
  try {
    await seed(millrace, await startReceiver());
    const done = new AbortController();
    await Promise.all([flow(millrace, done.signal), watch(millrace).finally(() => done.abort())]);
  } finally {
    await millrace.stop();
    await rm(files, { recursive: true });
  }
}
